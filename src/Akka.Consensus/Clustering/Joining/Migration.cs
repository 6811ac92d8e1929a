using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Clustering.Leases;

namespace Akka.Consensus.Clustering.Joining;

/// <summary>Recognizes a rolling restart that adds this library to a running cluster, or removes it.</summary>
internal static class Migration
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // With the readiness check's own read, this stays below the second after which Kubernetes fails a probe.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);

    /// <summary>Whether the group lacks its nodes, and no lease needs it. A rollout must then go on without a quorum.</summary>
    public static async Task<bool> IsUnderWayAsync(ActorSystem system)
    {
        var consensus = Consensus.Get(system);
        if (!system.Settings.HasCluster || ConsensusDowningProvider.IsUsedBy(system) || consensus.Settings.IsOutside)
            return false;
        var peers = consensus.Peers;
        var lacksNodes = peers.Identity.Membership is { IsKnown: true } group
            ? 2 * peers.Members.Except(peers.MembersWithoutNode).Count() <= group.Voters.Length
            : !consensus.IsVoter || KnowsNoGroup(consensus);
        return lacksNodes && !consensus.Failed.IsCompleted && Cluster.Cluster.Get(system).SelfMember.Status == MemberStatus.Up
            && (await PlainMembers.FindAsync(system, Patience).ConfigureAwait(false)).Count > 0;
    }

    /// <summary>
    /// Leaves a cluster whose singletons run without leases, and in which no group can exist. This member would be given shards that it
    /// can never start. A seed node of plain Akka hosts no singleton, and so is no reason to leave.
    /// </summary>
    public static async Task RefuseSingleRollAsync(ActorSystem system)
    {
        var (consensus, cluster, state) = (Consensus.Get(system), Cluster.Cluster.Get(system), MemberState.Of(system));
        while (!consensus.Settings.IsOutside && !cluster.IsTerminated && !LeaseGate.Of(system).IsOpen)
        {
            await Task.Delay(Interval).ConfigureAwait(false);
            if (!LacksNodes(consensus, cluster) || await FindUnleasedAsync(system).ConfigureAwait(false) is not { } running)
                continue;
            state.DownReason = $"{running} runs without a lease, and too few members run a consensus node to grant any. Add "
                + "Akka.Consensus in two rolling restarts: first only WithConsensus, and then also WithConsensusClustering.";
            system.ConsensusLog().Error("This node leaves the cluster. {0}", state.DownReason);
            cluster.Leave(cluster.SelfAddress);
            return;
        }
    }

    /// <summary>Whether a node with a name has read its empty journal, and has met no member.</summary>
    public static bool KnowsNoGroup(Consensus consensus) =>
        consensus.View.Waits is { } wait && !Core.Members.Bootstrap.IsForExistingGroup(wait)
        && consensus.Peers is { StandByFor: null, Identity.Membership.IsKnown: false };

    private static bool LacksNodes(Consensus consensus, Cluster.Cluster cluster)
    {
        var (settings, peers) = (consensus.Settings, consensus.Peers);
        var others = peers.Members.Except(peers.MembersWithoutNode).Count(member => member != cluster.SelfAddress);
        return settings.Setup.ManagesMembers
            ? KnowsNoGroup(consensus) && 2 * others <= settings.Voters && others + 1 < settings.Voters
            : others == 0 && !(consensus.IsVoter && peers.Voters.Length == 1);
    }

    private static async Task<ActorPath?> FindUnleasedAsync(ActorSystem system)
    {
        var paths = (await PlainMembers.FindAsync(system, Patience).ConfigureAwait(false))
            .SelectMany(_ => LeaseCheck.Of(system).Singletons, (member, path) => new RootActorPath(member) / path.Elements);
        return (await PlainMembers.IdentifyAsync(system, paths, Patience).ConfigureAwait(false)).Find(answer => answer.Exists).Path;
    }
}
