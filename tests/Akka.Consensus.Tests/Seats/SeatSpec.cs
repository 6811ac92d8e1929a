using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Hosting;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using LinqToDB;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Applications whose voters have seats in any database.</summary>
public abstract class SeatSpec : TestBed
{
    protected const string OfAcceptor = "persistence_id LIKE '%#seat-0.%/default-acceptor'";

    private readonly List<Replica> _replicas = [];

    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_first_start_should_notice_whether_the_database_was_empty(bool isEmpty)
    {
        if (!isEmpty)
            Execute("CREATE TABLE dishes (id INTEGER)");
        using var database = SeatStartSpec.DatabaseOf(SqlPlugins.For(Provider, Connection));

        database.Prepare();

        Assert.Equal(isEmpty, database.Journal.WasEmpty);
    }

    [Fact]
    public async Task Replicas_should_keep_one_group_when_they_start_together_roll_and_scale_to_zero()
    {
        var first = await Task.WhenAll(StartAsync(), StartAsync(), StartAsync());
        await Task.WhenAll(first.Select(replica => replica.UntilVotersAsync(3)));
        Assert.Equal("first", await first[0].DecideAsync("first"));
        var token = await first[1].TokenAsync();

        var surge = await StartAsync();
        Assert.StartsWith("seat-3~", surge.Id, StringComparison.Ordinal);
        await UntilAsync(() => surge.Consensus.Peers.OwnLearner is not null);
        await first[0].DisposeAsync();
        await UntilAsync(() => surge.Consensus.Peers.Identity.Membership is { IsChanging: false } now && now.IsVoter(new(surge.Id)));
        await Task.WhenAll(new[] { first[1], first[2], surge }.Select(replica => replica.DisposeAsync().AsTask()));

        var only = await StartAsync();
        Assert.Equal("first", await only.DecideAsync("second"));
        Assert.True(await only.TokenAsync() > token);
        Assert.Equal(4, only.Keeper.Read(holder => holder.View.Table.Seats.Length));
    }

