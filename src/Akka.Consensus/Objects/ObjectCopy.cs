using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Akka.Consensus.Objects;

/// <summary>Copies the mutable parts of an object graph, and shares the rest. It needs no serializer.</summary>
internal sealed class ObjectCopy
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

    public static T Of<T>(T value) => IsImmutable(value) ? value : (T)new ObjectCopy().CopyAll(value!);

    /// <summary>Null if the value is immutable or not yet created. Its factory may be expensive, so it does not run.</summary>
    public static object? MutableValueOfLazy(object lazy)
    {
        var isCreated = lazy.GetType().GetProperty(nameof(Lazy<>.IsValueCreated))!.GetValue(lazy) is true;
        var value = isCreated ? lazy.GetType().GetProperty(nameof(Lazy<>.Value))!.GetValue(lazy) : null;
        return IsImmutable(value) ? null : value;
    }

    /// <summary>Whether nothing that a value refers to can change.</summary>
    public static bool IsImmutable(object? value) => Inspect(value, depth: 0) is not null;

    /// <returns>The number of objects that another inspection would visit; null if one of them is mutable.</returns>
    private static int? Inspect(object? value, int depth)
    {
        if (value is null or Array { Length: 0 })
            return 0;
        var type = value.GetType();
        var shape = ObjectShape.Of(type);
        if (shape.IsShared)
            return 0;
        if (!shape.IsReadOnly || shape.IsHandle || depth > MaxDepth || shape.FrozenFlag?.GetValue(value) is false)
            return null;
        if (!type.IsValueType && KnownImmutable.TryGetValue(value, out _))
            return 0;
        var parts = new object?[shape.OpenFields.Length];
        for (var i = 0; i < parts.Length; i++)
            parts[i] = shape.OpenFields[i].GetValue(value);
        if (shape.HidesItems && parts is [IEnumerable items])
            parts = [.. items.Cast<object?>()];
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

    [SuppressMessage("Usage", "CA1816", Justification = "A copy must not finalize what it shares with the original.")]
    private object? Copy(object? value, int depth = 1)
    {
        if (value is null || Inspect(value, depth) is not null)
            return value;
        var shape = ObjectShape.Of(value.GetType());

        // A static root is an initial state.
        if (shape.IsHandle || (depth > 0 && shape.Choices.Any(choice => choice.GetValue(null) == value)))
            return value;
        if (_copies.TryGetValue(value, out var copy))
            return copy;
        copy = Clone(value);
        if (shape.HasFinalizer)
            GC.SuppressFinalize(copy);
        if (value is ValueType)
            CopyParts(copy);
        else
            _shallow.Push(_copies[value] = copy);
        return copy;
    }

    /// <summary>A bag finds its items through thread-local storage, which a copy of its fields would share.</summary>
    private void RefillBag(IEnumerable copy, Type bag)
    {
        var (fresh, add) = (Activator.CreateInstance(bag), bag.GetMethod("Add")!);
        foreach (var item in copy.Cast<object?>().Reverse())
            add.Invoke(fresh, [Copy(item)]);
        foreach (var field in ObjectShape.Of(bag).Fields)
            field.SetValue(copy, field.GetValue(fresh));
    }

    private void CopyParts(object copy)
    {
        var shape = ObjectShape.Of(copy.GetType());
        if (shape.Bag is { } bag)
            RefillBag((IEnumerable)copy, bag);
        foreach (var field in shape.OpenFields)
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
