using System.Runtime.CompilerServices;

namespace Akka.Consensus.Replication;

/// <summary>
/// The keys of one map whose values this process has read without one of their members. A write to such a key may be a modified copy of
/// that value. Thread-safe.
/// </summary>
/// <typeparam name="T">The type that lacks the member. Another type may read and write the same keys whole.</typeparam>
internal sealed class PartlyReadKeys<T>
{
    // Beyond this number, every key counts as one of them.
    private const int MaxKeys = 10_000;

    // Applications create a typed map for each call, so it cannot remember anything itself.
    private static readonly ConditionalWeakTable<IReplicatedMap, PartlyReadKeys<T>> OfMaps = [];

    private readonly HashSet<string> _keys = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    /// <summary>Null if every value was read whole, as usual.</summary>
    public static PartlyReadKeys<T>? Of(IReplicatedMap map) => OfMaps.TryGetValue(map, out var keys) ? keys : null;

    public static void Add(IReplicatedMap map, string key)
    {
        var known = OfMaps.GetOrAdd(map, static _ => new());
        using var scope = known._gate.EnterScope();
        if (known._keys.Count < MaxKeys)
            known._keys.Add(key);
    }

    public bool MayContain(string key)
    {
        using var scope = _gate.EnterScope();
        return _keys.Count == MaxKeys || _keys.Contains(key);
    }
}
