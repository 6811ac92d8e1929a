using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Clustering;

namespace Akka.Consensus.Lease;

/// <summary>The actors that have acquired leases, such as singleton managers and shards. Thread-safe.</summary>
internal sealed class LeaseOwners(ActorSystem system) : IExtension
{
    private readonly ConditionalWeakTable<IActorRef, ConsensusLease> _leases = [];

    /// <summary>
    /// Whether this member was downed with no removal margin. Akka then gives up leases and the session without waiting for the actors that
    /// run under them, and their successors can start at once.
    /// </summary>
    public bool IsDowned => ConsensusDowningProvider.IsUsedBy(system) && (Admission.Of(system).DownReason is not null
        || Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Down
        || CoordinatedShutdown.Get(system).ShutdownReason is CoordinatedShutdown.ClusterDowningReason);

    public static LeaseOwners Of(ActorSystem system) => system.WithExtension<LeaseOwners, Provider>();

    /// <summary>Completes when the present children of an actor have stopped.</summary>
    public static Task WhenChildrenStoppedAsync(IActorRef? owner) =>
        Task.WhenAll((owner as ActorRefWithCell)?.Children.Select(child => child.WatchAsync()) ?? []);

    public void Add(IActorRef owner, ConsensusLease lease) => _leases.AddOrUpdate(owner, lease);

    /// <summary>The lease of an actor, or of its nearest ancestor that has one; null if there is none.</summary>
    public ConsensusLease? Find(IActorRef actor)
    {
        for (var next = actor as IInternalActorRef; next is ActorRefWithCell; next = next.Parent)
        {
            if (_leases.TryGetValue(next, out var lease))
                return lease;
        }

        return null;
    }

    /// <summary>Completes when no singleton or entity runs any more.</summary>
    public Task WhenAllStoppedAsync() => Task.WhenAll(_leases.Select(lease => WhenChildrenStoppedAsync(lease.Key)));

    private sealed class Provider : ExtensionIdProvider<LeaseOwners>
    {
        public override LeaseOwners CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
