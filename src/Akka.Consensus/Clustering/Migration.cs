using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>Recognizes a rolling restart that adds this library to a running cluster, or removes it.</summary>
internal static class Migration
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether the group lacks its nodes, and no lease needs it. A rollout must then go on without a quorum.</summary>
    public static bool IsUnderWay(ActorSystem system)
    {
        var consensus = Consensus.Get(system);
        if (!system.Settings.HasCluster || ConsensusDowningProvider.IsUsedBy(system) || !consensus.Settings.ContactPoints.IsEmpty)
            return false;
        var (cluster, peers) = (Cluster.Cluster.Get(system), consensus.Peers);
        if (cluster.SelfMember.Status != MemberStatus.Up || peers.MembersWithoutNode.All(member => member == cluster.SelfAddress))
            return false;
        return peers.Identity.Membership is { IsKnown: true } group
            ? 2 * peers.Members.Except(peers.MembersWithoutNode).Count() <= group.Voters.Length
            : !consensus.IsVoter || KnowsNoGroup(consensus);
    }

    /// <summary>
    /// Leaves a cluster whose singletons run without leases, and in which no group can exist. This member would be given shards that it
    /// can never start. In a new cluster no singleton runs before its lease, so there this only waits.
    /// </summary>
    public static async Task RefuseSingleRollAsync(ActorSystem system)
    {
        var (consensus, cluster, admission) = (Consensus.Get(system), Cluster.Cluster.Get(system), Admission.Of(system));
        while (consensus.Settings.ContactPoints.IsEmpty && !cluster.IsTerminated && !admission.IsOpen)
        {
            await Task.Delay(Interval).ConfigureAwait(false);
            if (!LacksNodes(consensus, cluster) || await FindSingletonAsync(system, consensus).ConfigureAwait(false) is not { } running)
                continue;
            admission.DownReason = $"{running} runs without a lease, and too few members run a consensus node to grant any. Add "
                + "Akka.Consensus in two rolling restarts: first only WithConsensus, and then also WithConsensusClustering.";
            system.ConsensusLog().Error("This node leaves the cluster. {0}", admission.DownReason);
            cluster.Leave(cluster.SelfAddress);
            return;
        }
    }

    /// <summary>Whether a node with a name has read its empty journal, and has met no member.</summary>
    public static bool KnowsNoGroup(Consensus consensus) => consensus.View.Waits is not (null or Core.Members.Bootstrap.WaitsToBeAdded)
        && consensus.Peers is { StandByFor: null, Identity.Membership.IsKnown: false };

    private static bool LacksNodes(Consensus consensus, Cluster.Cluster cluster)
    {
        var (settings, peers) = (consensus.Settings, consensus.Peers);
        var others = peers.Members.Except(peers.MembersWithoutNode).Count(member => member != cluster.SelfAddress);
        return settings.Name.Length > 0
            ? KnowsNoGroup(consensus) && 2 * others <= settings.Voters && others + 1 < settings.Voters
            : others == 0 && !(consensus.IsVoter && peers.Voters.Length == 1);
    }

    private static async Task<ActorPath?> FindSingletonAsync(ActorSystem system, Consensus consensus)
    {
        var asked = consensus.Peers.MembersWithoutNode.SelectMany(_ => LeaseCheck.Of(system).Singletons,
            (member, path) => system.ActorSelection(path.ToStringWithAddress(member)).ResolveOne(4 * Interval)).ToList();
        await ((Task)Task.WhenAll(asked)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return asked.Find(answer => answer.IsCompletedSuccessfully)?.Result.Path;
    }
}
