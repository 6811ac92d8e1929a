using Akka.Actor;
using Akka.Consensus.Names;
using MemberStatus = Akka.Cluster.MemberStatus;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>Whether singletons and shards can respond in a process that has a quorum. After a crash, the quorum returns first.</summary>
internal static class ClusterReadiness
{
    private const string Outside = "This node has not joined the Akka cluster yet.";

    // With the readiness check's own read, this stays below the second after which Kubernetes fails a probe.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);

    /// <summary>What they wait for; null for nothing, and without our downing provider.</summary>
    /// <param name="system">The process's ActorSystem.</param>
    /// <param name="waitsForAll">False to wait only while this process is outside a cluster that it can join without being ready.</param>
    public static async Task<string?> FindWaitAsync(ActorSystem system, bool waitsForAll)
    {
        if (!ConsensusDowningProvider.IsUsedBy(system))
            return null;
        var (cluster, name) = (Cluster.Cluster.Get(system), ClusterName.Of(system));
        var isOutside = cluster.SelfMember.Status == MemberStatus.Removed;
        if (isOutside && MemberState.Of(system).JoinsThroughLog)
            return Outside;
        if (!isOutside && !waitsForAll)
            return null;
        var reading = RegistryReader.TryReadAsync(system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client, name);
        await ((Task)reading).WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var registry = reading.IsCompletedSuccessfully ? await reading.ConfigureAwait(false) : null;

        // Seed nodes and Cluster Bootstrap may find only ready processes. That holds up the first cluster, but no join of a running one.
        if (!waitsForAll)
            return registry is { Members.Count: 0 } ? null : Outside;

        // Read for each probe. If it lags behind the cluster events, a later probe passes.
#pragma warning disable RS0030
        var members = cluster.State.Members.Select(member => ClusterName.OfMember(name, member.UniqueAddress));
#pragma warning restore RS0030
        return FindWait(cluster.SelfMember.Status, members, registry?.Members.Keys);
    }

    /// <param name="own">This member's status.</param>
    /// <param name="members">The members of its Akka cluster.</param>
    /// <param name="registered">The processes that hold their member locks, and so may hold leases; null if they are unknown.</param>
    public static string? FindWait(MemberStatus own, IEnumerable<string> members, IEnumerable<string>? registered)
    {
        // A member is not up before the crashed ones are removed.
        if (own is MemberStatus.Removed or MemberStatus.Joining or MemberStatus.WeaklyUp)
            return "This node is not up in the Akka cluster yet.";
        if (registered is null)
            return "The members' locks could not be read in time.";
        return registered.Except(members).Any() ? "The leases of a former process have not expired yet (akka.consensus.client.session-ttl)."
            : null;
    }
}
