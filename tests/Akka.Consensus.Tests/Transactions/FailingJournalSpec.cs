using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Pattern;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The application's journal fails for a while, and Akka stops the participant that was writing to it.</summary>
public sealed class FailingJournalSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Theory(DisplayName = "A participant that cannot write its vote should restart automatically and vote")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public async Task A_participant_whose_vote_cannot_be_written_should_start_again(CommitProtocol protocol)
    {
        var name = $"vote-{protocol}";
        var bank = await OpenAsync(name);
        var incarnation = await IncarnationAsync(bank);
        Break(name);
        var committing = node.Begin(new() { Protocol = protocol }, (bank, new Move("ada", -40))).CommitAsync(Patience);
        await incarnation.WatchAsync().WaitAsync(Patience);

        Heal();

        Assert.Equal(new Committed(), await committing);
        await AssertBalanceAsync(bank, 60);
    }

    [Theory(DisplayName = "A participant that cannot write the decision should restart automatically and apply it")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    [Trait("Tier", "gate")]
    public async Task A_participant_that_cannot_write_the_decision_should_start_again(CommitProtocol protocol)
    {
        var name = $"decision-{protocol}";
        var bank = await OpenAsync(name);
        var gate = node.System.ActorOf(ParticipantActor.Supervised(Props.Create(() => new Gate(name))), $"gate-{name}");
        var committing = node.Begin(new() { Protocol = protocol }, (bank, new Move("ada", -40)), (gate, new Move("", 0)))
            .CommitAsync(Patience);
        await UntilAsync(() => node.CountEvents($"bank-{name}") == 2);
        var incarnation = await IncarnationAsync(bank);
        Break(name);
        gate.Tell(Vote.Yes);
        await incarnation.WatchAsync().WaitAsync(Patience);

        Heal();

        Assert.Equal(new Committed(), await committing);
        await AssertBalanceAsync(bank, 60);
    }

    [Fact]
    public async Task A_participant_that_cannot_finish_should_stop_for_its_back_off_and_try_again()
    {
        var calls = new ConcurrentQueue<IActorRef>();
        var unable = node.System.ActorOf(ParticipantActor.Supervised(Props.Create(() => new FailsOnce(calls))), "fails-once");

        Assert.Equal(new Committed(), await node.CommitAsync((unable, new Move("", 0))));
        await UntilAsync(() => calls.Count > 1);

        // An immediate restart would keep the actor's reference.
        Assert.NotEqual(calls.First(), calls.Last());
    }

    [Fact(DisplayName = "Enlisting the child of a supervised participant should address the same participant")]
    public async Task A_participant_should_be_known_by_its_child_too()
    {
        var bank = await OpenAsync("child");

        Assert.Equal(new Committed(), await node.CommitAsync((await IncarnationAsync(bank), new Move("ada", -40))));
        await AssertBalanceAsync(bank, 60);
    }

    [Fact(DisplayName = "A supervised participant that is stopped from outside should stay stopped")]
    public async Task A_participant_that_is_stopped_should_stay_stopped()
    {
        var bank = await OpenAsync("stopped");
        var incarnation = await IncarnationAsync(bank);

        Assert.True(await bank.GracefulStop(Patience));

        await incarnation.WatchAsync().WaitAsync(Patience);
    }

    private async Task<IActorRef> OpenAsync(string name)
    {
        var bank = node.System.ActorOf(ParticipantActor.Supervised(Props.Create(() => new Bank(name))), name);
        Assert.Equal("paid in", await bank.Ask<string>(new PayIn("ada", 100), Patience));
        return bank;
    }

    /// <summary>Returns the current incarnation of the actor that does the work.</summary>
    private static async Task<IActorRef> IncarnationAsync(IActorRef participant) =>
        (await participant.Ask<BackoffSupervisor.CurrentChild>(BackoffSupervisor.GetCurrentChild.Instance, Patience)).Ref;

    private void Break(string name) => node.Execute(
        $"CREATE TRIGGER broken BEFORE INSERT ON journal WHEN new.persistence_id = 'bank-{name}' "
        + "BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");

    private void Heal() => node.Execute("DROP TRIGGER broken");

    /// <summary>
    /// Polls the balance: the caller learns of a commit before all participants do, and a participant that is still starting does not
    /// respond.
    /// </summary>
    private static Task AssertBalanceAsync(IActorRef bank, long expected) => UntilAsync(() =>
    {
        var asked = bank.Ask<long>(new GetBalance("ada"), TimeSpan.FromSeconds(1));
        return asked.ContinueWith(a => a.IsCompletedSuccessfully && a.Result == expected, TaskScheduler.Default).Result;
    });

    private sealed class FailsOnce(ConcurrentQueue<IActorRef> calls) : ParticipantActor
    {
        public override string PersistenceId => "fails-once";

        protected override void Prepare(TransactionId id, object operation) => CastVote(id, Vote.Yes);

        protected override void Finish(TransactionId id, object operation, Decision decision)
        {
            calls.Enqueue(Self);
            if (calls.Count == 1)
                throw new IOException("the resource is down");
            Finished(id);
        }

        protected override void OnMessage(object message) => Unhandled(message);
    }
}
