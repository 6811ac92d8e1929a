using Akka.Actor;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Ends the hand-offs of a removed member's shards. Akka's hand-off ignores that the shard's region has terminated while it still waits for
/// other regions, and then blocks the shard for <c>handoff-timeout</c>. That happens when members stop shortly after one another, as they
/// do when some must first hand over their votes.
/// </summary>
/// <remarks>
/// This only repeats the coordinator's own message, under the coordinator's own condition: the member is removed, and the removal margin
/// has passed. The hand-off still waits for all other regions, and the shard's next owner still needs the lease.
/// </remarks>
internal static class OrphanedHandOffs
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    /// <summary>Does nothing unless a shard coordinator runs in this process.</summary>
    public static async Task EndAsync(Cluster.Cluster cluster, Cluster.Member removed)
    {
        var orphans = LeaseCheck.Of(cluster.System).Singletons.SelectMany(singleton => AkkaSharding.HandOffsOf(cluster.System, singleton))
            .Where(handOff => handOff.From.Path.Address == removed.Address).ToList();
        if (orphans.Count == 0)
            return;

        // If this process is slow, the regions at that address may already be those of a successor.
        if ((await ClusterView.ReadMembersAsync(cluster).ConfigureAwait(false)).All(member => member.Address != removed.Address))
            await Task.WhenAll(orphans.Select(orphan => NotifyAsync(cluster, orphan))).ConfigureAwait(false);
    }

    private static async Task NotifyAsync(Cluster.Cluster cluster, ShardHandOff handOff)
    {
        var ended = handOff.Worker.WatchAsync();
        await Task.Delay(cluster.DowningProvider.DownRemovalMargin).ConfigureAwait(false);
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false) && !ended.IsCompleted && !cluster.IsTerminated)
            handOff.Worker.Tell(handOff.RegionTerminated, ActorRefs.NoSender);
    }
}
