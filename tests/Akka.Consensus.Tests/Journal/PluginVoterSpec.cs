using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter whose journal and snapshots are in the application's Akka.Persistence.Sql plugins, on any database.</summary>
public abstract class PluginVoterSpec : IDisposable
{
    protected const string Acceptor = "'akka-consensus/default/node-1/default-acceptor'";
    protected const string Trimming = "snapshot-interval = 3, log-tail = 0, trim-interval = 3";
    protected const string IsPiece = "persistence_id LIKE '%/pieces'";

    private readonly string _root = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    protected string Folder => Path.Combine(_root, "voter");

    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    protected virtual Config Further => Config.Empty;

    protected virtual Config Application => Plugins(Provider, Connection);

    [Fact]
    public async Task A_voter_should_keep_its_state_over_three_restarts_with_trimming_and_snapshots()
    {
        var token = 0L;
        var config = Config.Empty;
        for (var life = 0; life < 4; life++)
        {
            await using var voter = Voter(Trimming);
            var rows = Number($"SELECT coalesce(max(sequence_number), 0) FROM journal WHERE persistence_id = {Acceptor}");
            await LockUntilAsync(voter,
                () => Number($"SELECT min(sequence_number) FROM journal WHERE persistence_id = {Acceptor}") > rows + 1);
            await using var held = await ReplicatedLocks.Get(voter.System).Get("b").AcquireAsync(Patience);
            Assert.True(held.Token.Value > token);
            (token, config) = (held.Token.Value, voter.System.Settings.Config);
        }

        await using (var offline = new OfflineNode(config))
            Assert.NotNull((await offline.ReadAsync()).Snapshot);
        Assert.InRange(Number("SELECT count(*) FROM snapshot"), 1, 2);
        Assert.Equal([HighWaterMark.FileName, "journal.owner", "lock"], Directory.EnumerateFiles(Folder).Select(Path.GetFileName).Order());
    }

    [Fact]
    public async Task A_failed_write_should_wait_and_restart_no_role()
    {
        await using (var voter = Voter())
        {
            await voter.LockOnceAsync();
            RefuseInserts("journal");
            var waiting = voter.LockOnceAsync();
            await UntilAsync(() => voter.Consensus.JournalProblem is not null);
            AllowInserts("journal");
            await waiting;
            Assert.False(voter.Consensus.Failed.IsCompleted);
        }

        await using var next = Voter();
        await next.LockOnceAsync();
    }

