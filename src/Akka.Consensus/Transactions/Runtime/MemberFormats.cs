using System.Collections.Concurrent;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// The formats that the members of the Akka cluster have reported to this node. The group's format covers only its own members, but a shard
/// can move to any member of the cluster, which must then read its entities' journals. Thread-safe.
/// </summary>
/// <param name="members">The members in every status, including the unreachable ones.</param>
internal sealed class MemberFormats(Func<IReadOnlyCollection<Cluster.Member>> members)
{
    // By uid, because an older version may be started at the same address.
    private readonly ConcurrentDictionary<long, int> _formats = new();

    /// <summary>
    /// False while any member has not reported this format or a later one. A member without this library never does. It cannot be exempted,
    /// because it looks like one of 1.0 that starts the library with its first entity.
    /// </summary>
    public bool AllSupport(int format) =>
        members() is { Count: > 0 } all && all.All(member => _formats.GetValueOrDefault(member.UniqueAddress.Uid) >= format);

    public void Update(TransactionList report) => _formats[report.MemberUid] = report.Format;

    public void Forget(Cluster.Member removed) => _formats.TryRemove(removed.UniqueAddress.Uid, out _);
}
