using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Persistence.Sql;
using Npgsql;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The databases of participants, beside a voter that has a disk.</summary>
[Trait("Tier", "gate")]
public sealed class ParticipantDurabilitySpec(PostgresServer server) : TestBed, IClassFixture<PostgresServer>
{
    private const string Vouched = "akka.consensus.journal.assume-durable = on";
    private const string Asynchronous = "none is synchronous";
    private const string Unsynced = "synchronous_commit is 'off'";

    private readonly string _database = server.CreateDatabase();
    private ActorSystem? _system;
    private RecordedLog _log = null!;

    private ActorSystem System => _system!;

    // A pooled connection would keep its former settings.
    private string Connection => $"{server.ConnectionTo(_database)};Pooling=false";

    private string Health => string.Join(' ', ParticipantProblems.Of(System).Degrading);

    [Fact]
    public async Task A_journal_that_does_not_sync_should_refuse_its_first_use_until_it_does()
    {
        SetCommit(_database, "off");
        await StartAsync(Connection, Vouched);

        var bank = System.ActorOf(ParticipantActor.Supervised(Props.Create(() => new Bank("first"))));

        Assert.Contains(Unsynced, await _log.FirstAsync<Error>("refuses to start"), StringComparison.Ordinal);
        Assert.Contains(Unsynced, Health, StringComparison.Ordinal);
        Assert.Equal(0L, server.Execute(_database, "SELECT count(*) FROM journal"));

        SetCommit(_database, "on");
        await UntilAsync(() => Health is "");
        Assert.IsType<Committed>(await PayAsync(bank));
    }

    [Fact]
    public async Task A_journal_that_stops_syncing_should_get_no_new_vote_but_finish_its_open_transactions()
    {
        await StartAsync(Connection);
        var (bank, other, slow) = (BankOf("open"), BankOf("other"), System.ActorOf(Props.Create<SlowVoter>()));
        var open = PayAsync(bank, slow);
        await slow.Ask<bool>("is it asked", Patience);
        await UntilAsync(() => server.Execute(_database, "SELECT count(*) FROM journal WHERE persistence_id = 'bank-open'") is > 0L);

        SetCommit(_database, "off");

        TransactionOutcome? latest = null;
        await UntilAsync(async () => (latest = await PayAsync(other)) is Aborted);
        Assert.Contains(Unsynced, ((Aborted)latest!).Reason, StringComparison.Ordinal);
        await UntilAsync(() => Health.Contains(Unsynced, StringComparison.Ordinal));
        var incarnation = await bank.Ask<string>(new GetIncarnation(), Patience);
        bank.Tell(new Fail());
        Assert.NotEqual(incarnation, await bank.Ask<string>(new GetIncarnation(), Patience));
        slow.Tell("vote");
        Assert.IsType<Committed>(await open);
        await UntilAsync(async () => await bank.Ask<long>(new GetBalance("ada"), Patience) == 5);
    }

    [Fact]
    public async Task An_asynchronous_standby_should_refuse_only_the_first_use_of_a_journal()
    {
        using var pair = new PostgresWithStandby();
        var connection = pair.ConnectionTo(PostgresWithStandby.Database);

        // A refusal must leave nothing that the next process takes for a use.
        for (var start = 0; start < 2; start++)
        {
            await StartAsync(connection);
            System.ActorOf(Props.Create<SlowVoter>());
            var refusal = await _log.FirstAsync<Error>("refuses to start");
            Assert.All([Asynchronous, "Consensus:AssumeDurable", Vouched],
                part => Assert.Contains(part, refusal, StringComparison.Ordinal));
        }

        await StartAsync(connection, Vouched);
        Assert.IsType<Committed>(await PayAsync(BankOf("first")));
        Assert.Empty(Health);

        await StartAsync(connection);
        Assert.IsType<Committed>(await PayAsync(BankOf("new")));
        Assert.Contains(Asynchronous, Health, StringComparison.Ordinal);
        pair.MakeSynchronous();
        await UntilAsync(() => Health is "");
    }

    [Fact]
    public async Task Snapshots_in_a_database_that_does_not_sync_should_replace_no_events()
    {
        var snapshots = server.CreateDatabase();
        SetCommit(snapshots, "off");
        await StartAsync(Connection, $"akka.persistence.snapshot-store.sql.connection-string = {Quoted(server.ConnectionTo(snapshots))}");

        Assert.IsType<Committed>(await PayAsync(BankOf("first")));

        Assert.Contains(Unsynced, await _log.FirstAsync<Warning>("delete no events"), StringComparison.Ordinal);
        Assert.Empty(Health);
    }

    [Fact]
    public async Task A_journal_on_SQLite_should_be_switched_to_WAL_mode()
    {
        await StartAsync(SqliteDatabase(), provider: "SQLite.MS");

        Assert.IsType<Committed>(await PayAsync(BankOf("first")));

        // A pooled connection that has not read since the switch would report the former mode.
        using var connection = new Microsoft.Data.Sqlite.SqliteConnection($"{SqliteDatabase()};Pooling=False");
        await connection.OpenAsync();
        Assert.Equal("wal", connection.Query("PRAGMA journal_mode"));
    }

