using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;

namespace Akka.Consensus.Objects;

/// <summary>When two collections behave alike, and which of their items <see cref="ObjectComparison"/> compares with each other.</summary>
internal static class CollectionComparison
{
    // Items can refer back to their collection, so a digest covers only their first parts.
    private const int MaxDigestParts = 64;

    private static readonly Type[] ReadOnlyViews =
    [
        typeof(IEnumerable<>), typeof(IReadOnlyCollection<>), typeof(IReadOnlyList<>), typeof(IReadOnlySet<>),
        typeof(IReadOnlyDictionary<,>),
    ];

    private static readonly ConcurrentDictionary<Type, PropertyInfo?> Comparers = [];
    private static readonly ConcurrentDictionary<Type, object?> Defaults = [];

    /// <summary>The array that has the items of an ImmutableArray; otherwise the value itself.</summary>
    public static object Unwrap(object value) =>
        value is ValueType and IEnumerable && ObjectShape.Is(value.GetType(), typeof(ImmutableArray<>))
            ? ObjectShape.Of(value.GetType()).Fields[0].GetValue(value) ?? value
            : value;

    public static bool IsSorted(object collection) => ComparerOf(collection).IsSorting;

    /// <summary>Whether lookups and additions give the same results in both, as far as the field's type offers them.</summary>
    public static bool BehaveAlike(object left, object right, FieldInfo? field)
    {
        var (one, other) = (ComparerOf(left), ComparerOf(right));
        if (one == other)
            return true;

        // With default comparers, a list, a set and a sorted set differ only when an item is added.
        return IsReadOnly(left, field) && one.IsDefault && other.IsDefault;
    }

    /// <summary>Whether a copy finds and sorts its items as the original does. It may be another kind of collection.</summary>
    public static bool KeepsComparer(object original, object copy, FieldInfo? field)
    {
        var (one, other) = (ComparerOf(original), ComparerOf(copy));
        return one == other || (one.IsDefault && other.IsDefault && !(one.IsSorting && other.IsSorting))
            || (other.Type is null && (field is null || IsReadOnly(original, field)));
    }

    /// <summary>Whether a standard collection of the declared type, with the same items, is certain to take its place.</summary>
    public static bool IsPlain(object collection, Type declared, bool isState)
    {
        var type = Unwrap(collection).GetType();
        if (ObjectShape.Of(type) is not { IsCollection: true, ContentFields: [] })
            return false;

        // A state may add to a set that is declared as ICollection, and would then add to a list.
        var comparer = ComparerOf(collection);
        var keepsKind = type == declared || comparer.Type is null
            || (!comparer.IsSorting && (!isState || collection is IDictionary || declared.Name.Contains("Set", StringComparison.Ordinal)));
        return keepsKind && comparer.IsDefault && comparer.Type != StringComparer.Ordinal.GetType();
    }

    /// <summary>For each key on the left, the position of its partner: an equal key, or else the most similar one that is left.</summary>
    public static int[] Pair(List<object?> left, List<object?> right, ObjectComparison.Scope scope)
    {
        var partners = Enumerable.Repeat(-1, left.Count).ToArray();
        PairBy(key => key);

        // A record with a list does not equal its copy, and has another hash code. So a set can have the copies in another order.
        PairBy(key => DigestOf(key, scope));
        PairBy(key => key?.GetType());
        PairBy(_ => null);
        return partners;

        void PairBy(Func<object?, object?> feature)
        {
            if (!partners.Contains(-1))
                return;
            var free = Enumerable.Range(0, right.Count).Except(partners).ToLookup(i => feature(right[i]));
            var alike = Enumerable.Range(0, left.Count).Where(i => partners[i] < 0).ToLookup(i => feature(left[i]));
            foreach (var (place, partner) in alike.SelectMany(group => group.Zip(free[group.Key])))
                partners[place] = partner;
        }
    }

    private static int DigestOf(object? item, ObjectComparison.Scope scope)
    {
        var digest = new HashCode();
        List<object?> parts = [item];
        for (var i = 0; i < Math.Min(parts.Count, MaxDigestParts); i++)
        {
            var part = Unwrap(parts[i] ?? "");
            var shape = ObjectShape.Of(part.GetType());
            if (ObjectComparison.IsScalar(part))
            {
                digest.Add(part);
            }
            else if (shape.IsOrdered)
            {
                parts.AddRange(((IEnumerable)part).Cast<object?>().Take(MaxDigestParts));
            }
            else if (shape is { IsCollection: false, IsOpaque: false, IsShownByText: false })
            {
                digest.Add(part.GetType());
                parts.AddRange(ObjectComparison.FieldsOf(shape, scope).Select(field => field.GetValue(part)));
            }
        }

        return digest.ToHashCode();
    }

    /// <summary>Whether a field declares a collection only as a read-only interface.</summary>
    public static bool IsReadOnly(object collection, FieldInfo? field)
    {
        var declared = TypesIn(field?.FieldType ?? typeof(object)).Where(type => type.IsInstanceOfType(collection)).ToList();
        return declared.Count > 0 && declared.TrueForAll(type => Array.Exists(ReadOnlyViews, view => ObjectShape.Is(type, view)));
    }

    // A collection may be the field's value, or an item of that value. The parts of any other class have their own fields.
    private static IEnumerable<Type> TypesIn(Type type) =>
        type.IsValueType || type.IsAssignableTo(typeof(IEnumerable)) || ObjectShape.Is(type, typeof(Lazy<>))
            ? (type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments).SelectMany(TypesIn).Append(type)
            : [type];

    /// <summary>The comparer of a collection's items or keys; null if it has none.</summary>
    public static (object? Comparer, bool IsSorting) FindComparer(object collection)
    {
        var type = collection.GetType();
        if (ObjectShape.Is(type, typeof(ReadOnlyDictionary<,>)) || ObjectShape.Is(type, typeof(ReadOnlySet<>)))
        {
            var inner = type.GetProperty(collection is IDictionary ? "Dictionary" : "Set", BindingFlags.Instance | BindingFlags.NonPublic);
            return FindComparer(inner!.GetValue(collection)!);
        }

        var property = Comparers.GetOrAdd(type, static type => type.GetProperty("Comparer") ?? type.GetProperty("KeyComparer"));
        return (property?.GetValue(collection), property is not null && ObjectShape.Is(property.PropertyType, typeof(IComparer<>)));
    }

    private static (Type? Type, bool IsDefault, bool IsSorting) ComparerOf(object collection)
    {
        if (FindComparer(collection) is not ({ } comparer, var isSorting))
            return (null, IsDefault: true, IsSorting: false);
        if (ReferenceEquals(comparer, StringComparer.Ordinal))
            return ((isSorting ? comparer : EqualityComparer<string>.Default).GetType(), IsDefault: true, isSorting);

        // Each default comparer extends the class whose property returns it.
        var standard = Defaults.GetOrAdd(comparer.GetType(), static type =>
            type.BaseType?.GetProperty(nameof(Comparer<>.Default), BindingFlags.Static | BindingFlags.Public)?.GetValue(null));
        return (comparer.GetType(), ReferenceEquals(comparer, standard), isSorting);
    }
}
