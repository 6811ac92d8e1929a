using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Transactions over PostgreSQL databases. They take long, so they have a server of their own.</summary>
[Trait("Tier", "gate")]
public sealed partial class PostgresParticipantSpec(PostgresServer server, TransactionNode node)
    : IClassFixture<PostgresServer>, IClassFixture<TransactionNode>, IAsyncLifetime
{
    private readonly List<SqlBank> _banks = [];

    public static TheoryData<CommitProtocol> Protocols => [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit];

    [Theory(DisplayName = "A transaction should move money from one database to another")]
    [MemberData(nameof(Protocols))]
    public async Task A_transaction_should_move_money(CommitProtocol protocol)
    {
        var (here, there) = (Bank(), Bank());

        var outcome = await node.Begin(new() { Protocol = protocol }, (here.Start(), new Move("ada", -40)),
            (there.Start(), new Move("ada", 40)))
            .CommitAsync(Patience);

        Assert.Equal(new Committed(), outcome);
        await AssertAsync(here, 60);
        await AssertAsync(there, 140);
    }

    [Theory(DisplayName = "A transaction that one database refuses should change nothing and report the reason")]
    [MemberData(nameof(Protocols))]
    public async Task A_transaction_that_is_refused_should_change_nothing(CommitProtocol protocol)
    {
        var (here, there) = (Bank(), Bank());

        var outcome = await node.Begin(new() { Protocol = protocol }, (here.Start(), new Move("ada", -400)),
            (there.Start(), new Move("ada", 400)))
            .CommitAsync(Patience);

        Assert.Equal(new Aborted("ada has too little"), outcome);
        await AssertAsync(here, 100);
        await AssertAsync(there, 100);
    }

    [Fact(DisplayName = "Two requests that lock the rows of two databases in opposite orders should both commit, and only once")]
    public async Task A_deadlock_across_databases_should_be_resolved()
    {
        var (here, there) = (Bank(), Bank());
        var (bothLocked, locked) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), 0);
        var (a, b) = (here.Start(WithdrawFirstAsync), there.Start(WithdrawFirstAsync));
        var forth = node.Begin(new() { Id = "forth" }, (a, new Move("ada", -40)), (b, new Move("ada", 40)));
        var back = node.Begin(new() { Id = "back" }, (b, new Move("ada", -10)), (a, new Move("ada", 10)));

        var outcomes = await Task.WhenAll(forth.ExecuteAsync(Patience), back.ExecuteAsync(Patience));

        Assert.All([.. outcomes, await back.ExecuteAsync(Patience)], outcome => Assert.IsType<Committed>(outcome));
        await AssertAsync(here, 70);
        await AssertAsync(there, 130);

        async Task<string?> WithdrawFirstAsync(DbTransaction transaction, object operation, CancellationToken stop)
        {
            if (operation is Move { Amount: > 0 })
                await bothLocked.Task.WaitAsync(stop);
            var refusal = await SqlBank.MoveAsync(transaction, operation, stop);
            if (Interlocked.Increment(ref locked) == 2)
                bothLocked.SetResult();
            return refusal;
        }
    }

    public static TheoryData<string, string> WrongWork => new()
    {
        { "throws", "the work failed" },
        { "fails", "division by zero" },
        { "hides a failure", "a statement of the operation had failed" },
        { "rolls back", "ended its transaction itself" },
        { "uses what cannot be prepared", "temporary" },
        { "frees the locks of its session", "pool_mode = session" },
    };

    [Theory(DisplayName = "An operation that throws, fails, hides a failure or ends its transaction should result in a no vote")]
    [MemberData(nameof(WrongWork))]
    public async Task Wrong_work_should_be_a_vote_of_no(string how, string reason)
    {
        var bank = Bank();

        var outcome = await node.CommitAsync((bank.Start((transaction, _, _) => DoWrongAsync(transaction, how)), new Move("ada", 1)));

        Assert.Contains(reason, Assert.IsType<Aborted>(outcome).Reason, StringComparison.Ordinal);
        await AssertAsync(bank, 100);
        await using var connection = await bank.Source.OpenConnectionAsync();
        await using var usable = new NpgsqlCommand("SELECT 1", connection);
        Assert.Equal(1, await usable.ExecuteScalarAsync());
    }

    [Theory]
    [InlineData("NOTIFY sales", "0A000: cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY")]
    [InlineData("SELECT pg_notify('sales', '')", "0A000: cannot PREPARE a transaction that has executed LISTEN, UNLISTEN, or NOTIFY")]
    [InlineData("CREATE TEMP TABLE t (x INT)", "0A000: cannot PREPARE a transaction that has operated on temporary objects")]
    public async Task What_PostgreSQL_cannot_prepare_should_fail_with_its_reason(string sql, string reason)
    {
        var participant = Bank().Start(async (transaction, _, _) =>
        {
            await ExecuteAsync(transaction, sql);
            return null;
        });

        var outcome = Assert.IsType<Aborted>(await node.Begin(new(), (participant, new Move("ada", 1))).ExecuteAsync(Patience));

        Assert.Equal((AbortKind.Failed, reason), (outcome.Kind, outcome.Reason));
    }

    [Fact(DisplayName = "A decision that is made while the database is down should be applied when it is back")]
    public async Task A_decision_should_wait_for_the_database()
    {
        var bank = Bank();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var committing = node.CommitAsync((bank.Start(), new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);

        server.Stop();
        try
        {
            gate.Tell(Vote.Yes);
            Assert.Equal(new Committed(), await committing);
        }
        finally
        {
            server.Start();
        }

        await AssertAsync(bank, 101);
    }

    [Fact(DisplayName = "A participant whose database is down should vote no, and vote yes when it is back")]
    public async Task A_participant_without_its_database_should_vote_no()
    {
        var bank = Bank();
        var participant = bank.Start();

        // A participant that has not reached its database yet would wait for it.
        Assert.Equal(new Committed(), await node.CommitAsync((participant, new Move("ada", 1))));

        // A transaction that is still prepared would keep its row locked beyond the restart.
        await AssertAsync(bank, 101);
        server.Stop();
        try
        {
            Assert.IsType<Aborted>(await node.CommitAsync((participant, new Move("ada", 1))));
        }
        finally
        {
            server.Start();
        }

        Assert.Equal(new Committed(), await node.CommitAsync((participant, new Move("ada", 1))));
        await AssertAsync(bank, 102);
    }

    [Fact(DisplayName = "A participant that starts while its database is down should apply the decision and vote once it is back")]
    public async Task A_participant_should_go_on_when_its_database_is_there()
    {
        var bank = Bank();
        var gate = node.System.ActorOf(Akka.Actor.Props.Create(() => new Gate(bank.Name)), $"gate-{bank.Name}");
        var participant = bank.Start();
        var first = node.CommitAsync((participant, new Move("ada", 1)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(bank.Name) == 3);
        await node.CrashAsync(participant);
        Task<TransactionOutcome> second;
        server.Stop();
        try
        {
            participant = bank.Start();
            gate.Tell(Vote.Yes);
            Assert.Equal(new Committed(), await first);
            second = node.CommitAsync((participant, new Move("bob", 1)));
            await UntilAsync(() => node.CountEvents(bank.Name) == 5); // its second incarnation has learned the first outcome
        }
        finally
        {
            server.Start();
        }

        Assert.Equal(new Aborted("bob has too little"), await second);
        await AssertAsync(bank, 101);
    }

    [Fact(DisplayName = "An abort while the database prepares should leave nothing prepared")]
    public async Task An_abort_while_it_prepares_should_leave_nothing_prepared()
    {
        var bank = Bank();
        bank.Execute("""
            CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_advisory_xact_lock(1); RETURN NULL; END';
            CREATE CONSTRAINT TRIGGER waits AFTER UPDATE ON accounts DEFERRABLE INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION wait()
            """);
        var participant = bank.Start((transaction, operation, _) => UpdateAsync(transaction, ((Move)operation).Amount));
        await using var connection = await bank.Source.OpenConnectionAsync();
        await using var busy = await connection.BeginTransactionAsync();
        await using var take = new NpgsqlCommand("SELECT pg_advisory_xact_lock(1)", connection, busy);
        await take.ExecuteNonQueryAsync();

        var outcome = await node.Begin(new(), (participant, new Move("ada", 1))).CommitAsync(TimeSpan.FromSeconds(1));
        await busy.RollbackAsync();

        Assert.IsType<Aborted>(outcome);
        await AssertAsync(bank, 100);
        Assert.Equal(new Committed(), await node.CommitAsync((participant, new Move("ada", 2))));
        await AssertAsync(bank, 102);
    }

    [Fact(DisplayName = "An operation should be able to set the isolation level of its transaction")]
    public async Task An_operation_should_be_able_to_set_how_isolated_it_is()
    {
        var bank = Bank();

        var outcome = await node.CommitAsync((bank.Start(async (transaction, operation, _) =>
        {
            await ExecuteAsync(transaction, "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
            return await UpdateAsync(transaction, ((Move)operation).Amount);
        }), new Move("ada", 1)));

        Assert.Equal(new Committed(), outcome);
        await AssertAsync(bank, 101);
    }

    [Theory(DisplayName = "An id that looks like SQL should be treated like any other id")]
    [InlineData("x'; DROP TABLE accounts; --")]
    [InlineData("\\'; DROP TABLE accounts; --")]
    [InlineData("$1 @p :p {0} %s\r\n\t\0")]
    [InlineData("'")]
    public async Task An_id_that_looks_like_a_statement_should_be_an_id(string id)
    {
        var (here, there) = (Bank(), Bank());

        var outcome = await node.Begin(new() { Id = id }, (here.Start(), new Move("ada", -1)), (there.Start(), new Move("ada", 1)))
            .CommitAsync(Patience);

        Assert.Equal(new Committed(), outcome);
        await AssertAsync(here, 99);
        await AssertAsync(there, 101);
    }

    [Fact(DisplayName = "Concurrent transactions on the same rows of two databases should preserve the total and stay atomic")]
    public async Task Many_transactions_at_once_should_keep_the_total()
    {
        var (here, there) = (Bank(), Bank());
        var (a, b) = (here.Start(MoveOrGiveUpAsync), there.Start(MoveOrGiveUpAsync));

        // A transaction may hold the row in one database and wait for the row in the other. It is retried when the lock times out.
        const int Clerks = 8;
        await Task.WhenAll(Enumerable.Range(0, Clerks).Select(async _ =>
        {
            TransactionOutcome outcome;
            do
                outcome = await node.CommitAsync((a, new Move("ada", -1)), (b, new Move("ada", 1)));
            while (outcome is Aborted);
            Assert.Equal(new Committed(), outcome);
        })).WaitAsync(Patience);

        await AssertAsync(here, 100 - Clerks);
        await AssertAsync(there, 100 + Clerks);
    }

    [Theory(DisplayName = "A server with prepared transactions disabled or exhausted should cause an abort that names the setting")]
    [InlineData(0, "does not prepare transactions")]
    [InlineData(1, "as many transactions prepared as it may")]
    public async Task A_server_that_prepares_no_more_should_be_refused(int most, string reason)
    {
        var other = new PostgresServer(most);
        await other.InitializeAsync();
        try
        {
            var bank = new SqlBank(other, node);
            _banks.Add(bank);
            if (most == 0)
            {
                var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => PostgresParticipant.CheckAsync(bank.Source));
                Assert.Contains("set max_prepared_transactions in postgresql.conf", refusal.Message, StringComparison.Ordinal);
            }
            else
            {
                await PostgresParticipant.CheckAsync(bank.Source);
                bank.Execute("BEGIN; INSERT INTO accounts VALUES ('bob', 1); PREPARE TRANSACTION 'somebody else''s'");
            }

            var participant = node.System.ActorOf(PostgresParticipant.Props($"limited-{most}", bank.Source, SqlBank.MoveAsync));
            var outcome = Assert.IsType<Aborted>(await node.CommitAsync((participant, new Move("ada", 1))));

            Assert.Contains(reason, outcome.Reason, StringComparison.Ordinal);
            Assert.Contains("set max_prepared_transactions in postgresql.conf", outcome.Reason, StringComparison.Ordinal);
            Assert.Equal((100, most), (bank.Balance, bank.CountPrepared));
            await node.CrashAsync(participant);
        }
        finally
        {
            await other.DisposeAsync();
        }
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        foreach (var bank in _banks)
            await bank.DisposeAsync();
    }

    private SqlBank Bank(string connection = "")
    {
        var bank = new SqlBank(server, node, connection);
        _banks.Add(bank);
        return bank;
    }

    private static async Task ExecuteAsync(DbTransaction transaction, string sql)
    {
        await using var command = (NpgsqlCommand)transaction.Connection!.CreateCommand();
        command.CommandText = sql;
        await command.ExecuteNonQueryAsync();
    }

    private static async Task<string?> MoveOrGiveUpAsync(DbTransaction transaction, object operation, CancellationToken cancellation)
    {
        await ExecuteAsync(transaction, "SET LOCAL lock_timeout = '200ms'");
        return await SqlBank.MoveAsync(transaction, operation, cancellation);
    }

    private static async Task<string?> DoWrongAsync(DbTransaction transaction, string how)
    {
        await UpdateAsync(transaction, 1);
        switch (how)
        {
            case "throws":
                throw new InvalidOperationException("the work failed");
            case "fails":
                await ExecuteAsync(transaction, "SELECT 1 / 0");
                break;
            case "hides a failure":
                await Assert.ThrowsAsync<PostgresException>(() => ExecuteAsync(transaction, "SELECT 1 / 0"));
                break;
            case "rolls back":
                await transaction.RollbackAsync();
                break;
            case "frees the locks of its session":
                await ExecuteAsync(transaction, "SELECT pg_advisory_unlock_all()");
                break;
            default:
                await ExecuteAsync(transaction, "CREATE TEMP TABLE t (x INT)");
                break;
        }

        return null;
    }

    private static async Task<string?> UpdateAsync(DbTransaction transaction, long amount)
    {
        await ExecuteAsync(transaction, $"UPDATE accounts SET balance = balance + {amount} WHERE name = 'ada'");
        return null;
    }

    /// <summary>Waits first, because the caller learns of a commit before all participants do.</summary>
    private static async Task AssertAsync(SqlBank bank, long balance)
    {
        await UntilAsync(() => bank.CountPrepared == 0);
        Assert.Equal(balance, bank.Balance);
    }
}
