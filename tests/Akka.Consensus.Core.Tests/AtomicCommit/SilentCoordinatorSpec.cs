using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>Clients ask the other voters for the outcome of a transaction only while its coordinator does not respond.</summary>
public sealed class SilentCoordinatorSpec
{
    [Fact(DisplayName = "With Paxos Commit, a client whose coordinator stays down should get the outcome from the other voters")]
    public void A_client_should_hear_from_the_others()
    {
        var scene = new Scene(CommitProtocol.PaxosCommit);
        scene.CrashAt("n1", (does, role, what) => does == "received" && role.Address.Role == Role.Coordinator
            && what is Core.AtomicCommit.PaxosCommit.Collected);

        scene.Begin(timeout: 30).Pass(10);

        Assert.Equal((Decision.Commit, "Commit, Commit, Commit"), (scene.Answer, scene.States));
    }

    [Fact(DisplayName = "A transaction should begin through another voter when the first does not respond")]
    public void A_transaction_should_be_begun_through_another_voter()
    {
        var scene = new Scene(CommitProtocol.TwoPhase).Crash("n1");

        scene.Begin().Pass(5);

        Assert.Equal(Decision.Commit, scene.Answer);
        Assert.Equal(new NodeId("n2"), Assert.IsType<Run>(scene.Bank.Answers[0].Request).Transaction.Coordinator);
    }

    [Theory(DisplayName = "Asking another voter for the outcome should not abort a transaction with slow participants: ")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public void A_question_should_not_end_a_transaction(CommitProtocol protocol)
    {
        var scene = new Scene(protocol, plan => plan with { WorkMax = 5 * Schedule.Second });
        scene.Begin(timeout: 30).Pass(0.1);
        var begun = scene.Sent.Select(s => s.Message).OfType<Run>().First().Transaction;

        scene.Bank.Ask(scene.Bank.Clients[0], new NodeId("n2"), begun);
        scene.Pass(10);

        Assert.Equal([Decision.Commit, Decision.Commit], scene.Bank.Answers.Select(a => a.Decision!.Value));
        Assert.DoesNotContain(scene.Sent, s => s.Message is NeedDecision && s.To.Role == Role.Participant);
    }

    [Fact(DisplayName = "A transaction should end long before its timeout when the voter that took it over crashes")]
    public void A_transaction_should_end_when_the_voter_that_took_over_dies()
    {
        var scene = new Scene(CommitProtocol.PaxosCommit, plan => plan with { WorkMax = 5 * Schedule.Second });
        scene.CrashAt("n2", (does, _, what) => does == "sent" && what is Core.AtomicCommit.PaxosCommit.AcceptVotes);
        scene.Begin(timeout: 3600).Pass(0.1);
        var begun = scene.Sent.Select(s => s.Message).OfType<Run>().First().Transaction;

        scene.Divide(["n1"], ["n2"], seconds: 2);
        scene.Bank.Ask(scene.Bank.Clients[0], new NodeId("n2"), begun);
        scene.Pass(20);

        Assert.False(scene.Node("n2").IsUp);
        Assert.Equal((Decision.Commit, "Commit, Commit, Commit"), (scene.Answer, scene.States));
    }
}
