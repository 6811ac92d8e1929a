using System.Buffers.Binary;
using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;
using static Akka.Consensus.Objects.ApplicationCode;

namespace Akka.Consensus.Objects;

/// <summary>
/// Counts for each member of an object graph how many values differ from the member's default. Unlike a comparison of values or bytes, it
/// is not affected by rounding, by the type of a collection, or by a new member that nobody uses yet.
/// </summary>
internal sealed class MemberUsage
{
    private static readonly ConcurrentDictionary<(Type Type, ObjectComparison.Scope Scope), Member[]> Members = [];
    private static readonly ConcurrentDictionary<Type, string[][]> Retired = [];
    private static readonly ConcurrentDictionary<Type, ushort[]> OwnHashes = [];

    // A member is identified by its own name and that of its parent, because types may be renamed.
    private readonly Dictionary<(string Parent, string Name), int> _uses = [];
    private readonly HashSet<(string Parent, string Name)> _retired = [];

    /// <param name="root">The operation.</param>
    /// <param name="fillsCaches">Whether to read all properties first, so that an empty cache does not look like dropped data.</param>
    /// <param name="scope">Which members count. Hashes need the default.</param>
    public MemberUsage(object? root, bool fillsCaches = false, ObjectComparison.Scope scope = ObjectComparison.Scope.Operation)
    {
        var seen = new HashSet<object>(ReferenceEqualityComparer.Instance);
        var pending = new Stack<(object? Value, (string Parent, string Name) Path, bool IsUsed, bool Fills)>();
        pending.Push((root, ("", ""), true, fillsCaches));
        while (pending.TryPop(out var next))
        {
            var (value, path, isUsed, fills) = next;
            _uses[path] = _uses.GetValueOrDefault(path) + (isUsed ? 1 : 0);
            if (value is null or string || value.GetType().IsPrimitive || !seen.Add(value))
                continue;
            foreach (var item in ItemsOf(value) ?? Array.Empty<object>())
                pending.Push((item, path, isUsed && !Equals(item, item is ValueType ? ZeroOf(item.GetType()) : null), fills));
            MayKeepUnknownFields |= value is Google.Protobuf.IMessage;
            var members = Members.GetOrAdd((value.GetType(), scope), static key => MembersOf(key.Type, key.Scope));
            foreach (var retired in Retired.GetOrAdd(value.GetType(), RetiredMembersAttribute.PathsOf))
                _retired.Add((retired is [.., var parent, _] ? parent : path.Name, retired[^1]));

            // The content of a cache may have a cache of its own, and so on without end.
            var unset = fills && members.Length > 0 ? FillUnset(value, members) : [];
            foreach (var member in members)
            {
                var part = member.Field.GetValue(value);
                pending.Push((part, (path.Name, member.Name), isUsed && !member.IsDefault(part), fills && !unset.Contains(member.Field)));
            }
        }
    }

    /// <summary>Whether it may write back data for which it has no member.</summary>
    public bool MayKeepUnknownFields { get; }

    // Each operation of each transaction needs these twice.
    private List<ushort> UsedHashes
    {
        get
        {
            var hashes = new List<ushort>(_uses.Count);
            foreach (var (path, count) in _uses)
            {
                if (count > 0 && path.Name.Length > 0 && HashOf(path) is var hash && hashes.BinarySearch(hash) is < 0 and var place)
                    hashes.Insert(~place, hash);
            }

            return hashes;
        }
    }

    /// <summary>Names a member that has fewer values in a copy; null if there is none.</summary>
    public string? FindDroppedIn(MemberUsage copy) => _uses.Where(use => use.Value > copy._uses.GetValueOrDefault(use.Key))
        .Select(use => use.Key.Name.Length > 0 ? $"{use.Key.Parent}.{use.Key.Name}".TrimStart('.') : "an element").FirstOrDefault();