    [Fact]
    public async Task A_write_should_wait_for_the_database_and_keep_the_held_locks()
    {
        var replica = await StartAsync();
        await using var held = await replica.Locks.Get("held").AcquireAsync(Patience);
        RefuseInserts();

        var waiting = replica.TokenAsync();
        await UntilAsync(async () => (await replica.CheckAsync(SessionHealthCheck.Name)).Description!.Contains("keeps trying"));
        AllowInserts();

        Assert.True(await waiting > held.Token.Value);
        Assert.False(held.Lost.IsCancellationRequested);
        Assert.DoesNotContain(replica.Log, line => line.Contains("restarting", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_former_holder_should_grant_nothing()
    {
        var replica = await StartAsync();
        await replica.TokenAsync();
        var table = replica.Keeper.Read(holder => holder.View.Table);
        var taken = table.With(table.Seats[0].TakenBy(process: 2, TimeSpan.FromHours(1), table.Next + 10));
        replica.Keeper.Database.OpenSeats().Insert(new(new(SeatTable.Stream, table.Next + 10, [taken.ToRow()])));
        var journal = JournalExtension.Get(replica.System);

        Assert.Throws<IOException>(() => journal.Journal.Write([new Persistence.Persistent(new StoredRow([1]), 1, "role")]));

        Assert.False(journal.Store.Hold.IsConfirmed);
        Assert.Contains("was given up", (await journal.Store.Hold.Lost).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_group_should_keep_lost_commits_and_report_them_until_an_operator_clears_that()
    {
        var replica = await StartAsync();
        await using var held = await replica.Locks.Get("held").AcquireAsync(Patience);

        LoseRows($"{OfAcceptor} AND sequence_number > 2");

        var token = await replica.TokenAsync();
        Assert.False(held.Lost.IsCancellationRequested);
        await UntilAsync(() => replica.Log.Any(line => line.Contains("has lost commits", StringComparison.Ordinal)),
            () => string.Join('\n', replica.Log));
        var number = replica.Keeper.Read(holder => holder.View.Table.Loss!.NoticedIn);
        await replica.DisposeAsync();
        await using (var next = await StartAsync())
        {
            Assert.True(await next.TokenAsync() > token);
            await UntilAsync(async () => (await ProblemsAsync(next)).Contains($"cleared-loss = {number}.", StringComparison.Ordinal));
        }

        var cleared = await StartAsync($"seats.cleared-loss = {number}");
        await cleared.TokenAsync();
        await UntilAsync(async () => await ProblemsAsync(cleared) == "");

        static async Task<string> ProblemsAsync(Replica of) =>
            string.Join(' ', Diagnosis.Of(await of.Locks.GetStatusAsync(Patience), hasQuorum: true, contention: null).Problems);
    }

    [Fact]
    public async Task A_replica_should_write_deleted_rows_and_snapshots_again_and_no_group_should_begin_beside_their_remains()
    {
        await using (var first = await StartAsync("snapshot-interval = 4, log-tail = 0, trim-interval = 1"))
        {
            await first.DecideAsync("first");
            await UntilAsync(async () => await first.TokenAsync() > 0
                && first.Keeper.Read(seat => seat.Repair.Snapshots.Whole()) is [_]);
            Execute("DELETE FROM snapshot");
            LoseRows("1 = 1");
            await UntilAsync(() => first.Log.Any(line => line.Contains("retention", StringComparison.Ordinal)));
        }

        await using (var second = await StartAsync())
        {
            Assert.Equal("first", await second.DecideAsync("second"));
            await second.TokenAsync();
        }

        Execute("DELETE FROM journal WHERE persistence_id LIKE '%/#seats'");
        var refusal = await Assert.ThrowsAsync<JournalException>(() => StartAsync("seats.takeover-wait = 5s"));
        Assert.Contains("but not their table", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_free_seat_whose_rows_are_gone_should_get_a_new_id_that_joins()
    {
        var voter = await StartAsync();
        string former;
        await using (var learner = await StartAsync())
        {
            await UntilAsync(() => learner.Consensus.Peers.OwnLearner is not null);
            former = learner.Id;
        }

        Execute("DELETE FROM journal WHERE persistence_id LIKE '%#seat-1.%'");
        var next = await StartAsync();

        Assert.StartsWith("seat-1~", next.Id, StringComparison.Ordinal);
        Assert.NotEqual(former, next.Id);
        await UntilAsync(() => voter.Consensus.Peers.Identity.Membership.Find(new(next.Id)) is not null);
    }

    [Fact]
    public async Task A_voters_seat_whose_rows_are_gone_should_not_be_taken_again()
    {
        await using (var first = await StartAsync())
            await first.TokenAsync();
        Execute("DELETE FROM journal WHERE persistence_id LIKE '%#seat-0.%'");

        await using (var second = await StartAsync())
            Assert.Contains("has lost the journal of the voter seat-0", await second.Consensus.Failed.WaitAsync(Patience));

        Assert.StartsWith("seat-1~", (await StartAsync("seats.takeover-wait = 5s")).Id, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_replay_should_find_large_rows_after_many_deleted_ones()
    {
        var replica = await StartAsync();
        await replica.TokenAsync();
        var table = JournalExtension.Get(replica.System).Journal;
        int[] mebibytes = [3, 19, .. Enumerable.Repeat(1, 18)];
        var rows = Enumerable.Range(1, 680).Select(number => BitConverter.GetBytes(number))
            .Concat(mebibytes.Select(size => SnapshotPiecesSpec.Of(Core.Members.Versions.Fourth, size).State.ToArray())).ToList();

        var read = await table.Thread.RunAsync(() =>
        {
            table.Write([.. rows.Select((row, i) => new Persistence.Persistent(new StoredRow(row), i + 1, "role"))]);
            table.Delete("role", upTo: 300);
            var found = new List<Persistence.IPersistentRepresentation>();
            while (table.Read("role", (found.LastOrDefault()?.SequenceNr ?? 0) + 1, table.Highest("role"), max: 256) is [_, ..] page)
                found.AddRange(page);
            return found;
        });

        Assert.Equal(rows[300..], read.Select(row => ((StoredRow)row.Payload).Bytes), (one, other) => one.AsSpan().SequenceEqual(other));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_process_without_this_library_should_read_all_events()
    {
        await using (var replica = await StartAsync())
            await replica.TokenAsync();
        var reader = StartSystem("reader", ConfigurationFactory.ParseString($$"""
            akka.persistence.query.journal.sql { provider-name = "{{Provider}}", connection-string = {{Quoted(Connection)}} }
            akka.persistence.journal.sql.auto-initialize = off
            """).WithFallback(SqlPlugins.For(Provider, Connection)));

        var events = await PersistenceQuery.Get(reader).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .CurrentAllEvents(Offset.NoOffset()).RunWith(Sink.Seq<EventEnvelope>(), reader.Materializer()).WaitAsync(Patience);

        Assert.Equal([typeof(byte[])], events.Select(e => e.Event.GetType()).Distinct());
    }

    public override async Task DisposeAsync()
    {
        await Task.WhenAll(_replicas.Select(replica => replica.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    internal async Task<Replica> StartAsync(string settings = "", Action<AkkaConfigurationBuilder>? persistence = null,
        string? folder = null)
    {
        var replica = await Replica.StartAsync(
            persistence ?? (akka => akka.WithSqlPersistence(Connection, Provider)),
            folder ?? Path.Combine(Folder, Guid.NewGuid().ToString("N")), settings);
        lock (_replicas)
            _replicas.Add(replica);
        return replica;
    }

    /// <summary>Runs a statement, and returns its first value.</summary>
    protected abstract object? Execute(string sql);

    /// <summary>Deletes rows of the journal at one moment, as a failover does, although a replica is writing.</summary>
    protected virtual void LoseRows(string condition) => Execute($"DELETE FROM journal WHERE {condition}");

    protected abstract void RefuseInserts();

    protected abstract void AllowInserts();
}

[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresSeatSpec(PostgresServer server) : SeatSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Provider => "PostgreSQL";

    protected override string Connection => server.ConnectionTo(_database);

    [Fact]
    public async Task A_server_that_does_not_sync_should_be_refused()
    {
        Execute($"ALTER DATABASE {_database} SET synchronous_commit = off");

        Assert.Contains("synchronous_commit", (await Assert.ThrowsAsync<JournalException>(() => StartAsync())).Message);
    }

    [Fact]
    public async Task A_replica_should_write_nothing_into_a_table_that_a_restore_is_still_filling()
    {
        var replica = await StartAsync();
        await replica.DecideAsync("first");

        Execute("ALTER TABLE journal DROP CONSTRAINT journal_uq; CREATE TABLE dump AS SELECT * FROM journal; DELETE FROM journal");

        await UntilAsync(() => replica.Keeper.Problem?.Contains("a restore may be in progress", StringComparison.Ordinal) == true);
        Assert.Equal(0L, Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%-acceptor' AND sequence_number = 1"));
        Execute("DELETE FROM journal; INSERT INTO journal OVERRIDING SYSTEM VALUE SELECT * FROM dump;"
            + "ALTER TABLE journal ADD CONSTRAINT journal_uq UNIQUE (persistence_id, sequence_number)");
        await replica.TokenAsync();
    }

    [Fact]
    public async Task A_replica_should_exit_and_keep_a_backup_from_before_its_start_and_its_successor_should_report_that()
    {
        const string Short = "client.session-ttl = 3s";
        await using (var first = await StartAsync(Short))
            await first.TokenAsync();
        Execute("CREATE TABLE dump AS SELECT * FROM journal");
        var replica = await StartAsync(Short);
        await replica.DecideAsync("given up");

        // No call waits for this row. If it followed the restore, it would carry the value into the backup's tables.
        await UntilAsync(() => Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%-register-learner'") is 1L);

        Execute("TRUNCATE journal; INSERT INTO journal OVERRIDING SYSTEM VALUE SELECT * FROM dump");

        Assert.Contains("was restored or replaced", await replica.Consensus.Failed.WaitAsync(Patience));
        await replica.DisposeAsync();
        var successor = await StartAsync(Short);
        Assert.Equal("second", await successor.DecideAsync("second"));
        Assert.Contains("returned to an earlier state", successor.Keeper.RecordedLoss);
    }

    [Fact]
    public async Task An_update_should_wait_for_another_although_the_servers_default_is_serializable()
    {
        Execute($"ALTER DATABASE {_database} SET default_transaction_isolation = serializable");
        var replica = await StartAsync();
        await replica.TokenAsync();
        var check = new CheckSeats([]) { Update = new(SeatTable.Stream, Number: 1, Patience) };
        await using var other = new Npgsql.NpgsqlConnection(Connection);
        await other.OpenAsync();
        await using var transaction = await other.BeginTransactionAsync();
        other.Query("UPDATE journal SET created = created + 1 WHERE persistence_id LIKE '%#seats' AND sequence_number = 1");

        var update = Task.Run(() => replica.Keeper.Database.OpenSeats().Check(check));
        await UntilAsync(() =>
            Execute($"SELECT count(*) FROM pg_stat_activity WHERE datname = '{_database}' AND wait_event_type = 'Lock'") is 1L);
        await transaction.CommitAsync();

        await update.WaitAsync(Patience);
        Assert.True(check.HasUpdated);
    }

    [Fact]
    public async Task A_seat_should_share_the_only_connection_of_the_applications_data_options()
    {
        var options = new DataOptions().UseConnectionString(Provider, $"{Connection};Maximum Pool Size=1");
        await using (var first = await StartAsync())
            await first.DecideAsync("first");

        Assert.Equal("first", await (await StartAsync(persistence: akka => akka.WithSqlPersistence(options))).DecideAsync("second"));
    }

    [Fact]
    public async Task Seats_should_log_in_with_the_tokens_of_a_data_source_and_need_no_plugin()
    {
        var tokens = 0;
        await using var source = new Npgsql.NpgsqlDataSourceBuilder(Connection).UsePhysicalConnectionInitializer(
            _ => throw new NotSupportedException("A token needs an asynchronous call."),
            _ => Task.FromResult(Interlocked.Increment(ref tokens))).Build();
        await using (var first = await StartAsync(persistence: akka => akka.AddSetup(new SeatDataSourceSetup(source))))
            await first.DecideAsync("first");

        Assert.InRange(tokens, 1, 3);
        Assert.Equal(DBNull.Value, Execute("SELECT to_regclass('tags')::text") ?? DBNull.Value);
        Assert.Equal("first", await (await StartAsync()).DecideAsync("second"));
    }

    [Fact]
    public async Task A_replica_that_alone_loses_the_database_should_stop_if_it_has_a_client()
    {
        var other = await StartAsync();
        await using TcpProxy ofUser = new(server.Port), ofVoter = new(server.Port);
        var (user, voter) = (await StartBehindAsync(ofUser), await StartBehindAsync(ofVoter));
        var seed = Cluster.Cluster.Get(other.System).SelfAddress;
        await Task.WhenAll(new[] { other, user, voter }.Select(replica => Cluster.Cluster.Get(replica.System).JoinAsync(seed)))
            .WaitAsync(Patience);
        await voter.UntilVotersAsync(3);
        await user.TokenAsync();
        var (withClient, withoutClient) = (user.Consensus, voter.Consensus);

        // The outage of the replica without a client is the longer one.
        ofVoter.IsBlackhole = true;
        await UntilAsync(() => !voter.Keeper.Hold.IsConfirmed);
        ofUser.IsBlackhole = true;

        Assert.Contains("although other replicas do", await withClient.Failed.WaitAsync(Patience));
        Assert.False(withoutClient.Failed.IsCompleted);
        ofUser.IsBlackhole = ofVoter.IsBlackhole = false;
        await user.DisposeAsync();
        await voter.DisposeAsync();

        Task<Replica> StartBehindAsync(TcpProxy proxy) => StartAsync("seats.takeover-wait = 10s", akka => akka.WithSqlPersistence(
            $"{server.ConnectionTo(_database, proxy.Port)};Timeout=1;Command Timeout=1;Cancellation Timeout=-1", Provider));
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);

    // A DELETE alone would leave a row that is inserted while it runs. The newest row would survive, as it does in a clean-up job.
    protected override void LoseRows(string condition) =>
        Execute($"BEGIN; LOCK journal IN EXCLUSIVE MODE; DELETE FROM journal WHERE {condition}; COMMIT");

    protected override void RefuseInserts() => Execute("ALTER TABLE journal ADD CONSTRAINT refuse CHECK (false) NOT VALID");

    protected override void AllowInserts() => Execute("ALTER TABLE journal DROP CONSTRAINT refuse");
}
