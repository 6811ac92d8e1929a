using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Repeats a stopped region's last message to its coordinator, until this member has left. Akka's hand-off ignores that the shard's region
/// has stopped while it still waits for other regions, and then blocks the shard for <c>handoff-timeout</c>. That happens when members stop
/// shortly after one another, as they do when some must first hand over their votes.
/// </summary>
/// <remarks>
/// The message is sent only after the region and all its entities have terminated, and names that incarnation of the region. So it is true
/// whenever it arrives, at any coordinator. The shard's next owner still needs the lease.
/// </remarks>
internal sealed class RegionStopNotifier(ActorSystem system, Cluster.Cluster cluster)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    public void Register() =>
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseBeforeClusterShutdown, "consensus-watch-regions", () =>
        {
            foreach (var region in LeaseCheck.Of(system).Regions)
                _ = NotifyAsync(region, AkkaSharding.RoleOf(region.Underlying.Props));
            return Task.FromResult(Done.Instance);
        });

    private async Task NotifyAsync(IActorRef region, string? role)
    {
        if (AkkaSharding.RegionStopped(region) is not { } stopped || !await region.WatchAsync().ConfigureAwait(false))
            return;
        using var timer = new PeriodicTimer(Interval);
        while (await timer.WaitForNextTickAsync().ConfigureAwait(false) && !cluster.IsTerminated)
        {
            // A coordinator that leaves or has no quorum stops, and its hand-offs end with it. The message would be a dead letter.
            if (Admission.Of(system).IsOpen && OldestWith(role) is { Status: Cluster.MemberStatus.Up } oldest)
                system.ActorSelection(AkkaSharding.CoordinatorAt(oldest.Address, region.Path)).Tell(stopped, ActorRefs.NoSender);
        }
    }

    private Cluster.Member? OldestWith(string? role) =>
        cluster.State.Members.Where(member => string.IsNullOrEmpty(role) || member.HasRole(role)).Min(Cluster.Member.AgeOrdering);
}