    [Fact]
    public async Task A_voter_should_stop_if_the_database_returns_without_its_last_rows()
    {
        await using var voter = Voter();
        await voter.LockOnceAsync();
        RefuseInserts("journal");
        _ = voter.LockOnceAsync();
        await UntilAsync(() => voter.Consensus.JournalProblem is not null);

        Execute($"DELETE FROM journal WHERE persistence_id = {Acceptor} AND sequence_number > 2");

        Assert.Contains("lacks the last rows", await voter.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_voter_should_stop_if_the_database_loses_rows_that_it_has_only_recovered()
    {
        await using (var former = Voter())
            await WriteRowAsync(JournalExtension.Get(former.System).Journal);
        var faults = new StatementFaults();
        await using var voter = Voter(faults: faults);
        await voter.LockOnceAsync();
        var journal = JournalExtension.Get(voter.System).Journal;
        Assert.Equal(1, await journal.Thread.RunAsync(() => journal.Highest("role")));
        Execute("DELETE FROM journal WHERE persistence_id LIKE '%/role'");

        var failed = faults.FailAsync<Core.Seats.InsertRows>(_ => true);
        _ = voter.LockOnceAsync();

        await failed;
        Assert.Contains("lacks the last rows", await voter.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_failed_save_should_leave_the_previous_snapshot()
    {
        await using (var voter = Voter(Trimming))
        {
            await LockUntilAsync(voter, () => Number($"SELECT min(sequence_number) FROM journal WHERE persistence_id = {Acceptor}") > 1);
            RefuseInserts("snapshot");
            var table = JournalExtension.Get(voter.System).Snapshots;
            await Assert.ThrowsAsync<IOException>(
                () => table.Thread.RunAsync(() => table.Load("default-learner", Event.NoLogger.Instance)));
            for (var i = 0; i < 3; i++)
                await voter.LockOnceAsync();
        }

        AllowInserts("snapshot");
        Assert.NotEqual(0, Number("SELECT count(*) FROM snapshot"));
        await using var next = Voter();
        await next.LockOnceAsync();
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_rows_of_a_voter_should_be_its_own()
    {
        await using var voter = Voter();
        await voter.LockOnceAsync();

        Assert.Contains("in use by another process", Refusal(() => Voter()), StringComparison.Ordinal);
        Assert.Contains("another data directory", Refusal(() => Voter(folder: Folder + "-new")), StringComparison.Ordinal);
        await using var other = Voter(folder: Folder + "-2", id: "node-2");
        await other.LockOnceAsync();

        var table = JournalExtension.Get(voter.System).Journal;
        await Assert.ThrowsAsync<IOException>(() => table.Thread.RunAsync(() =>
        {
            table.Write([new Persistent(new StoredRow([1]), 1, "default-acceptor")]);
            return Done.Instance;
        }));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_replay_should_find_the_rows_after_many_deleted_ones()
    {
        await using var voter = Voter();
        await voter.LockOnceAsync();
        var table = JournalExtension.Get(voter.System).Journal;

        var read = await table.Thread.RunAsync(() =>
        {
            table.Write([.. Enumerable.Range(1, 700).Select(number => new Persistent(new StoredRow([1]), number, "some-role"))]);
            table.Delete("some-role", upTo: 300);
            var numbers = new List<long>();
            while (table.Read("some-role", numbers.LastOrDefault() + 1, table.Highest("some-role"), max: 256) is [_, ..] page)
                numbers.AddRange(page.Select(row => row.SequenceNr));
            return numbers;
        });

        Assert.Equal(Enumerable.Range(301, 400).Select(number => (long)number), read);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task Three_voters_should_share_a_database_and_each_vote_after_a_crash()
    {
        var cluster = TestCluster.With($"journal.store = plugin, {Trimming}", further: Application);
        try
        {
            await cluster.InitializeAsync();
            var locks = cluster.Client();
            for (var crashed = 0; crashed < 3; crashed++)
            {
                for (var i = 0; i < 3; i++)
                    await (await locks.Get("a").AcquireAsync(Patience)).DisposeAsync();
                await cluster.CrashAsync(crashed);
                await cluster.EachVoterVotesAsync();
            }
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_process_without_this_library_should_read_all_events()
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();
        using var reader = ActorSystem.Create("reader", ConfigurationFactory.ParseString($$"""
            akka.persistence.query.journal.sql { provider-name = "{{Provider}}", connection-string = {{Quoted(Connection)}} }
            """).WithFallback(Application));

        var events = await PersistenceQuery.Get(reader).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .CurrentAllEvents(Offset.NoOffset()).RunWith(Sink.Seq<EventEnvelope>(), reader.Materializer()).WaitAsync(Patience);

        Assert.Equal([typeof(byte[])], events.Select(e => e.Event.GetType()).Distinct());
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_large_snapshot_should_be_stored_in_pieces_and_not_count_without_one()
    {
        await using var voter = Voter();
        var (table, log) = (JournalExtension.Get(voter.System).Snapshots, Event.NoLogger.Instance);
        var snapshot = SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 19);
        table.Save("other", SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes: 3), log);

        table.Save("other", snapshot, log);

        // Loading stores the snapshot again, which must keep its pieces.
        for (var i = 0; i < 2; i++)
            Assert.True(table.Load("other", log) is { IsWhole: true } loaded && loaded.Checksum == snapshot.Checksum);
        Assert.Equal(10, Number($"SELECT count(*) FROM snapshot WHERE {IsPiece}"));
        Execute($"DELETE FROM snapshot WHERE {IsPiece} AND length(snapshot) < 2000000");
        Assert.False(table.Load("other", log) is { IsWhole: true });
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task Large_rows_and_batches_should_be_stored_and_their_pieces_deleted_with_them()
    {
        await using var voter = Voter();
        var table = JournalExtension.Get(voter.System).Journal;
        int[] sizes = [3, 19, .. Enumerable.Repeat(1, 18)];
        var rows = Array.ConvertAll(sizes, mebibytes => SnapshotPiecesSpec.Of(Versions.Fourth, mebibytes).State.ToArray());

        table.Write([.. rows.Select((row, i) => new Persistent(new StoredRow(row), i + 1, "some-role"))]);
        table.Delete("some-role", upTo: 1);

        Assert.Equal(rows[1..], table.Read("some-role", from: 1, to: 20, max: 20).Select(row => ((StoredRow)row.Payload).Bytes),
            (written, read) => written.AsSpan().SequenceEqual(read));
        Assert.Equal(10, Number($"SELECT count(*) FROM journal WHERE {IsPiece} AND NOT deleted"));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_removed_node_should_start_again_under_a_new_id()
    {
        for (var i = 0; i < 2; i++)
        {
            var id = NodeIdentity.Resolve("pod", Folder);
            var voter = Voter(id: id.Value);
            await using (voter)
                await voter.LockOnceAsync();
            await JournalExtension.Get(voter.System).Closed;
            NodeIdentity.MarkRemoved(Folder, id);
        }

        Assert.Equal(2, Number("SELECT count(*) FROM journal WHERE persistence_id LIKE '%/owner'"));
    }

    public void Dispose()
    {
        Close();
        Directory.Delete(_root, recursive: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>The configuration of an application whose default plugins use a database.</summary>
    internal static Config Plugins(string provider, string connection) => ConfigurationFactory.ParseString($$"""
        akka.persistence {
          journal.plugin = "akka.persistence.journal.sql"
          journal.sql { provider-name = "{{provider}}", connection-string = {{Quoted(connection)}}, circuit-breaker.reset-timeout = 1h }
          snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
          snapshot-store.sql { provider-name = "{{provider}}", connection-string = {{Quoted(connection)}} }
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    internal static string Refusal(Func<SoleVoter> start) => Assert.ThrowsAny<JournalException>(start).Message;

    /// <summary>Writes the first row of a persistence id that no role uses.</summary>
    internal static Task<Done> WriteRowAsync(IJournalTable journal) => journal.Thread.RunAsync(() =>
    {
        journal.Write([new Persistent(new StoredRow([1]), 1, "role")]);
        return Done.Instance;
    });

    internal SoleVoter Voter(string settings = "", string? folder = null, string id = "node-1", StatementFaults? faults = null) =>
        new(folder ?? Folder, $"journal.store = plugin, {settings}", id, Further.WithFallback(Application), faults?.Setup);

    /// <summary>Runs a statement, and returns its first value.</summary>
    protected abstract object? Execute(string sql);

    protected abstract void RefuseInserts(string table);

    protected abstract void AllowInserts(string table);

    /// <summary>Closes the connections that the plugins have left in their pool.</summary>
    protected abstract void Close();

    private static Task LockUntilAsync(SoleVoter voter, Func<bool> isDone) => UntilAsync(async () =>
    {
        await voter.LockOnceAsync();
        return isDone();
    });

    private long Number(string sql) => (long)Execute(sql)!;
}
