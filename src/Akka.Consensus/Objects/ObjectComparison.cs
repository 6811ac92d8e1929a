using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Akka.Util;

namespace Akka.Consensus.Objects;

/// <summary>
/// Compares two object graphs by content. A comparison of serialized bytes would miss what the serializer skips, and the application's
/// Equals may compare only an id, or collections by reference.
/// </summary>
internal sealed class ObjectComparison(ObjectComparison.Scope scope)
{
    private static readonly ConcurrentDictionary<(ObjectShape Shape, Scope Scope), FieldInfo[]> Compared = [];
    private static readonly ConcurrentDictionary<Type, bool> Immutable = [];

    // The library does not reference these serializers, so it knows their attributes by name.
    private static readonly string[] ExclusionsOfOtherSerializers =
    [
        "Newtonsoft.Json.JsonIgnoreAttribute", "System.Runtime.Serialization.IgnoreDataMemberAttribute", "ProtoBuf.ProtoIgnoreAttribute",
        "MessagePack.IgnoreMemberAttribute", "MemoryPack.MemoryPackIgnoreAttribute",
        "MongoDB.Bson.Serialization.Attributes.BsonIgnoreAttribute",
    ];

    private readonly Stack<(object? Left, object? Right, FieldInfo? Field, object? Owner)> _pending = new();
    private readonly HashSet<Visit> _seen = [];
    private Dictionary<object, object>? _partners;

    // The objects that have become several, and those that one of their references can change.
    private HashSet<object>? _split;
    private HashSet<object>? _changeable;

    /// <summary>What counts as content.</summary>
    internal enum Scope
    {
        /// <summary>The fields without [NonSerialized], the comparers of collections, and the kind of a DateTime.</summary>
        State,

        /// <summary>
        /// As <see cref="State"/>, and two references to one object with setters must still lead to one object. So must those to one
        /// mutable collection, unless each is declared as read-only.
        /// </summary>
        StateWithSetters,

        /// <summary>As <see cref="State"/>, and two references to one mutable object must still lead to one object.</summary>
        MutableState,

        /// <summary>As <see cref="StateWithSetters"/>, without the fields that have [JsonIgnore] of System.Text.Json.</summary>
        MachineState,

        /// <summary>The fields that are no events and have no [JsonIgnore] of System.Text.Json, and non-default comparers.</summary>
        JsonValue,

        /// <summary>As <see cref="JsonValue"/>, without the fields that the attribute of another known serializer excludes.</summary>
        Value,

        /// <summary>The fields without an attribute that may exclude them. Stored hashes depend on it, so it must never change.</summary>
        Operation,
    }

    private bool IsValue => scope is Scope.Value or Scope.JsonValue;

    private bool IsState => !IsValue && scope != Scope.Operation;

    /// <returns>The name of a member that differs; null if there is none.</returns>
    public static string? FindDifference(object? left, object? right, Scope scope) =>
        FindMismatches(left, right, scope).FirstOrDefault()?.Member;

    /// <summary>The parts that differ in a copy. It does not look into them.</summary>
    public static IEnumerable<Mismatch> FindMismatches(object? value, object? copy, Scope scope = Scope.Operation)
    {
        var comparison = new ObjectComparison(scope);
        comparison._pending.Push((value, copy, null, null));
        while (comparison._pending.TryPop(out var next))
        {
            var isSplit = comparison.IsSplit(next.Left, next.Right, next.Field);
            if (isSplit || !comparison.Matches(next.Left, next.Right, next.Field, next.Owner))
                yield return new Mismatch(next.Left, next.Right, next.Field, isSplit) { Owner = next.Owner };
        }
    }

    // The field behind a property is named <Property>k__BackingField.
    public static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    public static FieldInfo[] FieldsOf(ObjectShape shape, Scope scope) =>
        Compared.GetOrAdd((shape, scope), static key => Array.FindAll(key.Shape.ContentFields, field => !Skips(field, key.Scope)));