    /// <summary>The value of <see cref="Operation.Members"/>. It is stored, so it must be the same in all releases.</summary>
    public Value? ToHashes(int maxBytes = Operation.MaxMemberBytes)
    {
        var hashes = UsedHashes;
        var bytes = new byte[Math.Min(hashes.Count * sizeof(ushort), maxBytes)];
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] = (byte)(hashes[i / 2] >> (8 * (i % 2)));
        return bytes.Length == 0 ? null : Value.Wrap(bytes);
    }

    /// <summary>Whether all the sender's members are the type's own. Then none of its objects <see cref="Lacks"/> one.</summary>
    public static bool AreDeclaredBy(Type type, Value hashes)
    {
        var own = OwnHashes.GetOrAdd(type, static root =>
            Array.ConvertAll(MembersOf(root, ObjectComparison.Scope.Operation), member => HashOf(("", member.Name))));
        return BitConverter.IsLittleEndian && !MemoryMarshal.Cast<byte, ushort>(hashes.Bytes.Span).ContainsAnyExcept(own);
    }

    /// <summary>Whether a member that the sender has used is missing here. If as many are in use, it was only renamed.</summary>
    public bool Lacks(Value hashes) => FindSurplus(hashes)?.Except(_uses.Keys.Select(HashOf)).Any() == true;

    /// <summary>Whether the sender has used more members than are in use here, apart from the retired ones.</summary>
    public bool UsesFewerThan(Value hashes) => FindSurplus(hashes) is not null;

    /// <summary>Whether a member with these names is in use here, in the spelling of any naming policy.</summary>
    public bool Uses((string Parent, string Name) path) =>
        _uses.Any(use => use.Value > 0 && AreAlike(use.Key.Parent, path.Parent) && AreAlike(use.Key.Name, path.Name));

    private static bool AreAlike(string one, string other) =>
        one.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant)
            .SequenceEqual(other.Where(char.IsLetterOrDigit).Select(char.ToUpperInvariant));

    /// <returns>The sender's members that are not retired; null unless they are more than those in use here.</returns>
    private List<ushort>? FindSurplus(Value hashes)
    {
        var used = UsedHashes.Count;
        if (used >= hashes.Length / sizeof(ushort))
            return null;
        var sent = Enumerable.Range(0, hashes.Length / sizeof(ushort))
            .Select(i => BinaryPrimitives.ReadUInt16LittleEndian(hashes.Bytes.Span[(i * sizeof(ushort))..]))
            .Except(_retired.Except(_uses.Keys).Select(HashOf)).ToList();
        return used < sent.Count ? sent : null;
    }

    /// <returns>The fields that were null before the caches were filled.</returns>
    private static FieldInfo[] FillUnset(object value, Member[] members)
    {
        FieldInfo[] unset = [.. members.Select(member => member.Field).Where(field => field.GetValue(value) is null)];
        FillCaches(value);
        return unset;
    }

    private static ushort HashOf((string Parent, string Name) path)
    {
        var hash = Fingerprint.Empty;
        hash.Add(path.Name);
        hash.Add(path.Parent);
        return (ushort)(hash.Value >> 32);
    }

    private static IEnumerable? ItemsOf(object value) => value switch
    {
        byte[] bytes => bytes.Take(1),
        IDictionary map => map.Keys.Cast<object?>().Concat(map.Values.Cast<object?>()),
        ITuple tuple => Enumerable.Range(0, tuple.Length).Select(i => tuple[i]),

        // A default ImmutableArray throws when it is enumerated.
        ValueType and IEnumerable items when value.GetType().IsGenericType =>
            value.Equals(ZeroOf(value.GetType())) ? Array.Empty<object>() : items,
        IEnumerable items when ObjectShape.Of(value.GetType()).IsCollection => items,
        _ => null,
    };

    // The fields of the runtime's and the serializers' own types change with their versions.
    private static Member[] MembersOf(Type type, ObjectComparison.Scope scope)
    {
        var shape = ObjectShape.Of(type);
        var isPair = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        var fields = shape.ContentFields.Where(field => isPair || !IsOfLibrary(field.DeclaringType!))
            .Where(field => field.FieldType != typeof(Google.Protobuf.UnknownFieldSet))
            .Where(field => !ObjectComparison.Skips(field, scope)).ToList();
        if (shape.IsOpaque || type.IsEnum || fields.Count == 0)
            return [];

        // A finalizer that fails on a half-built instance would end the process.
        if (shape.HasFinalizer)
            return [.. fields.Select(field => new Member(field, ZeroOf(field.FieldType)))];

        // A serializer leaves a missing member as the constructor has set it. Initializers run even if the arguments are then rejected.
        var constructor = type.GetConstructors().MinBy(candidate => candidate.GetParameters().Length);
        var parameters = constructor?.GetParameters() ?? [];
        var blank = RuntimeHelpers.GetUninitializedObject(type);
        var arguments = Array.ConvertAll(parameters, p => p.HasDefaultValue ? Type.Missing : null);
        var isComplete = constructor is not null && TryGet(() => constructor.Invoke(blank, arguments) ?? blank) is not null;
        return [.. fields.Select(field => new Member(field, (isComplete ? null : DeclaredDefaultOf(field)) ?? field.GetValue(blank)))];

        object? DeclaredDefaultOf(FieldInfo field) => Array.Find(parameters, p => p.HasDefaultValue
            && ObjectComparison.NameOf(field).Equals(p.Name, StringComparison.OrdinalIgnoreCase))?.DefaultValue;
    }

    public static bool IsOfLibrary(Type type) => type.Namespace?.Split('.')[0] is "System" or "Newtonsoft" or "Google";

    /// <summary>Whether it is null or empty.</summary>
    public static bool IsEmpty(object? value) => Member.IsEmpty(value);

    /// <summary>Whether it is null, zero or empty.</summary>
    public static bool IsBlank(object? value) => Member.IsEmpty(value) || TryGet(() => value!.Equals(ZeroOf(value.GetType())));

    private static object? ZeroOf(Type type) =>
        type.IsValueType && Nullable.GetUnderlyingType(type) is null ? RuntimeHelpers.GetUninitializedObject(type) : null;

    public static void FillCaches(object value)
    {
        foreach (var property in value.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public))
            TryGet(() => property.GetValue(value));

        // The generated hash code of a record caches nothing, and would overflow the stack in a cycle.
        if (value.GetType().GetMethod(nameof(GetHashCode), Type.EmptyTypes)?.IsDefined(typeof(CompilerGeneratedAttribute)) == false)
            TryGet(() => value.GetHashCode());
    }

    private sealed record Member(FieldInfo Field, object? Default)
    {
        public string Name { get; } = ObjectComparison.NameOf(Field);

        public bool IsDefault(object? value) => IsEmpty(value) || IsEmpty(Default)
            ? IsEmpty(value) && IsEmpty(Default)
            : value!.GetType().IsPrimitive ? value.Equals(Default)
            : IsSameKind(value) && ObjectComparison.FindDifference(value, Default, ObjectComparison.Scope.Operation) is null;

        // In the stored hashes, a list counts as used if its default is an ImmutableArray with the same items.
        private bool IsSameKind(object? value) => (value is ValueType) == (Default is ValueType);

        // Many serializers do not tell null from empty.
        public static bool IsEmpty(object? value) => value is null or "" || ItemsOf(value)?.Cast<object?>().Any() == false;
    }
}
