using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Util;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Compares two object graphs by content. A comparison of serialized bytes would miss what the serializer skips, and the application's
/// Equals may compare only an id, or collections by reference.
/// </summary>
internal sealed class ObjectComparison(ObjectComparison.Scope scope)
{
    private static readonly ConcurrentDictionary<(ObjectShape, Scope), FieldInfo[]> Compared = [];

    private readonly Stack<(object? Left, object? Right, FieldInfo? Field)> _pending = new();
    private readonly HashSet<Visit> _seen = [];

    /// <summary>What counts as content.</summary>
    internal enum Scope
    {
        /// <summary>Every field.</summary>
        All,

        /// <summary>The fields without [NonSerialized], and the comparers of collections.</summary>
        State,

        /// <summary>The fields that no attribute excludes from serialization.</summary>
        Operation,
    }

    /// <returns>The name of a member that differs; null if there is none.</returns>
    public static string? FindDifference(object? left, object? right, Scope scope)
    {
        var comparison = new ObjectComparison(scope);
        comparison._pending.Push((left, right, null));
        while (comparison._pending.TryPop(out var next))
        {
            if (!comparison.Matches(next.Left, next.Right, next.Field))
                return next.Field is { } field ? $"{field.DeclaringType!.Name}.{NameOf(field)}" : "the value";
        }

        return null;
    }

    // The field behind a property is named <Property>k__BackingField.
    public static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    private static FieldInfo[] FieldsOf((ObjectShape Shape, Scope Scope) key) =>
        Array.FindAll(key.Shape.ContentFields, field => !Skips(field, key.Scope));

    private static bool IsLazy(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>);

    public static bool Skips(FieldInfo field, Scope scope)
    {
        if (scope != Scope.All && (IsLazy(field.FieldType) || field.IsDefined(typeof(NonSerializedAttribute))))
            return true;
        return scope == Scope.Operation && field.DeclaringType!.GetMember(NameOf(field)).Append(field).SelectMany(m => m.CustomAttributes)
            .Any(attribute => attribute.AttributeType.Name.Contains("Ignore", StringComparison.Ordinal));
    }

    private static Type? ComparerOf(object collection)
    {
        var property = collection.GetType().GetProperty("Comparer") ?? collection.GetType().GetProperty("KeyComparer");
        var comparer = property?.GetValue(collection);
        var isDefault = property?.PropertyType == typeof(IEqualityComparer<string>) && ReferenceEquals(comparer, StringComparer.Ordinal);
        return (isDefault ? EqualityComparer<string>.Default : comparer)?.GetType();
    }

    private static List<object?> KeysOf(IEnumerable items) => [.. (items is IDictionary map ? map.Keys : items).Cast<object?>()];

    /// <summary>For each key on the left, the position of its partner. Keys without an equal one are paired in their order.</summary>
    private static int[] Pair(List<object?> left, List<object?> right)
    {
        var places = Enumerable.Range(0, right.Count).ToLookup(i => right[i]);
        var taken = new HashSet<int>();
        var partners = left.ConvertAll(key => places[key].FirstOrDefault(taken.Add, -1));
        var rest = new Queue<int>(Enumerable.Range(0, right.Count).Except(taken));
        return [.. partners.Select(partner => partner < 0 ? rest.Dequeue() : partner)];
    }

    /// <summary>Compares two objects, and queues their parts.</summary>
    private bool Matches(object? left, object? right, FieldInfo? field)
    {
        if (left is null || right is null || ReferenceEquals(left, right))
            return ReferenceEquals(left, right);
        var (type, shape) = (left.GetType(), ObjectShape.Of(left.GetType()));
        if (type.IsPrimitive || left is string or Enum or decimal or DateTime or Uri or ISurrogated or Type or Google.Protobuf.IMessage)
            return left.Equals(right);
        if (left is ReadOnlyMemory<byte> memory && right is ReadOnlyMemory<byte> otherMemory)
            return memory.Span.SequenceEqual(otherMemory.Span);
        if (!type.IsValueType && !_seen.Add(new Visit(left, right)))
            return true;
        if (IsLazy(type) && type == right.GetType())
        {
            // Its factory may be expensive, so it runs only for a value that may have been changed.
            var value = type.GetProperty(nameof(Lazy<>.Value))!;
            if (type.GetProperty(nameof(Lazy<>.IsValueCreated))!.GetValue(left) is true && !ObjectCopy.IsImmutable(value.GetValue(left)))
                _pending.Push((value.GetValue(left), value.GetValue(right), field));
            return true;
        }

        if (shape.IsCollection && !(ObjectShape.Of(right.GetType()).IsCollection && ItemsMatch(left, right, field)))
            return false;

        // A member that is declared as an interface is read back as any collection.
        if (type != right.GetType())
            return shape is { IsCollection: true, ContentFields: [] };
        if (shape is { IsShownByText: true, IsCollection: false })
            return left.ToString() == right.ToString();

        // The inner structure of another library's collection depends on its history.
        if (shape.IsOpaque || (scope != Scope.All && type.IsGenericType && left is IEnumerable && left.Equals(right)))
            return true;
        foreach (var part in Compared.GetOrAdd((shape, scope), FieldsOf))
            _pending.Push((part.GetValue(left), part.GetValue(right), type.IsValueType ? field ?? part : part));
        return true;
    }

    private bool ItemsMatch(object left, object right, FieldInfo? field)
    {
        if (left is byte[] bytes && right is byte[] otherBytes)
            return bytes.AsSpan().SequenceEqual(otherBytes);
        var (keys, otherKeys) = (KeysOf((IEnumerable)left), KeysOf((IEnumerable)right));
        if (keys.Count != otherKeys.Count || (scope == Scope.State && ComparerOf(left) != ComparerOf(right)))
            return false;
        var partners = scope == Scope.All || ObjectShape.Of(left.GetType()).IsOrdered ? null : Pair(keys, otherKeys);
        Push(keys, otherKeys);
        if (left is IDictionary map && right is IDictionary otherMap)
            Push([.. map.Values.Cast<object?>()], [.. otherMap.Values.Cast<object?>()]);
        return true;

        void Push(List<object?> items, List<object?> others)
        {
            for (var i = 0; i < items.Count; i++)
                _pending.Push((items[i], others[partners?[i] ?? i], field));
        }
    }

    private readonly record struct Visit(object Left, object Right)
    {
        public bool Equals(Visit other) => ReferenceEquals(Left, other.Left) && ReferenceEquals(Right, other.Right);

        public override int GetHashCode() => HashCode.Combine(RuntimeHelpers.GetHashCode(Left), RuntimeHelpers.GetHashCode(Right));
    }
}
