using System.IO.Compression;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.MultiNode.Tests.Docs;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using Xunit.Abstractions;
using static Akka.Consensus.MultiNode.Tests.Released.Shop;

namespace Akka.Consensus.MultiNode.Tests.Released;

/// <summary>What a <see cref="Shop"/> of release 3.0 or later has stored opens, in each set-up.</summary>
/// <remarks>
/// At a release with a new format, add its rows, and run this spec with AKKA_CONSENSUS_RELEASE=1. That records the missing files and a
/// backup. An existing file is never written again.
/// </remarks>
[Trait("Tier", "gate")]
public sealed class ReleasedShopSpec(PostgresServer server, ITestOutputHelper output) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "released");

    private readonly Replicas _replicas = new(output);

    [Theory]
    [InlineData(7, ShopSetup.Disk)]
    [InlineData(7, ShopSetup.Seat)]
    [InlineData(7, ShopSetup.Sqlite)]
    [InlineData(7, ShopSetup.PostgreSql)]
    public async Task The_shop_should_continue_after_a_crash_of_a_release(int format, ShopSetup setup)
    {
        var archive = Path.Combine(Folder, $"format-{format}-shop-{setup}.zip".ToLowerInvariant());
        if (format == Versions.Current && Environment.GetEnvironmentVariable("AKKA_CONSENSUS_RELEASE") == "1" && !File.Exists(archive))
            await RecordAsync(setup, archive);
        var database = await LoadAsync(setup, archive);

        // The second start reads what this version has written behind the old rows.
        for (var start = 0; start < 2; start++)
        {
            var shop = await StartAsync(_replicas, setup, database, "SessionTimeToLive=00:10:00");
            if (start == 0)
                await AssertLocksAsync(shop);
            await AssertGroupAsync(shop);
            await AssertAccountsAsync(shop, added: start);
            await shop.App.StopAsync();
        }
    }

    [Theory]
    [InlineData(7)]
    public async Task The_backup_of_a_release_should_be_restored(int format)
    {
        var shop = await StartAsync(_replicas, ShopSetup.Sqlite, _replicas.Sqlite, $"RestoreFrom={Folder}/format-{format}.backup");

        await using var early = await shop.Locks.Get("early").AcquireAsync(Patience);
        Assert.InRange(early.Token.Value, (await shop.Map<long>("tokens").GetAsync("late")).Value + 1, long.MaxValue);
        await AssertGroupAsync(shop);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _replicas.StopAsync();

    /// <summary>It ends the crashed process's sessions afterwards, which hold the shards.</summary>
    private static async Task AssertLocksAsync(Shop shop)
    {
        await using var next = await shop.Locks.Get("next").AcquireAsync(Patience);
        foreach (var name in new[] { "early", "late" })
        {
            var token = (await shop.Map<long>("tokens").GetAsync(name)).Value;
            Assert.Equal(token, Assert.Single(await shop.Locks.ListAsync(name)).Token.Value);
            Assert.InRange(next.Token.Value, token + 1, long.MaxValue);
        }

        foreach (var session in (await shop.Locks.ListSessionsAsync()).Where(s => s.TimeToLive == ShopRecorder.SessionTimeToLive))
            Assert.True(await shop.Locks.EndSessionAsync(session.Session, "the spec"));
    }

    private static async Task AssertGroupAsync(Shop shop)
    {
        Assert.Equal("first", await ConsensusRegister.Get(shop.System).DecideAsync("decided", "second"));
        var stock = shop.Map<int>("stock");
        Assert.Equal((7, 9), ((await stock.GetAsync("apples")).Value, (await stock.GetAsync("pears")).Value));
        Assert.Equal(42, await shop.Count.QueryAsync(0));
        var offer = (await shop.Map<Offer>("offers").GetAsync("spring")).Value!;
        Assert.Equal((double.PositiveInfinity, 3, 0), (offer.Prices[new(7)], offer.Sizes["LARGE"], offer.Limit));
        Assert.Equal(new Voucher("free"), offer.Payment.Value);
        var job = await ShopRecorder.ReadJobAsync(shop);
        Assert.Equal(("0 0 1 1 *", "Europe/Berlin", RunResult.Succeeded), (job?.Expression, job?.TimeZone, job?.Last?.Result));
    }

    /// <summary>Adds 1 to each account, as each earlier start has done.</summary>
    private static async Task AssertAccountsAsync(Shop shop, int added)
    {
        await shop.UntilUpAsync();

        // Each repeat has the first outcome and no effect. Its results may have expired since the recording.
        Assert.IsType<Committed>(await shop.PayAsync("early", 1, "ada", "bob", "erased"));
        Assert.IsType<Committed>(await shop.PayAsync("late", 1_000, "ada", "bob"));
        Assert.Equal(AbortKind.Refused, Assert.IsType<Aborted>(await shop.PayAsync("refused", -2, "ada")).Kind);

        (string Name, long Amount)[] accounts = [("ada", 1_111), ("bob", 1_001), ("erased", 0), ("in-doubt", 0)];
        var paid = Assert.IsType<Committed>(await shop.PayAsync(id: null, 1, [.. accounts.Select(account => account.Name)]));
        Assert.Equal(accounts, accounts.Select(account => (account.Name, paid.ResultOf<Balance>(account.Name).Amount - added - 1)));
        Assert.Empty(ParticipantProblems.Of(shop.System).Degrading);
    }

    private async Task RecordAsync(ShopSetup setup, string archive)
    {
        var recorded = new Replicas(output);
        var database = setup == ShopSetup.PostgreSql ? server.ConnectionTo(server.CreateDatabase()) : recorded.Sqlite;
        var backup = setup == ShopSetup.Disk ? Path.Combine(Folder, $"format-{Versions.Current}.backup") : null;
        try
        {
            await new ShopRecorder(recorded, setup, database).RecordAsync(archive, backup);
        }
        finally
        {
            await recorded.StopAsync();
        }
    }

    /// <returns>The connection string.</returns>
    private async Task<string> LoadAsync(ShopSetup setup, string archive)
    {
        await ZipFile.ExtractToDirectoryAsync(archive, _replicas.Folder.FullName);
        if (setup != ShopSetup.PostgreSql)
            return _replicas.Sqlite;
        var name = server.CreateDatabase();
        server.Execute(name, await File.ReadAllTextAsync(Path.Combine(_replicas.Folder.FullName, "database.sql")));
        return server.ConnectionTo(name);
    }
}
