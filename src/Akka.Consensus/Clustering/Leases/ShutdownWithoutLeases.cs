using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Keeps a graceful shutdown from waiting for leases. Without a quorum, a singleton manager waits for its lease, and a region for its
/// coordinator, until their phases time out. This stops them instead, which Akka would do after those timeouts.
/// </summary>
internal sealed class ShutdownWithoutLeases(ActorSystem system)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // With a quorum, a lease that is free is granted well within this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private bool HasLostAll => !LeaseGate.Of(system).IsOpen && !LeaseOwners.Of(system).All.Any(owner => owner.IsHolding);

    private IEnumerable<IActorRef> WaitingManagers => HasLostAll || MemberState.Of(system).IsLast
        ? LeaseOwners.Of(system).All.Where(o => o.IsSingletonManager && Clock.Now - o.WaitingSince >= Patience).Select(o => o.Actor)
        : [];

    // Entities whose leases are still valid may work off their mailboxes.
    private IEnumerable<IActorRef> WaitingRegions => AkkaSharding.Regions(system)
        .Where(region => !LeaseOwners.Of(system).All.Any(owner => owner.IsHolding && region.Equals(owner.Actor.Parent())))
        .Where(region => HasLostAll || WaitingManagers.Any(manager => manager.Path == AkkaSharding.CoordinatorOf(region.Path)));

    public void Register()
    {
        StopFrom(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, () => WaitingRegions);

        // Not earlier: this phase begins with a request to each manager, and waits for its response.
        StopFrom(CoordinatedShutdown.PhaseClusterExiting, () => WaitingManagers);
    }

    private void StopFrom(string phase, Func<IEnumerable<IActorRef>> waiting) =>
        CoordinatedShutdown.Get(system).AddTask(phase, "consensus-abandon-leases", () =>
        {
            _ = KeepStoppingAsync(waiting);
            return Task.FromResult(Done.Instance);
        });

    private async Task KeepStoppingAsync(Func<IEnumerable<IActorRef>> waiting)
    {
        while (!Cluster.Cluster.Get(system).IsTerminated)
        {
            await Task.Delay(Interval).ConfigureAwait(false);
            foreach (var actor in waiting())
                actor.Tell(PoisonPill.Instance);
        }
    }
}
