using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Transactions;

/// <summary>Copies the mutable parts of an object graph, and shares the rest. It needs no serializer.</summary>
/// <param name="sharesChoices">Whether <see cref="ObjectShape.Choices"/> keep their identity.</param>
internal sealed class ObjectCopy(bool sharesChoices)
{
    // A deeper graph may be a cycle, and counts as mutable.
    private const int MaxDepth = 200;
    private const int MinRemembered = 32;

    private static readonly Func<object, object> Clone =
        typeof(object).GetMethod(nameof(MemberwiseClone), BindingFlags.Instance | BindingFlags.NonPublic)!
            .CreateDelegate<Func<object, object>>();

    // Successive states share most of their objects, so only the new ones are inspected.
    private static readonly ConditionalWeakTable<object, object?> KnownImmutable = [];

    private readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<object> _shallow = new();

    public static T Of<T>(T value) => IsImmutable(value) ? value : (T)new ObjectCopy(sharesChoices: true).CopyAll(value!);

    /// <summary>A copy only for comparisons, and the number of its objects.</summary>
    public static (object Copy, int Size) Baseline(object value)
    {
        var copier = new ObjectCopy(sharesChoices: false);
        return (copier.CopyAll(value), copier._copies.Count);
    }

    /// <summary>Whether nothing that a value refers to can change.</summary>
    public static bool IsImmutable(object? value) => Inspect(value, depth: 0) is not null;

    /// <returns>The number of objects that another inspection would visit; null if one of them is mutable.</returns>
    private static int? Inspect(object? value, int depth)
    {
        if (value is null)
            return 0;
        var type = value.GetType();
        var shape = ObjectShape.Of(type);
        if (shape.IsShared)
            return 0;
        if (!shape.IsReadOnly || depth > MaxDepth || shape.FrozenFlag?.GetValue(value) is false)
            return null;
        if (KnownImmutable.TryGetValue(value, out _))
            return 0;
        var parts = shape.OpenFields.Select(field => field.GetValue(value));
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
            parts = parts.OfType<Array>().SelectMany(items => items.Cast<object?>());
        int? count = 1;
        foreach (var part in parts)
        {
            count += Inspect(part, depth + 1);
            if (count is null)
                return null;
        }

        return count >= MinRemembered && !type.IsValueType && KnownImmutable.TryAdd(value, null) ? 0 : count;
    }

    /// <summary>A copied key has another hash code, if that depends on its identity.</summary>
    private static void Rehash(object copy)
    {
        var type = copy.GetType();
        if (copy is not IEnumerable || type.GenericTypeArguments is not [var key, ..] || ObjectShape.Of(key).IsShared)
            return;
        if (copy is IDictionary { IsReadOnly: false } map)
        {
            var entries = map.Keys.Cast<object>().Zip(map.Values.Cast<object?>()).ToList();
            map.Clear();
            entries.ForEach(entry => map[entry.First] = entry.Second);
        }
        else if (type.GetGenericTypeDefinition() == typeof(HashSet<>))
        {
            typeof(ObjectCopy).GetMethod(nameof(Refill), BindingFlags.Static | BindingFlags.NonPublic)!.MakeGenericMethod(key)
                .Invoke(null, [copy]);
        }
    }

    private static void Refill<T>(HashSet<T> set)
    {
        T[] items = [.. set];
        set.Clear();
        set.UnionWith(items);
    }

    // Without recursion, because a linked list may be longer than the stack allows.
    private object CopyAll(object root)
    {
        var result = Copy(root, depth: 0)!;
        while (_shallow.TryPop(out var next))
            CopyParts(next);
        foreach (var copy in _copies.Values)
            Rehash(copy);
        return result;
    }

    private object? Copy(object? value, int depth = 1)
    {
        if (value is null || Inspect(value, depth) is not null)
            return value;

        // A static root is an initial state.
        if (sharesChoices && depth > 0 && ObjectShape.Of(value.GetType()).Choices.Any(choice => choice.GetValue(null) == value))
            return value;
        if (_copies.TryGetValue(value, out var copy))
            return copy;
        copy = Clone(value);
        if (value is ValueType)
            CopyParts(copy);
        else
            _shallow.Push(_copies[value] = copy);
        return copy;
    }

    private void CopyParts(object copy)
    {
        foreach (var field in ObjectShape.Of(copy.GetType()).OpenFields)
            field.SetValue(copy, Copy(field.GetValue(copy)));
        if (copy is not Array array || ObjectShape.Of(array.GetType().GetElementType()!).IsShared)
            return;
        var index = new int[array.Rank];
        for (var i = 0; i < array.Length; i++)
        {
            for (int rank = 0, rest = i; rank < index.Length; rest /= array.GetLength(rank++))
                index[rank] = array.GetLowerBound(rank) + (rest % array.GetLength(rank));
            array.SetValue(Copy(array.GetValue(index)), index);
        }
    }
}
