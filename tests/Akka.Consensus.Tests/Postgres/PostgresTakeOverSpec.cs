using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Locks;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>Two processes of one voter: one is cut off from the database, and the other takes it over.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresTakeOverSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    [Fact(DisplayName = "A process that is cut off from the database should stop voting and responding before another replaces it")]
    [Trait("Tier", "long")]
    public async Task A_process_that_is_cut_off_should_have_stopped()
    {
        await using var proxy = new TcpProxy(server.Port);
        await using var former = Voter("former", proxy.Port);
        former.Restarts.AreExpected = true;
        await former.LockOnceAsync();
        var held = await ReplicatedLocks.Get(former.System).Get("contested").AcquireAsync(Patience);

        proxy.IsBlackhole = true;
        EndSessions();
        await using var next = Voter("next", server.Port);
        next.Restarts.AreExpected = true;
        await next.LockOnceAsync();
        await using var taken = await ReplicatedLocks.Get(next.System).Get("contested").AcquireAsync(Patience);

        Assert.Equal(LockState.Lost, held.State);
        Assert.True(taken.Token > held.Token);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => ReplicatedLocks.Get(former.System)
            .ListAsync(timeout: TimeSpan.FromSeconds(1)));

        proxy.IsBlackhole = false;
        Assert.Contains("in use by another process", await former.FailedAsync(), StringComparison.Ordinal);
        Assert.False(next.Consensus.Failed.IsCompleted);
    }

    [Fact(DisplayName = "A hold on an unreachable database should lapse, and be confirmed again if no other process has taken over")]
    [Trait("Tier", "long")]
    public async Task A_process_whose_database_is_away_should_not_answer()
    {
        await using var proxy = new TcpProxy(server.Port);
        using var store = PostgresStore.Open(Settings("former", proxy.Port));
        Assert.True(store.Hold.IsConfirmed);

        proxy.IsBlackhole = true;
        EndSessions();
        await UntilAsync(() => !store.Hold.IsConfirmed);
        proxy.IsBlackhole = false;
        await UntilAsync(() => store.Hold.IsConfirmed);

        Assert.False(store.Hold.Lost.IsCompleted);
    }

    [Fact(DisplayName = "A process should wait before it reads a database only if the previous holder did not release it")]
    public void A_process_should_wait_for_a_database_that_was_not_given_back()
    {
        using (var first = PostgresStore.Open(Settings("first", server.Port)))
            Assert.Null(first.Notice);
        using (var second = PostgresStore.Open(Settings("first", server.Port)))
            Assert.Null(second.Notice);

        server.Execute(_database, "UPDATE akka_consensus_voter SET holder = 'a process that was killed'");
        using (var third = PostgresStore.Open(Settings("first", server.Port)))
            Assert.Contains("did not release", third.Notice, StringComparison.Ordinal);

        server.Execute(_database, "ALTER TABLE akka_consensus_voter DROP COLUMN holder");
        using (var fourth = PostgresStore.Open(Settings("first", server.Port)))
            Assert.Contains("did not release", fourth.Notice, StringComparison.Ordinal);
        Assert.True(JournalHold.TakeOverWait > JournalHold.Validity);
    }

    [Fact(DisplayName = "A process should stop as soon as another one is recorded as the holder of its database")]
    public async Task A_process_should_stop_when_another_one_is_the_holder()
    {
        using var store = PostgresStore.Open(Settings("first", server.Port));

        server.Execute(_database, "UPDATE akka_consensus_voter SET holder = 'another'");

        Assert.Contains("in use by another process", (await store.Hold.Lost.WaitAsync(Patience)).Message, StringComparison.Ordinal);
        Assert.False(store.Hold.IsConfirmed);
    }

    [Fact(DisplayName = "A process that was replaced should write neither a row nor a snapshot, whether or not it has noticed")]
    public async Task A_process_that_was_replaced_should_write_nothing()
    {
        // Starts only the plugins, because a voter would stop its roles as soon as it notices.
        var system = ActorSystem.Create("consensus", ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, coordinated-shutdown.run-by-clr-shutdown-hook = off }
            akka.consensus { node-id = node-1, data-dir = {{Quoted(Folder)}} }
            akka.consensus.journal { store = postgresql, connection-string = "{{server.ConnectionTo(_database)}}" }
            """).WithFallback(Consensus.DefaultConfig()));
        try
        {
            JournalExtension.Get(system);
            Assert.Equal((true, true), await TryWriteAsync(system, 1));

            server.Execute(_database, "UPDATE akka_consensus_voter SET holder = 'another'");

            Assert.Equal((false, false), await TryWriteAsync(system, 2));
            await Persistence.Persistence.Instance.Apply(system).JournalFor("akka.consensus.journal")
                .Ask<DeleteMessagesSuccess>(role => new DeleteMessagesTo("role", 1, role), Patience, CancellationToken.None);
            Assert.Equal(1L, server.Execute(_database, "SELECT count(*) FROM journal"));
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_batch_that_a_power_cut_has_left_open_should_not_keep_its_locks()
    {
        PostgresStore.Open(Settings("first", server.Port)).Dispose();
        await using var proxy = new TcpProxy(server.Port);
        await using var dead = PostgresDatabase.Parse($"{server.ConnectionTo(_database, proxy.Port)};Pooling=false").OpenJournal();
        await using var batch = dead.CreateCommand();
        batch.CommandText = "BEGIN; SELECT * FROM akka_consensus_voter";
        await batch.ExecuteNonQueryAsync();

        proxy.IsBlackhole = true;

        await UntilAsync(() => server.Execute(_database, "SELECT count(*) FROM pg_locks WHERE relation = 'akka_consensus_voter'::regclass "
            + "AND database = (SELECT oid FROM pg_database WHERE datname = current_database())") is 0L);
        PostgresStore.Open(Settings("first", server.Port)).Dispose();
    }

    private SoleVoter Voter(string name, int port) => new(Path.Combine(Folder, name),
        $"journal.store = postgresql, journal.connection-string = \"{server.ConnectionTo(_database, port)}\", client.session-ttl = 4s");

    private JournalSettings Settings(string name, int port) =>
        new(JournalSettings.PostgreSql, server.ConnectionTo(_database, port), Path.Combine(Folder, name), "default/node-1");

    /// <summary>Ends the database sessions, as the server does 30 seconds after it last heard from a machine.</summary>
    private void EndSessions() => server.Execute(_database,
        "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()");

    private static async Task<(bool Row, bool Snapshot)> TryWriteAsync(ActorSystem system, long number)
    {
        var (plugins, content) = (Persistence.Persistence.Instance.Apply(system), new StoredRow([1]));
        var written = await plugins.JournalFor("akka.consensus.journal").Ask<object>(
            role => new WriteMessages([new AtomicWrite(new Persistent(content, number, "role"))], role, 1), Patience,
            CancellationToken.None);
        var saved = await plugins.SnapshotStoreFor("akka.consensus.snapshot-store").Ask<object>(
            new SaveSnapshot(new SnapshotMetadata("role", 0, DateTime.MinValue), content), Patience);
        return (written is WriteMessagesSuccessful, saved is SaveSnapshotSuccess);
    }
}