    public static bool Skips(FieldInfo field, Scope scope)
    {
        if (ObjectShape.Of(field.FieldType).IsLazy || field.IsDefined(typeof(NonSerializedAttribute)))
            return true;
        if (scope is Scope.Value or Scope.JsonValue && field.DeclaringType!.GetEvent(field.Name) is not null)
            return true;
        var members = field.DeclaringType!.GetMember(NameOf(field)).Append(field).ToList();
        var attributes = members.SelectMany(member => member.CustomAttributes).Select(attribute => attribute.AttributeType);
        var isIgnored = members.Exists(member => member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition == JsonIgnoreCondition.Always);
        return scope switch
        {
            Scope.MachineState or Scope.JsonValue => isIgnored,
            Scope.Value => isIgnored || attributes.Any(attribute => ExclusionsOfOtherSerializers.Contains(attribute.FullName)),
            Scope.Operation => attributes.Any(attribute => attribute.Name.Contains("Ignore", StringComparison.Ordinal)),
            _ => false,
        };
    }

    /// <summary>Whether its own Equals compares its content.</summary>
    public static bool IsScalar(object value) => value.GetType().IsPrimitive
        || value is string or Enum or decimal or DateTime or TimeOnly or Uri or ISurrogated or Type or Google.Protobuf.IMessage;

    private static bool IsMemory(Type type) => ObjectShape.Is(type, typeof(Memory<>)) || ObjectShape.Is(type, typeof(ReadOnlyMemory<>));

    private static JsonElement? AsJson(object value) => value switch
    {
        JsonElement { ValueKind: not JsonValueKind.Undefined } element => element,
        JsonDocument document => document.RootElement,
        JsonNode node => JsonSerializer.SerializeToElement(node),
        _ => null,
    };

    /// <summary>Whether one mutable object has become two, so that a change in place would reach only one of them.</summary>
    private bool IsSplit(object? left, object? right, FieldInfo? field)
    {
        if (left is null or ValueType or string || right is null || !HasIdentity(left))
            return false;

        // Records often share a list that none of them can change. One reference of a mutable type is enough, wherever it comes.
        var isView = scope != Scope.MutableState && ObjectShape.Of(left.GetType()).IsCollection
            && CollectionComparison.IsReadOnly(left, field);
        if (!isView)
            (_changeable ??= new(ReferenceEqualityComparer.Instance)).Add(left);
        if (!(_partners ??= new(ReferenceEqualityComparer.Instance)).TryAdd(left, right) && _partners[left] != right)
            (_split ??= new(ReferenceEqualityComparer.Instance)).Add(left);
        return _split?.Contains(left) == true && _changeable?.Contains(left) == true && !ObjectCopy.IsImmutable(left)
            && !(scope == Scope.MachineState && Immutable.GetOrAdd(left.GetType(), Immutability.Holds));
    }

    private bool HasIdentity(object value) => scope == Scope.MutableState
        || (scope is Scope.StateWithSetters or Scope.MachineState && ObjectShape.Of(value.GetType()).ChangesInPlace);

