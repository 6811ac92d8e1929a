using Akka.Actor;
using Akka.Cluster;

namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>Publishes the events about a member's reachability that Akka omits.</summary>
internal sealed class ReachabilityEvents(Cluster.Cluster cluster) : UntypedActor
{
    private readonly HashSet<Member> _unreachable = [];

    protected override void PreStart() => cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents,
        typeof(ClusterEvent.MemberRemoved), typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.UnreachableMember { Member: var member }:
                _unreachable.Add(member);
                break;
            case ClusterEvent.ReachableMember { Member: var member }:
                _unreachable.Remove(member);
                break;
            case ClusterEvent.MemberRemoved { Member: var member } when !cluster.IsTerminated:
                _unreachable.Remove(member);
                cluster.SendCurrentClusterState(Self);
                break;
            case ClusterEvent.CurrentClusterState state:
                CatchUpWith(state);
                break;

            // Akka removes only an unreachable member. Its own Quarantine omits this event if the successor has already connected.
            case Exited { Member: var member } when !_unreachable.Contains(member):
                Context.System.EventStream.Publish(new Remote.QuarantinedEvent(member.Address, member.UniqueAddress.Uid));
                break;
        }
    }

    /// <summary>
    /// A quarantined member is reachable again once the member that quarantined it is removed. Akka never announces that, so routers would
    /// leave it out permanently. A correction can cross one of Akka's own events, so the state is compared again afterwards.
    /// </summary>
    private void CatchUpWith(ClusterEvent.CurrentClusterState state)
    {
        var outdated = state.Members.Where(m => m.UniqueAddress != cluster.SelfUniqueAddress)
            .Where(m => state.Unreachable.Contains(m) != _unreachable.Contains(m)).ToList();
        outdated.ForEach(member => Context.System.EventStream.Publish(
            state.Unreachable.Contains(member) ? new ClusterEvent.UnreachableMember(member) : new ClusterEvent.ReachableMember(member)));
        if (outdated.Count > 0)
            cluster.SendCurrentClusterState(Self);
    }

    /// <summary>A witness has proven that a member's process has exited.</summary>
    public sealed record Exited(Member Member) : INoSerializationVerificationNeeded;
}
