using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Keeps a graceful shutdown from waiting for leases. Without a quorum, a singleton manager waits for its lease, and a region for its
/// coordinator, until their phases time out. This stops them instead, which Akka would do after those timeouts.
/// </summary>
internal sealed class ShutdownWithoutLeases(ActorSystem system)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    // With a quorum, a lease that is free is granted well within this time.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    public void Register() => CoordinatedShutdown.Get(system)
        .AddTask(CoordinatedShutdown.PhaseClusterShardingShutdownRegion, "consensus-abandon-leases", () =>
        {
            _ = RunAsync();
            return Task.FromResult(Done.Instance);
        });

    private async Task RunAsync()
    {
        for (var cluster = Cluster.Cluster.Get(system); !cluster.IsTerminated; await Task.Delay(Interval).ConfigureAwait(false))
        {
            var owners = LeaseOwners.Of(system).All.ToList();
            var hasLostAll = !Admission.Of(system).IsOpen && !owners.Exists(owner => owner.IsHolding);
            if (!hasLostAll && !Admission.Of(system).IsLastMember)
                continue;
            var waiting = owners.Where(owner => owner.IsSingletonManager && Clock.Now - owner.WaitingSince >= Patience)
                .Select(owner => owner.Actor).ToList();
            var regions = LeaseCheck.Of(system).Regions
                .Where(region => hasLostAll || waiting.Exists(manager => manager.Path == AkkaSharding.CoordinatorOf(region.Path)));
            foreach (var actor in waiting.Concat(regions))
                actor.Stop();
        }
    }
}
