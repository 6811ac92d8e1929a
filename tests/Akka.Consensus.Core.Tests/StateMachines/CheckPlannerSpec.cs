using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>The limit that the leader writes into the log.</summary>
public sealed class CheckPlannerSpec
{
    private const long MiB = 1024 * 1024;

    [Theory]
    [InlineData(384, 0, 16)]
    [InlineData(384, 10, 6)]
    [InlineData(384, 20, 1)]
    [InlineData(100, 0, 1)]
    [InlineData(1728, 0, 128)]
    [InlineData(16384, 0, 128)]
    [InlineData(16384, 400, 0)]
    public void The_limit_should_fit_the_heap_and_the_snapshot(long heap, long others, long limit)
    {
        var settings = new GroupSettings { HeapBytes = heap * MiB };
        var own = new MachineReport(new NodeId("a"), "map", StateMachineCondition.Running);
        var proposed = new HashSet<Command>();

        new CheckPlanner(settings, locale: "").Proceed(TimeSpan.Zero, new WatchedMachine(own.Node, settings),
            new VoterReports(own, [own], Voters: 1), others * MiB, proposed.Add);

        Assert.Equal(limit * MiB, Assert.IsType<CheckMachine>(Assert.Single(proposed)).Terms.Limit);
    }
}
