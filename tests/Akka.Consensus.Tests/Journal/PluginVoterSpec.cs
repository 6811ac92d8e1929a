using Akka.Configuration;
using Akka.Consensus.Administration;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A voter whose journal and snapshots are in the application's Akka.Persistence.Sql plugins, on any database.</summary>
public abstract class PluginVoterSpec : IDisposable
{
    protected const string Acceptor = "'akka-consensus/default/node-1/default-acceptor'";
    protected const string Trimming = "snapshot-interval = 3, log-tail = 0, trim-interval = 3";

    private readonly string _root = Directory.CreateTempSubdirectory("akka-consensus-").FullName;

    protected string Folder => Path.Combine(_root, "voter");

    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    protected virtual Config Further => Config.Empty;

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
    public async Task A_voter_should_vote_again_after_a_failed_write()
    {
        await using (var voter = Voter())
        {
            await voter.LockOnceAsync();
            RefuseInserts("journal");
            var waiting = voter.LockOnceAsync();
            Assert.Contains("could not write to its journal", await voter.Restarts.ExpectAsync(), StringComparison.Ordinal);
            AllowInserts("journal");
            await waiting;
            Assert.False(voter.Consensus.Failed.IsCompleted);
        }

        await using var next = Voter();
        await next.LockOnceAsync();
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
            table.Write(table.Read("default-acceptor", from: 1, to: 1, max: 1));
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
        var cluster = TestCluster.With($"journal.store = plugin, {Trimming}", further: Plugins(Provider, Connection));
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
          journal.sql { provider-name = "{{provider}}", connection-string = "{{connection}}", circuit-breaker.reset-timeout = 100ms }
          snapshot-store.plugin = "akka.persistence.snapshot-store.sql"
          snapshot-store.sql { provider-name = "{{provider}}", connection-string = "{{connection}}" }
        }
        """).WithFallback(SqlPersistence.DefaultConfiguration);

    internal static string Refusal(Func<SoleVoter> start) => Assert.ThrowsAny<JournalException>(start).Message;

    internal SoleVoter Voter(string settings = "", string? folder = null, string id = "node-1") =>
        new(folder ?? Folder, $"journal.store = plugin, {settings}", id, Further.WithFallback(Plugins(Provider, Connection)));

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
