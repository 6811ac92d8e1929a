using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Microsoft.Data.Sqlite;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

// How a participant handles the work of its earlier incarnations.
public sealed partial class PostgresParticipantSpec
{
    [Fact(DisplayName = "A participant that fails between preparing and voting should restart and roll back what it prepared")]
    public async Task What_was_not_voted_for_should_be_rolled_back()
    {
        var bank = Bank();
        var participant = bank.Start();
        await UntilAsync(() => node.CountEvents(bank.Name) == 2);
        node.Execute($"CREATE TRIGGER broken BEFORE INSERT ON journal WHEN new.persistence_id = '{bank.Name}' BEGIN SELECT RAISE(ABORT, "
            + "'the disk is full'); END");
        var outcome = await node.Begin(new(), (participant, new Move("ada", 1))).CommitAsync(TimeSpan.FromSeconds(1));
        Assert.IsType<Aborted>(outcome);

        node.Execute("DROP TRIGGER broken");

        await AssertAsync(bank, 100);
        Assert.Equal(new Committed(), await node.CommitAsync((participant, new Move("ada", 1))));
        await AssertAsync(bank, 101);
    }

    [Theory(DisplayName = "A participant that fails after its vote should stay prepared, and apply the decision in its next incarnation")]
    [InlineData(Vote.Yes, 101)]
    [InlineData(Vote.No, 100)]
    public async Task What_was_voted_for_should_stay_prepared(Vote other, long expected)
    {
        var bank = Bank();
        var participant = bank.Start();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var committing = node.CommitAsync((participant, new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);
        await node.CrashAsync(participant);

        gate.Tell(other);
        Assert.Equal((1, 100), (bank.CountPrepared, bank.Balance));
        bank.Start();

        Assert.Equal<TransactionOutcome>(other == Vote.Yes ? new Committed() : new Aborted("the gate was closed"), await committing);
        await AssertAsync(bank, expected);
    }

    [Theory]
    [InlineData(CommitProtocol.TwoPhase, 0)]
    [InlineData(CommitProtocol.PaxosCommit, 0)]
    [InlineData(CommitProtocol.TwoPhase, 2)]
    public async Task A_participant_that_has_lost_its_vote_should_stay_prepared_until_the_decision(CommitProtocol protocol, int keptEvents)
    {
        var bank = Bank();
        await bank.RunOnceAsync();
        var participant = bank.Start();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var committing = node.Begin(new() { Protocol = protocol }, (participant, new Move("ada", 1)), (gate, new Move("", 0)))
            .CommitAsync(Patience);
        await UntilAsync(() => ActiveTransactions.Get(node.System).List()
            .Any(t => t.State == "in doubt" && $"{t}".Contains($"/{bank.Name}", StringComparison.Ordinal)));
        await node.CrashAsync(participant);
        node.Execute($"DELETE FROM journal WHERE persistence_id = '{bank.Name}' AND sequence_number > {keptEvents}");

        // The second start finds a journal that is not empty.
        await bank.RunOnceAsync();
        bank.Start();
        await UntilAsync(() => IsDegraded(bank) || bank.CountPrepared == 0);
        Assert.Equal(1, bank.CountPrepared);
        gate.Tell(Vote.Yes);

        Assert.Equal(new Committed(), await committing);
        await AssertAsync(bank, 101);
        await UntilAsync(() => !IsDegraded(bank));
    }

    [Fact(DisplayName = "After a process restart, a participant should find its prepared transaction and finish it")]
    public async Task A_new_process_should_finish_what_was_prepared()
    {
        var bank = Bank();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var committing = node.CommitAsync((bank.Start(), new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);

        await node.RestartAsync();
        bank.Start();

        await AssertAsync(bank, 100); // no node remembers the transaction, so the in-doubt participant finishes it with an abort
        var doubt = Assert.IsType<InDoubt>(await committing);
        var transactions = Akka.Consensus.Transactions.AtomicCommit.Get(node.System);
        Assert.IsType<Aborted>(await transactions.ResolveAsync(doubt, Patience));
    }

    [Fact(DisplayName = "Work that an earlier incarnation prepared without voting should be rolled back, not adopted")]
    public async Task What_an_earlier_life_left_should_not_be_taken_for_its_own()
    {
        var bank = Bank();
        bank.Execute($"BEGIN; INSERT INTO accounts VALUES ('bob', 1); PREPARE TRANSACTION '{await bank.RunOnceAsync("late")}'");

        var outcome = await node.Begin(new() { Id = "late" }, (bank.Start(), new Move("ada", 1))).CommitAsync(Patience);

        Assert.Equal(new Committed(), outcome);
        await AssertAsync(bank, 101);
        Assert.Equal(1L, bank.Execute("SELECT count(*) FROM accounts"));
    }

    [Fact(DisplayName = "A former incarnation's late vote should find its journal position taken, once its work is rolled back")]
    public async Task A_late_vote_of_a_former_life_should_find_its_place_taken()
    {
        var bank = Bank();
        var path = $"{((ExtendedActorSystem)node.System).Provider.DefaultAddress}/user/{bank.Name}";
        var commit = (AtomicCommit)AtomicCommit.Get(node.System);
        var transaction = await commit.PlaceAsync(new("late-vote"), [path], new TransactionOptions(), default);
        var operation = Operations.Write((ExtendedActorSystem)node.System, new Move("ada", 1));
        var name = await bank.RunOnceAsync("late-vote");
        bank.Execute($"BEGIN; UPDATE accounts SET balance = balance + 1; PREPARE TRANSACTION '{name}'");
        var late = node.System.ActorOf(Akka.Actor.Props.Create(() => new JournalWriterActor("late")));
        await late.Ask<string>(new Prepared(transaction, operation), Patience);

        bank.Start();
        await UntilAsync(() => bank.CountPrepared == 0);

        // Simulates the former incarnation's write arriving now, at the position that it was assigned.
        Assert.Throws<SqliteException>(() =>
            node.Execute($"UPDATE journal SET persistence_id = '{bank.Name}', sequence_number = 3 WHERE persistence_id = 'late'"));
        Assert.Equal(new Committed(), await commit.RunAsync(transaction, [operation], Patience, default));
        await AssertAsync(bank, 101);
    }

    [Fact(DisplayName = "A participant should log an error if a transaction that it voted for is no longer prepared")]
    public async Task A_participant_that_finds_nothing_prepared_should_say_so()
    {
        var bank = Bank();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var participant = bank.Start();
        var committing = node.CommitAsync((participant, new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);
        await node.CrashAsync(participant);
        var name = (string)bank.Execute("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")!;
        bank.Execute($"ROLLBACK PREPARED '{name}'");
        var error = node.ErrorAsync("no prepared transaction");

        bank.Start();

        Assert.Contains(bank.Name, await error.WaitAsync(Patience), StringComparison.Ordinal);
        gate.Tell(Vote.No);
        Assert.IsType<Aborted>(await committing);
        await UntilAsync(() => IsDegraded(bank));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_prepared_transaction_that_is_lost_in_a_failover_should_degrade_health(bool hasRestarted)
    {
        var bank = Bank();
        var (participant, gate) = (bank.Start(), node.System.ActorOf(Props.Create<Gate>(bank.Name)));
        var committing = node.CommitAsync((participant, new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);
        if (hasRestarted)
        {
            await node.CrashAsync(participant);
            bank.Start();
            await UntilAsync(() => node.CountEvents(bank.Name) == 5);
        }

        bank.Execute($"ROLLBACK PREPARED '{bank.Execute("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()")}'");
        bank.Execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() "
            + "AND pid <> pg_backend_pid()");
        gate.Tell(Vote.Yes);

        Assert.Equal(new Committed(), await committing);
        await UntilFinishedAsync(bank, hasRestarted);
        Assert.True(IsDegraded(bank));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_commit_whose_response_is_lost_should_not_degrade_health(bool restarts)
    {
        SqlBank bank = null!;
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var proxy = new TcpProxy(server.Port) { IsCut = (_, isResponse) => isResponse && LosesResponse() };
        bank = Bank($"Port={proxy.Port}");
        var participant = bank.Start();
        var committing = node.CommitAsync((participant, new Move("ada", 1)));

        await lost.Task.WaitAsync(Patience);
        if (restarts)
        {
            await node.CrashAsync(participant);
            bank.Start();
        }

        Assert.Equal(new Committed(), await committing);
        await UntilFinishedAsync(bank, restarts);
        Assert.False(IsDegraded(bank));

        bool LosesResponse()
        {
            var isFirstCommit = bank.Balance == 101 && lost.TrySetResult();
            return isFirstCommit && !restarts ? throw new IOException("The connection breaks.") : isFirstCommit;
        }
    }

    // Each start writes two events. The vote, the decision and its completion are one each.
    private Task UntilFinishedAsync(SqlBank bank, bool hasRestarted) =>
        UntilAsync(() => node.CountEvents(bank.Name) >= (hasRestarted ? 7 : 5));

    private bool IsDegraded(SqlBank bank) =>
        ParticipantProblems.Of(node.System).Degrading.Any(problem => problem.Contains($"{bank.Name} ", StringComparison.Ordinal));
}