    [Fact]
    public async Task An_asynchronous_standby_should_refuse_only_the_first_PostgreSQL_participant()
    {
        using var pair = new PostgresWithStandby("max_prepared_transactions = 8");
        await using var source = NpgsqlDataSource.Create(pair.ConnectionTo(PostgresWithStandby.Database));
        await StartAsync(Connection);

        var refused = Assert.IsType<Aborted>(await PayAsync(SqlParticipant("refused", source)));

        Assert.Contains(Asynchronous, refused.Reason, StringComparison.Ordinal);
        Assert.Null(pair.Execute(PostgresWithStandby.Database, "SELECT to_regclass('akka_consensus_participant')::text") as string);
        await StartAsync(Connection, Vouched);
        Assert.IsType<Committed>(await PayAsync(SqlParticipant("vouched", source)));
        Assert.Empty(Health);

        await StartAsync(Connection);
        var later = SqlParticipant("later", source);
        Assert.IsType<Committed>(await PayAsync(later));
        Assert.Contains(Asynchronous, Health, StringComparison.Ordinal);
        System.Stop(later);
        await UntilAsync(() => Health is "");
    }

    [Fact]
    public async Task Prepared_transactions_should_need_synchronous_commit_only_for_a_standby()
    {
        using var pair = new PostgresWithStandby("max_prepared_transactions = 8");
        pair.CutOffStandby();
        await using var source = NpgsqlDataSource.Create($"{pair.ConnectionTo("postgres")};Options=-c synchronous_commit=off");
        await StartAsync(Connection);
        var participant = SqlParticipant("orders", source);
        Assert.IsType<Committed>(await PayAsync(participant));
        Assert.Empty(Health);

        pair.ReattachStandby();
        pair.MakeSynchronous();

        await UntilAsync(async () => await PayAsync(participant) is Aborted no && no.Reason!.Contains(Unsynced, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_database_that_is_down_or_denies_the_check_should_give_no_finding()
    {
        using var pair = new PostgresWithStandby();
        pair.Execute("postgres", "CREATE USER shop; REVOKE SELECT ON pg_stat_replication FROM PUBLIC");
        await using var denying = NpgsqlDataSource.Create($"{pair.ConnectionTo("postgres")};Username=shop");
        await using var down = NpgsqlDataSource.Create(pair.ConnectionTo("postgres", FreePorts.Take(1)));
        await StartAsync(Connection);
        var (denied, failed) = (WatchOf(denying), WatchOf(down));

        await denied.CheckOnceAsync();
        await Assert.ThrowsAsync<NpgsqlException>(failed.CheckOnceAsync);

        Assert.Equal((null, null, ""), (denied.Problem, failed.Problem, Health));

        DatabaseWatch WatchOf(NpgsqlDataSource source) => new PostgresWatch(System, source, "orders", default);
    }

    private void SetCommit(string database, string value) =>
        server.Execute(database, $"ALTER DATABASE {database} SET synchronous_commit = {value}");

    private IActorRef BankOf(string name) => System.ActorOf(Props.Create(() => new Bank(name)), name);

    private IActorRef SqlParticipant(string name, NpgsqlDataSource source) =>
        System.ActorOf(PostgresParticipant.Props(name, source, (_, _, _) => Task.FromResult<string?>(null)), name);

    private Task<TransactionOutcome> PayAsync(params IActorRef[] participants)
    {
        var transaction = AtomicCommit.Get(System).Begin(new());
        foreach (var participant in participants)
            transaction.Enlist(participant, new Move("ada", 5));
        return transaction.ExecuteAsync(Patience);
    }

    /// <summary>Starts the next process.</summary>
    private async Task StartAsync(string connection, string settings = "", string provider = "PostgreSQL")
    {
        await (_system?.Terminate() ?? Task.CompletedTask);
        var plugin = $"{{ connection-string = {Quoted(connection)}, provider-name = {Quoted(provider)} }}";
        _system = StartSystem("shop", ConfigurationFactory.ParseString(settings).WithFallback(BaseConfig(Silent + $$"""
            akka {
              remote.dot-netty.tcp.port = {{FirstPort}}
              cluster.roles = ["consensus", "consensus-node.node-1"]
              consensus { node-id = node-1, members = [node-1], data-dir = {{Quoted(Path.Combine(Folder, "node"))}} }
              persistence {
                journal { plugin = "akka.persistence.journal.sql", sql {{plugin}} }
                snapshot-store { plugin = "akka.persistence.snapshot-store.sql", sql {{plugin}} }
              }
            }
            """)).WithFallback(SqlPersistence.DefaultConfiguration));
        _log = new RecordedLog(_system);
        Cluster.Cluster.Get(_system).Join(Cluster.Cluster.Get(_system).SelfAddress);
        await using var held = await ReplicatedLocks.Get(_system).Get("is it up").AcquireAsync(Patience);
    }

    /// <summary>Votes when it is told to.</summary>
    public sealed class SlowVoter : ParticipantActor
    {
        private TransactionId? _asked;
        private IActorRef _waiting = ActorRefs.Nobody;

        public override string PersistenceId => "slow";

        protected override void Prepare(TransactionId id, object operation)
        {
            _asked = id;
            _waiting.Tell(true);
        }

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message)
        {
            if (message is "vote")
                CastVote(_asked!.Value, Vote.Yes);
            else if (_asked is null)
                _waiting = Sender;
            else
                Sender.Tell(true);
        }
    }
}
