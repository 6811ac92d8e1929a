using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Participants' rows that are written into the table of Akka.Persistence.Sql without the plugin.</summary>
[Trait("Tier", "gate")]
public sealed class DirectRowsSpec(PostgresServer server) : TestBed, IClassFixture<PostgresServer>
{
    // Each row then shows how it was written.
    private const string Trace = """
        ALTER TABLE journal ADD COLUMN IF NOT EXISTS is_direct boolean DEFAULT (current_query() LIKE '%unnest%'),
          ADD COLUMN IF NOT EXISTS transaction bigint DEFAULT txid_current(), ADD COLUMN IF NOT EXISTS pid int DEFAULT pg_backend_pid()
        """;

    private readonly string _database = server.CreateDatabase();
    private ActorSystem _system = null!;

    [Fact]
    public void The_private_field_should_be_recognized() => Assert.True(AkkaJournal.IsKnown);

    [Fact]
    public async Task Rows_should_equal_those_of_the_plugin_and_appear_in_its_queries()
    {
        await StartAsync();
        object[] events = [new ParticipantStarted(), "text", new byte[] { 0, 255 }, new Tagged("both", ["a", "b'"]), new PayIn("ada", 3)];
        var began = DateTime.UtcNow.Ticks;

        await StoreAsync(Writer("direct"), events);
        await StoreAsync(Writer("plugin", isDirect: false), events);

        Assert.Equal((5, 0), (Count("persistence_id = 'direct' AND is_direct"), Count("persistence_id = 'plugin' AND is_direct")));
        Assert.Equal(RowsOf("plugin"), RowsOf("direct"));
        Assert.Equal(10, Count($"created BETWEEN {began} AND {DateTime.UtcNow.Ticks}"));
        Assert.Equal(await EventsAsync(Writer("plugin", isDirect: false)), await EventsAsync(Writer("direct", isDirect: false)));
        Assert.Equal(["direct 5", "plugin 5"], await QueryAsync(journal => journal.EventsByTag("paid", Offset.NoOffset()), 2));
        Assert.Equal(["direct 1", "direct 2", "direct 3", "direct 4", "direct 5"],
            await QueryAsync(journal => journal.AllEvents(Offset.NoOffset()).Where(each => each.PersistenceId == "direct"), 5));
        Assert.Equal(1L, Execute("SELECT count(DISTINCT writer_uuid) FROM journal WHERE persistence_id = 'direct'"));

        await StoreAsync(Writer("direct"), "of its next incarnation");
        Assert.Equal(2L, Execute("SELECT count(DISTINCT writer_uuid) FROM journal WHERE persistence_id = 'direct' AND is_direct"));

        object? RowsOf(string id) => Execute($"""
            SELECT string_agg(concat(to_jsonb(j) - ARRAY['ordering', 'created', 'persistence_id', 'writer_uuid', 'is_direct', 'transaction',
                'pid'], ARRAY(SELECT (tag, sequence_nr, t.persistence_id = j.persistence_id) FROM tags t
                WHERE ordering_id = ordering ORDER BY tag)), E'\n' ORDER BY ordering)
            FROM journal j WHERE persistence_id = '{id}'
            """);
    }

    [Fact]
    public async Task Waiting_writes_should_share_statements_of_a_limited_size()
    {
        await StartAsync();
        var small = await GatherAsync("small", 5, "text");
        var many = await GatherAsync("many", 3, [.. Enumerable.Repeat("text", 600)]);
        var large = await GatherAsync("large", 3, new byte[600_000]);
        await StoreAsync(Writer("huge"), new byte[1_100_000]);

        Assert.Equal([1, 2, 2], [small, many, large]);
        Assert.Equal(1, Count("persistence_id = 'huge' AND NOT is_direct"));

        async Task<long> GatherAsync(string name, int count, params object[] events)
        {
            await Task.WhenAll(await QueueAsync([.. Enumerable.Range(0, count).Select(i => Writer($"{name}{i}"))], events));
            return (long)Execute($"SELECT count(DISTINCT transaction) FROM journal WHERE persistence_id LIKE '{name}%' AND is_direct")!;
        }
    }

