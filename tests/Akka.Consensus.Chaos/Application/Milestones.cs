using Akka.Actor;
using Akka.Cluster;
using Akka.Event;

namespace Akka.Consensus.Chaos.Application;

/// <summary>Records the steps of a start or a failover that happen inside the libraries.</summary>
internal sealed class Milestones : UntypedActor
{
    // These steps have no event.
    private static readonly (string Text, Milestone? Milestone)[] Logged =
    [
        ("This node joins or forms", Milestone.JournalRead),
        ("The voters of configuration", Milestone.VotersKnown),
        ("A quorum is available", Milestone.QuorumFound),
        ("entity: ShardCoordinator was moved to the active state", Milestone.CoordinatorActive),
    ];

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
            Info line => MilestoneIn($"{line.Message}"),
            _ => null,
        };
        if (passed is { } milestone)
            new Passed(milestone).Write();
    }

    private static Milestone? MilestoneIn(string line) =>
        Array.Find(Logged, logged => line.StartsWith(logged.Text, StringComparison.Ordinal)).Milestone;
}
