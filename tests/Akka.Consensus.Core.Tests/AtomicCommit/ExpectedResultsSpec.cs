using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.ThreePhase;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Transactions;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>The properties that each protocol guarantees, and those that it does not.</summary>
public sealed class ExpectedResultsSpec
{
    private const ulong Seeds = 50;

    // A campaign checks AC5 after the faults end. It checks AC1 to AC4, P8 and the total balance at every step.
    [Theory(DisplayName = "A campaign with faults should preserve AC1 to AC5, the total balance and the reported outcomes: ")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    [Trait("Tier", "long")]
    public void A_campaign_should_keep_everything(CommitProtocol protocol)
    {
        var campaign = new Campaign(new TransactionsSubject(protocol), new CampaignOptions { Seeds = Seeds }).Run();

        Assert.Empty(campaign.Failures.Select(f => $"seed {f.Seed}: {f.Failure!.Message}"));
        Assert.Empty(campaign.Missed);
    }

    [Theory(DisplayName = "The simulator should not report a violation for a fenced vote, or for an abort without its reason")]
    [InlineData(5202)]
    [InlineData(2629)]
    public void The_simulator_should_raise_no_false_alarm(ulong seed) => Assert.Null(new TransactionsSubject(null).Run(seed).Failure);

    [Fact(DisplayName = "2PC should violate AC5 when the coordinator crashes with participants in doubt, until it restarts")]
    public void AC5_should_fail_in_two_phase_commit_and_heal()
    {
        var scene = WithACrashInDoubt(CommitProtocol.TwoPhase);

        scene.Begin().Pass(600);
        Assert.Equal("in doubt, in doubt, in doubt", scene.States);

        scene.Restart("n1").Pass(5);
        Assert.Equal("Commit, Commit, Commit", scene.States);
        Assert.Equal(Decision.Commit, scene.Answer);
    }

    [Fact(DisplayName = "3PC should satisfy AC5 in the crash that blocks 2PC")]
    public void AC5_should_hold_in_three_phase_commit()
    {
        var scene = WithACrashInDoubt(CommitProtocol.ThreePhase);

        scene.Begin().Pass(30);

        Assert.Equal("Commit, Commit, Commit", scene.States);
    }

    [Theory(DisplayName = "3PC should satisfy AC5 when the coordinator crashes before or after the pre-commit: ")]
    [InlineData(typeof(Voted), "Abort, Abort, Abort")]
    [InlineData(typeof(PreCommitAcknowledged), "Commit, Commit, Commit")]
    public void AC5_should_hold_in_three_phase_commit_at_each_point(Type received, string expected)
    {
        var scene = new Scene(CommitProtocol.ThreePhase);
        scene.CrashAt("n1", (does, _, what) => does == "received" && what.GetType() == received);

        scene.Begin().Pass(30);
        Assert.Equal(expected, scene.States);

        scene.Restart("n1").Pass(5);
        Assert.Equal(expected.Split(',')[0], scene.Answer.ToString());
    }

    [Fact(DisplayName = "3PC participants that all crashed in doubt should decide once all have restarted")]
    public void All_who_crashed_in_doubt_should_decide_when_all_are_back()
    {
        var scene = new Scene(CommitProtocol.ThreePhase);
        scene.At((does, _, what) => does == "received" && what is PreCommitAcknowledged, () => scene.Bank.World.Schedule.After(0, () =>
        {
            foreach (var node in scene.Bank.World.All)
                node.Crash();
        }));

        scene.Begin().Pass(1);
        scene.Restart("p1").Restart("p2").Restart("n1").Pass(30);
        Assert.Equal("in doubt, in doubt, down", scene.States);

        scene.Restart("p3").Pass(5);
        Assert.Equal("Commit, Commit, Commit", scene.States);
    }

    [Fact(DisplayName = "3PC should violate AC1 when a partition separates pre-committed participants from the others")]
    public void AC1_should_fail_in_three_phase_commit_when_the_network_is_divided()
    {
        var scene = Divided();

        var violation = Assert.Throws<ViolationException>(() => scene.Begin().Pass(60));

        Assert.Equal("AC1", violation.Id);
    }

    [Fact(DisplayName = "3PC participants that decided differently should keep their decisions after the partition heals")]
    public void Participants_that_have_decided_differently_should_keep_what_they_did()
    {
        var scene = Divided("AC1", "P8");

        scene.Begin().Pass(60);

        Assert.Equal("Commit, Abort, Abort", scene.States);
    }

    [Fact(DisplayName = "Paxos Commit should satisfy AC5 in the crash that blocks 2PC")]
    public void AC5_should_hold_in_Paxos_Commit()
    {
        var scene = new Scene(CommitProtocol.PaxosCommit);
        scene.CrashAt("n1", (does, role, what) => does == "received" && role.Address.Role == Role.Coordinator
            && what is Core.AtomicCommit.PaxosCommit.Collected);

        scene.Begin().Pass(10);

        Assert.Equal("Commit, Commit, Commit", scene.States);
    }

    [Theory(DisplayName = "Paxos Commit should commit with F acceptors down, and not with one more: ")]
    [InlineData(1, 1, "Commit, Commit, Commit")]
    [InlineData(2, 2, "Commit, Commit, Commit")]
    [InlineData(1, 2, "Abort, Abort, Abort")]
    public void Paxos_Commit_should_commit_with_F_acceptors_down(int failures, int down, string expected)
    {
        var scene = new Scene(CommitProtocol.PaxosCommit, plan => plan with { Nodes = 2 * failures + 1, Failures = failures });
        for (var i = 0; i < down; i++)
            scene.Crash($"n{i + 2}");

        scene.Begin().Pass(20);

        Assert.Equal(expected, scene.States);
    }

    [Theory(DisplayName = "Without faults, a transaction should commit if all vote yes and abort if one votes no (AC3): ")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public void Without_faults_all_should_be_committed_but_what_one_refuses(CommitProtocol protocol)
    {
        var agreed = new Scene(protocol).Begin().Pass(1);
        var refused = new Scene(protocol).Begin(refusals: 100).Pass(2);

        Assert.Equal((Decision.Commit, "Commit, Commit, Commit"), (agreed.Answer!.Value, agreed.States));
        Assert.Equal((Decision.Abort, "Abort, Abort, Abort"), (refused.Answer!.Value, refused.States));
    }

    /// <summary>The coordinator crashes after it stores a commit and before it sends the decision.</summary>
    private static Scene WithACrashInDoubt(CommitProtocol protocol) =>
        new Scene(protocol).CrashAt("n1", (does, _, what) => does == "stored" && what is CommitDecided);

    /// <summary>p2 and p3 are partitioned for 30 s when the coordinator sends the first pre-commit.</summary>
    private static Scene Divided(params string[] ignored)
    {
        var scene = new Scene(CommitProtocol.ThreePhase, change: null, ignored);
        return scene.At((does, _, what) => does == "sent" && what is PreCommit, () => scene.Divide(["n1", "p1"], ["p2", "p3"], 30));
    }
}