    /// <summary>Compares two objects, and queues their parts.</summary>
    private bool Matches(object? left, object? right, FieldInfo? field, object? owner)
    {
        if (left is null || right is null || ReferenceEquals(left, right))
            return ReferenceEquals(left, right) || (IsValue && left is JsonElement { ValueKind: JsonValueKind.Null });
        (left, right) = (CollectionComparison.Unwrap(left), CollectionComparison.Unwrap(right));
        var (type, shape) = (left.GetType(), ObjectShape.Of(left.GetType()));
        if (IsState && left is DateTime time && right is DateTime otherTime && time.Kind != otherTime.Kind)
            return false;
        if (IsScalar(left))
            return left.Equals(right);
        if ((IsValue || scope == Scope.MachineState) && AsJson(left) is { } json)
            return AsJson(right) is { } otherJson && JsonElement.DeepEquals(json, otherJson);
        if (left is ReadOnlyMemory<byte> memory && right is ReadOnlyMemory<byte> otherMemory)
            return memory.Span.SequenceEqual(otherMemory.Span);
        if (scope != Scope.Operation && type == right.GetType() && IsMemory(type) && type.GetMethod(nameof(Memory<>.ToArray)) is { } items)
            return Matches(items.Invoke(left, null), items.Invoke(right, null), field, owner);
        if (!type.IsValueType && !_seen.Add(new Visit(left, right)))
            return true;
        if (shape.IsLazy && type == right.GetType())
        {
            if (ObjectCopy.MutableValueOfLazy(left) is { } value)
                _pending.Push((value, type.GetProperty(nameof(Lazy<>.Value))!.GetValue(right), field, owner));
            return true;
        }

        if (type != right.GetType() && IsWrapper(left) && ObjectShape.Of(right.GetType()).IsCollection)
            return ItemsMatch(left, right, field, owner);
        if (shape.IsCollection && !(ObjectShape.Of(right.GetType()).IsCollection && ItemsMatch(left, right, field, owner)))
            return false;

        // A member that is declared as an interface is read back as any collection.
        if (type != right.GetType())
            return shape is { IsCollection: true, ContentFields: [] };
        if (shape is { IsShownByText: true, IsCollection: false })
            return left.ToString() == right.ToString();

        // What cannot be compared may be lost. That costs a state only its snapshots, but an operation would be refused.
        if (shape.IsHandle || (shape.HasFinalizer && !IsState))
            return !IsState;

        // The inner structure of another library's collection depends on its history.
        if (shape.IsOpaque || (type.IsGenericType && left is IEnumerable && left.Equals(right)))
            return true;
        foreach (var part in FieldsOf(shape, scope))
            _pending.Push((part.GetValue(left), part.GetValue(right), type.IsValueType ? field ?? part : part, right));
        return true;
    }

    /// <summary>Whether it only presents the items of another collection. A state may rely on the methods of its own wrapper.</summary>
    private bool IsWrapper(object value) => ObjectShape.Is(value.GetType(), typeof(ArraySegment<>))
        || (!IsState && value is IEnumerable && ObjectShape.Of(value.GetType()).Fields is [var only]
            && only.GetValue(value) is IEnumerable);

    private bool ItemsMatch(object left, object right, FieldInfo? field, object? owner)
    {
        if (left is byte[] bytes && right is byte[] otherBytes)
            return bytes.AsSpan().SequenceEqual(otherBytes);
        var areMaps = left is IDictionary && right is IDictionary;
        var (keys, otherKeys) = (KeysOf(left), KeysOf(right));
        if (keys.Count != otherKeys.Count || (IsState && !CollectionComparison.BehaveAlike(left, right, field))
            || (IsValue && !CollectionComparison.KeepsComparer(left, right, field)))
            return false;
        var isOrdered = ObjectShape.Of(left.GetType()).IsOrdered || ObjectShape.Is(left.GetType(), typeof(ArraySegment<>))
            || (IsState && CollectionComparison.IsSorted(left));
        var partners = isOrdered ? null : CollectionComparison.Pair(keys, otherKeys, scope);
        Push(keys, otherKeys);
        if (left is IDictionary map && right is IDictionary otherMap)
            Push([.. map.Values.Cast<object?>()], [.. otherMap.Values.Cast<object?>()]);
        return true;

        List<object?> KeysOf(object items) => [.. (areMaps ? ((IDictionary)items).Keys : (IEnumerable)items).Cast<object?>()];

        void Push(List<object?> items, List<object?> others)
        {
            for (var i = 0; i < items.Count; i++)
                _pending.Push((items[i], others[partners?[i] ?? i], field, owner));
        }
    }

    internal sealed record Mismatch(object? Part, object? Copy, FieldInfo? Field, bool IsSplit)
    {
        /// <summary>The object in the copy that has the field.</summary>
        public object? Owner { get; init; }

        public string Member => IsSplit ? $"the identity of an object that {Name} shares with another reference" : Name;

        private string Name => Field is null || ObjectShape.Is(Field.DeclaringType!, typeof(StrongBox<>))
            ? "the value"
            : $"{Field.DeclaringType!.Name}.{NameOf(Field)}";
    }

    private readonly record struct Visit(object Left, object Right)
    {
        public bool Equals(Visit other) => ReferenceEquals(Left, other.Left) && ReferenceEquals(Right, other.Right);

        public override int GetHashCode() => HashCode.Combine(RuntimeHelpers.GetHashCode(Left), RuntimeHelpers.GetHashCode(Right));
    }
}
