using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Core;

namespace Akka.Consensus.Cli;

/// <summary>
/// Warns of voters in another Akka cluster. <see cref="ClusterFormation"/> cannot tell a voter that is down from one that is cut off, and
/// so may form a cluster beside that voter's. The log does not suffer, but an ActorSystem cannot change its cluster without a restart.
/// </summary>
internal static class SecondCluster
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Runs until it is stopped. Sends nothing while all voters are in this node's cluster.</summary>
    public static async Task WatchAsync(ActorSystem system, CancellationToken stop)
    {
        var (cluster, peers) = (Cluster.Cluster.Get(system), Consensus.Get(system).Peers);
        var named = new HashSet<NodeId>();
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync(stop))
        {
            var outside = peers.Voters.Where(IsOutside).ToList();
            named.IntersectWith(outside);

            // Only the majority speaks, so that its advice never costs the quorum.
            if (cluster.SelfMember.Status != Cluster.MemberStatus.Up || outside.Count * 2 >= peers.Voters.Length)
                continue;
            foreach (var voter in outside.Except(named).ToList())
            {
                if (peers.Find(voter) is not { } address || !await IsInAClusterAsync(system, voter, address, stop) || !IsOutside(voter))
                    continue;
                named.Add(voter);
                system.ConsensusLog().Warning(
                    "{0} is in another Akka cluster than the majority of the voters. It still votes, but applications that "
                    + "join it do not see this cluster. Stop every member of the other cluster, and then restart them.", voter);
            }
        }

        bool IsOutside(NodeId voter) => !peers.Members.Contains(peers.Find(voter));
    }

    private static async Task<bool> IsInAClusterAsync(ActorSystem system, NodeId voter, Address address, CancellationToken stop) =>
        await new NodeGateway(system, address).TryGetStatusAsync(Interval, stop) is { } own
        && own.Node == voter && own.Voters.Any(v => v.Node == voter && v.IsMember);
}
