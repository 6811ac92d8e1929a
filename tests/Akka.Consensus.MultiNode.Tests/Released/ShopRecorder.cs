using System.Data;
using System.IO.Compression;
using Akka.Actor;
using Akka.Consensus.Actors.Restoring;
using Akka.Consensus.Administration;
using Akka.Consensus.Client;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Inspection;
using Akka.Consensus.MultiNode.Tests.Docs;
using Akka.Consensus.Names;
using Akka.Consensus.Replication;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Microsoft.Data.Sqlite;
using Npgsql;
using Xunit;
using static Akka.Consensus.MultiNode.Tests.Released.Shop;

namespace Akka.Consensus.MultiNode.Tests.Released;

/// <summary>Fills a <see cref="Shop"/>, and copies its data while it runs, so that the copy is what a crash would leave.</summary>
internal sealed class ShopRecorder(Replicas replicas, ShopSetup setup, string database)
{
    public const int Burst = 12;

    /// <summary>It outlasts any test, and tells the recorded sessions from a reader's own.</summary>
    public static readonly TimeSpan SessionTimeToLive = TimeSpan.FromHours(1);

    public static async Task<Core.Schedules.ScheduleRecord?> ReadJobAsync(Shop shop)
    {
        var entry = await ReplicatedMaps.Get(shop.System).Get(ScheduleName.Map).GetAsync(ScheduleName.RecordPrefix + Job);
        return ScheduleJson.TryRead(entry.Value);
    }

    /// <param name="archive">The file for the data.</param>
    /// <param name="backup">The file for a backup; null for none.</param>
    public async Task RecordAsync(string archive, string? backup)
    {
        string[] settings = [$"SessionTimeToLive={SessionTimeToLive}", "SnapshotInterval=30", "Transactions:SnapshotInterval=24"];
        var shop = await StartAsync(replicas, setup, database, setup == ShopSetup.Disk ? settings : [.. settings, "TakeoverWait=00:00:05"]);
        await shop.UntilUpAsync();
        await FillGroupAsync(shop);
        await FillAccountsAsync(shop);
        if (backup is not null)
        {
            var client = new OperatorClient(Requests.Get(shop.System), Patience);
            BackupFile.Write(backup, await BackupReader.TakeAsync(client, _ => { }, default));
        }

        var copy = replicas.Folder.CreateSubdirectory("copy").FullName;
        await CopyAsync(copy);
        await ZipFile.CreateFromDirectoryAsync(copy, archive, CompressionLevel.SmallestSize, includeBaseDirectory: false);
    }

    /// <summary>The filler separates what is in the voter's snapshot from what is only in its log.</summary>
    private static async Task FillGroupAsync(Shop shop)
    {
        var (stock, tokens) = (shop.Map<int>("stock"), shop.Map<long>("tokens"));
        await tokens.PutAsync("early", (await shop.Locks.Get("early").AcquireAsync(Patience)).Token.Value);
        await ConsensusRegister.Get(shop.System).DecideAsync("decided", "first");
        await stock.PutAsync("apples", 7);
        await shop.Count.ApplyAsync(40);
        await shop.Map<Offer>("offers").PutAsync("spring", new Offer(new() { [new(7)] = double.PositiveInfinity },
            new(StringComparer.OrdinalIgnoreCase) { ["Large"] = 3 }, new Voucher("free"), Limit: 0));
        await UntilAsync(async () => await ReadJobAsync(shop) is not null);
        await ScheduleMap.RequestRunAsync(shop.Locks, Job, "the recorder", default);
        await UntilAsync(async () => await ReadJobAsync(shop) is { Last: not null });

        for (var filler = 0; filler < 100; filler++)
            await stock.PutAsync("filler", filler);
        await stock.PutAsync("pears", 9);
        await shop.Count.ApplyAsync(2);
        await tokens.PutAsync("late", (await shop.Locks.Get("late").AcquireAsync(Patience)).Token.Value);
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        var ended = await Tool.EndAsync(Tool.Start(program, arguments), Tool.LongWork);
        Assert.True(ended.ExitCode == 0, $"{ended}");
    }

    private async Task FillAccountsAsync(Shop shop)
    {
        Assert.IsType<Committed>(await shop.PayAsync("early", 1, "ada", "bob", "erased"));
        Assert.IsType<Aborted>(await shop.PayAsync("refused", -2, "ada"));
        await shop.AskAsync("ada", new Credited(10, Fee: 0));
        await shop.AskAsync("erased", new Closed());

        // These stack their votes, and cause a snapshot.
        var burst = await Task.WhenAll(Enumerable.Range(0, Burst).Select(i => shop.PayAsync($"burst-{i}", 0, "ada", "bob")));
        Assert.All(burst, outcome => Assert.IsType<Committed>(outcome));
        await shop.AskAsync("ada", new Credited(100));
        Assert.IsType<Committed>(await shop.PayAsync("late", 1_000, "ada", "bob"));

        var open = AtomicCommit.Get(shop.System).Begin();
        open.EnlistEntity(shop.Accounts, "in-doubt", new Deposit(5));
        open.Enlist(shop.System.ActorOf(Props.Create<Silent>(), "silent"), new Deposit(5));
        _ = open.CommitAsync(Patience);
        await UntilAsync(HasVoted);
    }

    private bool HasVoted()
    {
        using var connection = Connect(setup, database);
        connection.Open();
        using var query = connection.CreateCommand();
        query.CommandText = "SELECT message FROM journal WHERE persistence_id = 'account-in-doubt'";
        using var rows = query.ExecuteReader();
        return rows.Cast<IDataRecord>().Any(row => MessageCodec.ReadEvent((byte[])row[0]) is Prepared);
    }

    /// <summary>The participants come first, because the voter must know at least as much as they do.</summary>
    private async Task CopyAsync(string folder)
    {
        if (setup == ShopSetup.PostgreSql)
        {
            var (server, file) = (new NpgsqlConnectionStringBuilder(database), Path.Combine(folder, "database.sql"));
            await RunAsync(PostgresLauncher.Find("pg_dump"), "--inserts", "--no-owner", "--file", file,
                $"host={server.Host} port={server.Port} user={server.Username} dbname={server.Database}");

            // Only psql knows the commands with a backslash.
            await File.WriteAllLinesAsync(file, (await File.ReadAllLinesAsync(file)).Where(line => !line.StartsWith('\\')));
            return;
        }

        await using (var source = new SqliteConnection(database))
        await using (var target = new SqliteConnection($"Data Source={folder}/shop.db;Pooling=false"))
        {
            await source.OpenAsync();
            source.BackupDatabase(target);
        }

        // File.Copy would respect the voter's lock.
        if (setup == ShopSetup.Disk)
            await RunAsync("cp", "-r", $"{replicas.Folder}/voter", folder);
    }

    private sealed class Silent : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
