using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Akka.Consensus.Chaos.Application;

/// <summary>Records the steps of a start or a failover that happen inside Akka.</summary>
internal sealed class Milestones : UntypedActor
{
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);

    protected override void PreStart()
    {
        new Passed(Milestone.SystemStarted).Write();
        _cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Info));
    }

    protected override void OnReceive(object message)
    {
        Milestone? passed = message switch
        {
            ClusterEvent.MemberUp up when up.Member.UniqueAddress == _cluster.SelfUniqueAddress => Milestone.Up,
            ClusterEvent.MemberDowned => Milestone.Downed,
            ClusterEvent.MemberRemoved => Milestone.Removed,

            // Akka has no event for this.
            Info line when $"{line.Message}".StartsWith("entity: ShardCoordinator was moved to the active", StringComparison.Ordinal) =>
                Milestone.CoordinatorActive,
            _ => null,
        };
        if (passed is { } milestone)
            new Passed(milestone).Write();
    }
}
