using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>
/// Decides which node forms the Akka cluster. Akka leaves this to the first seed node. Without that node, a majority could elect a leader,
/// but clients could not connect. And if that node reaches no other for a moment, it forms a second cluster beside the first. Here the
/// leader of the log forms the cluster. This needs a majority, and happens only if no voter is in a cluster already, because two clusters
/// never merge.
/// </summary>
internal static class ClusterFormation
{
    // A voter that has been silent for this long is down, not only busy.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns when this node is in a cluster, or has formed one.</summary>
    public static async Task RunAsync(ActorSystem system, string id, CancellationToken stop)
    {
        var cluster = Cluster.Cluster.Get(system);
        var locks = ReplicatedLocks.Get(system);
        var seeds = cluster.Settings.SeedNodes;
        var outside = new HashSet<string>();
        var since = Stopwatch.StartNew();
        while (cluster.SelfMember.Status == Cluster.MemberStatus.Removed)
        {
            // Each query goes to another voter, which reports the members as it sees them itself.
            if (await Leaders.TryAskAsync(locks, stop) is { Members.Count: > 0 } status)
            {
                if (status.Leader != id || status.Members.Any(m => m.IsMember))
                {
                    outside.Clear();
                    since.Restart();
                }
                else
                {
                    outside.Add(status.AnsweredBy);
                }

                // The seed nodes may have been replaced since this node was configured.
                var inside = status.Members.Where(m => m is { IsMember: true, Reachable: true, Address: not null } && m.Id != id)
                    .Select(m => Address.Parse(m.Address)).ToList();
                if (inside.Count > 0 && !inside.Any(seeds.Contains))
                    cluster.JoinSeedNodes(seeds = seeds.AddRange(inside));

                if (MayForm(status, outside, since.Elapsed))
                {
                    Terminal.Out.Line($"{id} is the leader and no voter is in an Akka cluster, so it forms one.");
                    cluster.Join(cluster.SelfAddress);
                    return;
                }
            }

            await Task.Delay(Pause, stop);
        }
    }

    /// <summary>
    /// Whether certainly no voter is in a cluster: either all voters have reported it, or, after some time, a majority, including every
    /// reachable voter.
    /// </summary>
    /// <param name="status">The last answer.</param>
    /// <param name="outside">The voters that reported that no voter is in a cluster.</param>
    /// <param name="sure">How long no voter has reported otherwise.</param>
    internal static bool MayForm(GroupStatus status, IReadOnlySet<string> outside, TimeSpan sure) =>
        status.Members.All(m => outside.Contains(m.Id))
        || (sure > Silence && outside.Count * 2 > status.Members.Count && status.Members.All(m => !m.Reachable || outside.Contains(m.Id)));
}
