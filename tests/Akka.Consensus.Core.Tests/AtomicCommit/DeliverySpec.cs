using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>How a decision reaches the participants, and when the caller learns it.</summary>
public sealed class DeliverySpec
{
    public static TheoryData<CommitProtocol> Protocols => [.. Enum.GetValues<CommitProtocol>()];

    [Theory]
    [MemberData(nameof(Protocols))]
    public void The_caller_should_be_answered_after_the_participants_have_finished(CommitProtocol protocol)
    {
        foreach (var (refusals, expected) in new[] { (0, "Commit, Commit, Commit"), (100, "Abort, Abort, Abort") })
        {
            var scene = new Scene(protocol);
            string? states = null;

            scene.At((_, _, what) => what is Outcome, () => states = scene.States).Begin(refusals).Pass(0.2);

            Assert.Equal(expected, states);
        }
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void The_caller_should_be_answered_although_a_participant_stops_after_its_vote(CommitProtocol protocol)
    {
        var scene = new Scene(protocol).CrashAt("p2", (does, _, what) => does == "sent" && what is Decide);

        scene.Begin().Pass(2.5);

        Assert.Equal((Decision.Commit, "Commit, down, Commit"), (scene.Answer, scene.States));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void An_abort_should_name_the_missing_participant_and_reach_it_without_its_coordinator(CommitProtocol protocol)
    {
        var scene = new Scene(protocol).Crash("p2").Begin().Pass(15);

        scene.Crash("n1").Crash("n2").Crash("n3").Restart("n3").Restart("p2").Pass(10);

        Assert.Equal("no vote in time from p2", Assert.Single(scene.Bank.Answers).Reason);
        Assert.Equal("Abort, Abort, Abort", scene.States);
    }

    [Fact]
    public void The_acceptors_should_not_shorten_a_long_timeout()
    {
        var scene = new Scene(CommitProtocol.PaxosCommit).Crash("p2").Begin(timeout: 60).Pass(45);

        scene.Restart("p2").Pass(1);

        Assert.Equal(Decision.Commit, scene.Answer);
    }

    [Theory]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public void An_abort_should_count_as_blocked_only_for_a_participant_that_has_voted_yes(CommitProtocol protocol)
    {
        var scene = new Scene(protocol).Crash("p2").Begin().Pass(1).Crash("p3").Pass(4);
        var abort = Assert.Single(((CoordinatorRole)scene.Bank.Coordinators(new NodeId("n1")).Core!).Active);
        Assert.False(abort.IsPrecautionary);

        scene.Restart("p3").Pass(4);

        Assert.True(abort.IsPrecautionary);
    }
}