    [Fact]
    public async Task A_former_instance_should_fail_alone_and_store_nothing()
    {
        await StartAsync();
        var former = Writer("twice");
        await EventsAsync(former);
        await StoreAsync(Writer("twice"), "successor");

        var writes = await QueueAsync([Writer("other1"), former, Writer("other2"), Writer("other3")], new Tagged("first", ["a"]), "second");

        await Task.WhenAll(writes[0], writes[2], writes[3], former.WatchAsync().WaitAsync(Patience));
        Assert.Equal((1, 6), (Count("persistence_id = 'twice'"), Count("persistence_id LIKE 'other%' AND is_direct")));

        // The failed statements have left gaps in the column "ordering".
        Assert.Equal(["other1 1", "other2 1", "other3 1"], await QueryAsync(journal => journal.EventsByTag("a", Offset.NoOffset()), 3));
    }

    [Fact]
    public async Task A_commit_whose_answer_is_lost_should_be_recovered_once()
    {
        var cuts = 0;
        await using var proxy = new TcpProxy(server.Port) { IsCut = (_, isAnswer) => isAnswer && Interlocked.Exchange(ref cuts, 0) == 1 };
        await StartAsync(server.ConnectionTo(_database, proxy.Port));
        var writer = Writer("unsure");
        await EventsAsync(writer);

        Volatile.Write(ref cuts, 1);
        writer.Tell(new object[] { "once" });
        await UntilAsync(() => Count("persistence_id = 'unsure' AND is_direct") == 1);
        Execute("SELECT pg_terminate_backend(pid) FROM journal WHERE persistence_id = 'unsure'");

        await writer.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["once"], await EventsAsync(Writer("unsure")));
    }

    [Fact]
    public async Task A_broken_connection_should_fail_no_write_and_be_replaced()
    {
        await StartAsync();
        Execute("SELECT pg_terminate_backend(max(pid), 60000) FROM journal WHERE is_direct");

        await StoreAsync(Writer("next"), "text");

        Assert.Equal(1, Count("persistence_id = 'next' AND NOT is_direct"));
        await UntilDirectAsync();
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_connection_that_does_not_respond_should_be_abandoned()
    {
        await using var proxy = new TcpProxy(server.Port);
        await StartAsync(server.ConnectionTo(_database, proxy.Port) + ";Pooling=false");
        proxy.FreezeOpen();

        await UntilDirectAsync();
    }

    [Fact]
    public async Task A_replay_should_wait_for_the_write_of_the_previous_incarnation()
    {
        await StartAsync();
        var writer = Writer("restarts");
        await EventsAsync(writer);
        Task<object[]> recovered;
        using (await BlockAsync(writer))
        {
            writer.Tell(new Fail());
            recovered = EventsAsync(writer);

            // A replay that did not wait would end before this later one, which also has to start its actor.
            await EventsAsync(Writer("other", isDirect: false));
        }

        Assert.Equal(["blocked"], await recovered);
    }

    [Fact]
    public async Task Writes_should_keep_their_order_across_both_paths()
    {
        await StartAsync();
        var writer = Writer("both");

        await Task.WhenAll(Enumerable.Range(0, 4).Select(async caller =>
        {
            for (var i = 0; i < 100; i++)
            {
                var isForPlugin = caller == 0 && i % 3 == 0;
                Assert.Equal("stored", await writer.Ask<string>(isForPlugin ? "defer" : new object[] { $"{i}", $"{caller}" }, Patience));
            }
        }));

        await StoreAsync(writer, "last");
        Assert.NotEqual(0, Count("persistence_id = 'both' AND is_direct"));
        Assert.Equal(await EventsAsync(writer), await EventsAsync(Writer("both", isDirect: false)));
    }

    [Fact]
    public async Task A_write_behind_a_lone_deferred_handler_should_be_stored()
    {
        await StartAsync();
        var writer = Writer("deferring");
        await EventsAsync(writer);

        Assert.Equal("stored", await writer.Ask<string>("write behind a deferred handler", Patience));
    }

    [Fact]
    public async Task Lone_deferred_handlers_should_not_open_the_circuit_breaker_of_the_plugin()
    {
        await StartAsync();
        var writer = Writer("deferring");
        await EventsAsync(writer);

        // The plugin fails a write without events, and ten failures in a row open its circuit breaker.
        for (var i = 0; i < 20; i++)
            Assert.Equal("stored", await writer.Ask<string>("write behind a deferred handler", Patience));

        Assert.Equal(40, (await EventsAsync(Writer("deferring", isDirect: false))).Length);
    }

    [Fact]
    public async Task A_cancelled_commit_should_not_be_confirmed()
    {
        using var pair = new PostgresWithStandby();
        pair.MakeSynchronous();
        await StartAsync(pair.ConnectionTo(PostgresWithStandby.Database) + ";Options=-c client_min_messages=error",
            execute: sql => pair.Execute(PostgresWithStandby.Database, sql));
        var writer = Writer("cancelled");
        await EventsAsync(writer);
        pair.CutOffStandby();

        var write = StoreAsync(writer, "text");
        await UntilAsync(() => pair.CancelWaitingCommits() > 0);

        Assert.NotSame(write, await Task.WhenAny(write, writer.WatchAsync()));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task Statements_should_be_prepared_only_without_a_pooler()
    {
        var (port, settings) = (FreePorts.Take(1), Path.Combine(Folder, "pgbouncer.ini"));
        await File.WriteAllLinesAsync(settings,
        [
            "[databases]", $"* = host=127.0.0.1 port={server.Port} user=postgres", "[pgbouncer]", "listen_addr = 127.0.0.1",
            $"listen_port = {port}", "unix_socket_dir =", "auth_type = any", "pool_mode = transaction",
        ]);

        // Like PostgreSQL, it refuses to run as root.
        using var pooler = Process.Start("unshare", ["--map-user=65534", "--map-group=65534", "pgbouncer", "--quiet", settings]);
        try
        {
            await UntilAsync(() => System.Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
                .Any(listener => listener.Port == port));
            await StartAsync(server.ConnectionTo(_database, port));
            Execute("CREATE FUNCTION prepared() RETURNS bigint LANGUAGE sql AS 'SELECT count(*) FROM pg_prepared_statements'");
            Execute("ALTER TABLE journal ADD COLUMN prepared bigint DEFAULT prepared()");
            await StoreAsync(Writer("pooled"), "text");
            await StartAsync();
            await StoreAsync(Writer("alone"), "text");
        }
        finally
        {
            pooler.Kill();
        }

        Assert.Equal(1, Count("persistence_id = 'pooled' AND is_direct AND prepared = 0"));
        Assert.Equal(1, Count("persistence_id = 'alone' AND is_direct AND prepared = 1"));
    }

    [Theory]
    [InlineData("akka.persistence.journal.sql.default { schema-name = public, journal.table-name = Events }", true)]
    [InlineData("akka.persistence.journal.sql.replay-filter.mode = warn", false)]
    [InlineData("akka.persistence.journal.sql.tag-write-mode = Csv", false)]
    [InlineData("akka.persistence.journal.sql.table-mapping = postgresql", false)]
    [InlineData("akka.persistence.journal.sql.default.journal.use-writer-uuid-column = false", false)]
    [InlineData("akka.consensus.akka-workarounds = off", false)]
    public async Task Only_known_settings_should_be_written_directly(string hocon, bool isDirect)
    {
        _system = StartSystem("rows", ConfigurationFactory.ParseString(hocon).WithFallback(ConfigOf(server.ConnectionTo(_database))));

        var journal = await Writer("any").Ask<IActorRef>(new RowWriter.GetJournal(), Patience);

        Assert.Equal(isDirect, journal is InlineRef);
    }

    [Fact]
    public async Task A_participant_should_write_directly_with_default_settings_and_after_a_restart()
    {
        var connection = server.ConnectionTo(_database);
        var node = new TransactionNode
        {
            Hocon = $$"""akka.persistence.journal.sql { provider-name = PostgreSQL, connection-string = "{{connection}}" }""",
        };
        try
        {
            await node.InitializeAsync();
            Execute(Trace);
            _system = node.System;
            await UntilDirectAsync();
            var bank = _system.ActorOf(Props.Create<Bank>("direct"), "direct");

            Assert.IsType<Committed>(await node.Begin(new() { Id = "order" }, (bank, new Move("ada", 40))).ExecuteAsync(Patience));
            await UntilAsync(async () => await bank.Ask<long>(new GetBalance("ada"), Patience) == 40);
            bank.Tell(new Fail());
            Assert.Equal("paid in", await bank.Ask<string>(new PayIn("ada", 2), Patience));

            Assert.Equal(42, await bank.Ask<long>(new GetBalance("ada"), Patience));
            Assert.Equal(true, Execute("SELECT bool_and(is_direct) FROM journal WHERE persistence_id = 'bank-direct'"));
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Fact]
    public async Task The_connection_should_close_with_the_system()
    {
        await StartAsync();

        await _system.Terminate();

        await UntilAsync(() => Count("is_direct AND pid IN (SELECT pid FROM pg_stat_activity)") == 0);
    }

    private static Config ConfigOf(string connection) => ConfigurationFactory.ParseString(Silent + $$"""
        akka.actor {
          serializers.consensus = "{{typeof(ConsensusSerializer).AssemblyQualifiedName}}"
          serialization-bindings { "{{typeof(ParticipantStarted).AssemblyQualifiedName}}" = consensus }
        }
        akka.persistence {
          snapshot-store.plugin = akka.persistence.no-snapshot-store
          journal.plugin = akka.persistence.journal.sql
          journal.sql {
            provider-name = PostgreSQL, connection-string = "{{connection}}", replay-filter.mode = off
            event-adapters.pay = "{{typeof(RowWriter.Adapter).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{typeof(PayIn).AssemblyQualifiedName}}" = pay }
          }
          query.journal.sql {
            provider-name = PostgreSQL, connection-string = "{{connection}}", refresh-interval = 50ms
            journal-sequence-retrieval.query-delay = 50ms
          }
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    private static async Task StoreAsync(IActorRef writer, params object[] events) =>
        Assert.Equal("stored", await writer.Ask<string>(events, Patience));

    private static Task<object[]> EventsAsync(IActorRef writer) => writer.Ask<object[]>("events", Patience);

    private IActorRef Writer(string id, bool isDirect = true) => _system.ActorOf(Props.Create<RowWriter>(id, isDirect));

    private object? Execute(string sql) => server.Execute(_database, sql);

    private long Count(string condition) => (long)Execute($"SELECT count(*) FROM journal WHERE {condition}")!;

    private async Task StartAsync(string? connection = null, Func<string, object?>? execute = null)
    {
        _system = StartSystem("rows", ConfigOf(connection ?? server.ConnectionTo(_database)));
        await EventsAsync(Writer("creates the tables", isDirect: false));
        (execute ?? Execute)(Trace);
        await UntilDirectAsync(execute);
    }

    /// <summary>The plugin writes until the connection is open.</summary>
    private Task UntilDirectAsync(Func<string, object?>? execute = null)
    {
        var writer = Writer($"{Guid.NewGuid()}");
        return UntilAsync(async () =>
        {
            await StoreAsync(writer, "probe");
            return (execute ?? Execute)("SELECT is_direct FROM journal ORDER BY ordering DESC LIMIT 1") is true;
        });
    }

    /// <summary>Has an actor write, and keeps its statement waiting until the result is disposed. Reads still work.</summary>
    private async Task<IDisposable> BlockAsync(IActorRef writer)
    {
        var connection = new NpgsqlConnection(server.ConnectionTo(_database) + ";Pooling=false");
        await connection.OpenAsync();
        await using var block = new NpgsqlCommand("BEGIN; LOCK journal IN EXCLUSIVE MODE", connection);
        await block.ExecuteNonQueryAsync();
        writer.Tell(new object[] { "blocked" });
        await UntilAsync(() => Execute("SELECT count(*) FROM pg_locks WHERE NOT granted") is > 0L);
        return connection;
    }

    /// <summary>Starts a write of each actor, all of which wait for the same flush.</summary>
    private async Task<List<Task>> QueueAsync(IActorRef[] writers, params object[] events)
    {
        await Task.WhenAll(writers.Select(EventsAsync));
        using var block = await BlockAsync(Writer($"{Guid.NewGuid()}"));
        List<Task> writes = [];
        foreach (var writer in writers)
        {
            writes.Add(StoreAsync(writer, events));
            await EventsAsync(writer);
        }

        return writes;
    }

    private async Task<IEnumerable<string>> QueryAsync(Func<SqlReadJournal, Source<EventEnvelope, NotUsed>> query, int count) =>
        await query(PersistenceQuery.Get(_system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)).Take(count)
            .Select(each => $"{each.PersistenceId} {each.SequenceNr}").RunWith(Sink.Seq<string>(), _system.Materializer())
            .WaitAsync(Patience);
}
