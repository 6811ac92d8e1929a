using System.Data.Common;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Event;
using Akka.Persistence;
using Xunit;
using static Akka.Consensus.Tests.Postgres.PostgresWithStandby;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A voter whose PostgreSQL database has a synchronous standby.</summary>
public sealed class PostgresStandbySpec : TestBed, IDisposable
{
    private const string Role = "role";

    private readonly PostgresWithStandby _servers = new();

    public override Task InitializeAsync()
    {
        // With this default, the server would not even warn of a cancelled commit.
        _servers.Execute(Database, $"ALTER DATABASE {Database} SET client_min_messages = error");
        _servers.MakeSynchronous();
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "Rows and snapshots whose commits were cancelled should count only when the standby has them")]
    [Trait("Tier", "gate")]
    public async Task What_was_cancelled_should_count_only_when_the_standby_has_it()
    {
        var store = OpenPlugins();
        await store.Snapshots.Thread.RunAsync(() => store.Snapshots.Load(Role, NoLogger.Instance));
        Dictionary<string, Func<Task>> writes = new()
        {
            ["one row"] = () => WriteAsync(store, 1),
            ["a batch"] = () => WriteAsync(store, 2, 3),
            ["a snapshot"] = () => SaveAsync(store),
        };
        Dictionary<string, Func<Task>> reads = new()
        {
            ["the highest number"] = async () => Assert.Equal(3, await store.Journal.Thread.RunAsync(() => store.Journal.Highest(Role))),
            ["a replay"] = async () => Assert.Equal(3, await store.Journal.Thread.RunAsync(() => store.Journal.Read(Role, 1, 9, 9).Count)),
            ["a load"] = async () =>
                Assert.NotNull(await store.Snapshots.Thread.RunAsync(() => store.Snapshots.Load(Role, NoLogger.Instance))),
        };

        _servers.CutOffStandby();
        var counted = new List<string>();
        foreach (var (name, operation) in writes.Concat(reads))
        {
            if (await CancelCommitsOfAsync(operation()) is not DbException)
                counted.Add(name);
        }

        Assert.True(counted.Count == 0, $"These have not failed without the standby: {string.Join(", ", counted)}.");
        _servers.ReattachStandby();
        foreach (var read in reads.Values)
            await read();
        await WriteAsync(store, 4);
        await SaveAsync(store);
    }

    [Fact(DisplayName = "A row should not count if the driver's timeout has cancelled the wait for the standby")]
    [Trait("Tier", "long")]
    public async Task A_row_whose_commit_has_timed_out_should_not_count()
    {
        var store = OpenPlugins("Command Timeout=5");
        _servers.CutOffStandby();

        await Assert.ThrowsAnyAsync<DbException>(() => WriteAsync(store, 1));

        await UntilAsync(() => _servers.Execute(Database, "SELECT count(*) FROM journal") is 1L);
    }

    [Fact(DisplayName = "A process should not start from a database whose standby is away, and should name the standby as the cause")]
    [Trait("Tier", "long")]
    public async Task A_process_should_not_start_without_the_standby()
    {
        _servers.CutOffStandby();

        var failure = await CancelCommitsOfAsync(Task.Run(() => OpenStore().Dispose()));

        Assert.Contains("synchronous standby", Assert.IsType<JournalException>(failure).Message, StringComparison.Ordinal);
        _servers.ReattachStandby();
        OpenStore().Dispose();
    }

    [Theory(DisplayName = "A former primary should not renew a hold, whether it still tries to commit or has become a standby")]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "long")]
    public async Task A_former_primary_should_not_renew_a_hold(bool isDemoted)
    {
        using var former = OpenStore("former");
        _servers.CutOffStandby();
        _servers.Promote();
        if (isDemoted)
            _servers.DemoteFormerPrimary();

        using var next = OpenStore("next");

        Assert.False(former.Hold.IsConfirmed);
    }

    [Fact(DisplayName = "A voter should decide nothing while its standby is away, and should continue when the standby returns")]
    [Trait("Tier", "long")]
    public async Task A_voter_should_decide_only_with_its_standby()
    {
        await using var voter = new SoleVoter(Folder, $"client.request-timeout = 5m, journal {{ {JournalSection()} }}",
            further: ConfigurationFactory.ParseString(Silent));
        voter.Restarts.AreExpected = true;
        await voter.LockOnceAsync();
        var hold = JournalExtension.Get(voter.System).Store.Hold;
        _servers.CutOffStandby();

        // The hold lapses only after some seconds. Until then, the roles write, fail, restart and replay.
        var decided = ConsensusRegister.Get(voter.System).DecideAsync("site", "Bergen");
        await CancelCommitsOfAsync(UntilAsync(() => decided.IsCompleted || !hold.IsConfirmed));

        Assert.False(decided.IsCompleted);
        _servers.ReattachStandby();
        Assert.Equal("Bergen", await decided.WaitAsync(Patience));
        await voter.LockOnceAsync();
    }

    public void Dispose() => _servers.Dispose();

    private static Task<Done> WriteAsync(JournalExtension store, params long[] numbers) => store.Journal.Thread.RunAsync(() =>
    {
        store.Journal.Write([.. numbers.Select(number => new Persistent(new StoredRow([1]), number, Role))]);
        return Done.Instance;
    });

    private static Task<Done> SaveAsync(JournalExtension store) => store.Snapshots.Thread.RunAsync(() =>
    {
        store.Snapshots.Save(Role, Snapshot.Of(LogIndex.Zero, default, []), NoLogger.Instance);
        return Done.Instance;
    });

    /// <summary>Cancels each wait for the standby until an operation has ended.</summary>
    /// <returns>The operation's failure; null if it has succeeded.</returns>
    private async Task<Exception?> CancelCommitsOfAsync(Task operation)
    {
        await UntilAsync(() =>
        {
            _servers.CancelWaitingCommits();
            return operation.IsCompleted;
        });
        return await Record.ExceptionAsync(() => operation);
    }

    private string JournalSection(string options = "") =>
        $"store = postgresql, connection-string = \"{_servers.ConnectionTo(Database)};{options}\"";

    private PostgresStore OpenStore(string folder = "first") => PostgresStore.Open(
        new JournalSettings(JournalSettings.PostgreSql, _servers.ConnectionTo(Database), Path.Combine(Folder, folder), "default/a"));

    /// <summary>Opens the store without a voter, whose roles would react to the failures.</summary>
    private JournalExtension OpenPlugins(string options = "") => JournalExtension.Get(StartSystem("consensus",
        ConfigurationFactory.ParseString(Silent + $$"""
            akka.coordinated-shutdown.run-by-clr-shutdown-hook = off
            akka.consensus { node-id = node-1, data-dir = {{Quoted(Folder)}}, journal { {{JournalSection(options)}} } }
            """).WithFallback(Consensus.DefaultConfig())));
}
