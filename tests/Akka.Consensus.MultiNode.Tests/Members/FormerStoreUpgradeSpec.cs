using Akka.Consensus.Tests.Postgres;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Groups of 1.0 whose voters keep their journals in a former store. They stop, and start with this version.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class FormerStoreUpgradeSpec(PostgresServer server) : IClassFixture<PostgresServer>
{
    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgresql")]
    [InlineData("plugin")]
    public async Task Each_voter_should_import_its_journal(string store)
    {
        var release = await Releases.BuildCliAsync(Releases.WithFormerStores);
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => $"{Upgrading.Settings}\n{NewStore(store)}", program: release);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");

        // Enough entries for snapshots, and for checkpoints that replace the first rows.
        for (var i = 0; i < 10; i++)
            await load.GoesOnAsync();
        await load.JudgeAsync(cluster);
        var token = await cluster.GrantAsync("before");
        foreach (var node in cluster.Nodes)
            await cluster.StopAsync(node);
        Assert.DoesNotContain(cluster.Nodes, HasLog);

        cluster.Program = Tool.Executable;
        await cluster.HealAsync();
        await cluster.UntilLevelIsRaisedAsync();
        Assert.All(cluster.Nodes, node => Assert.True(HasLog(node)));

        // The release must not vote with the outdated rows.
        await cluster.StopAsync("node-1");
        cluster.Program = release;
        Assert.Equal(Cli.ExitCodes.Failure, await cluster.Restart("node-1").EndAsync());
        if (store != "sqlite") // there it opens the imported log by itself, and cannot read its format
            Assert.Contains("journal.store", cluster.LogOf("node-1").TrimEnd().Split('\n')[^1], StringComparison.Ordinal);

        // One node drops the setting, and one keeps it.
        await cluster.StopAsync("node-2");
        cluster.Configure("node-2", Upgrading.Settings);
        cluster.Program = Tool.Executable;
        await cluster.HealAsync();

        Assert.True(await cluster.GrantAsync("after") > token);
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
        Assert.All(cluster.Nodes, node => Assert.Single(cluster.LogOf(node).Split('\n'), IsAboutImport));

        bool HasLog(string node) => File.Exists(Path.Combine(cluster.FolderOf(node), "journal.dat"));
    }

    private static bool IsAboutImport(string line) => line.Contains("has copied its journal", StringComparison.Ordinal);

    /// <summary>Creates the database of one voter, if the store needs one.</summary>
    /// <returns>The voter's settings.</returns>
    private string NewStore(string store)
    {
        if (store == "sqlite")
            return "akka.consensus.journal.store = sqlite";
        var database = $"connection-string = \"{server.ConnectionTo(server.CreateDatabase())}\"";
        return store == "postgresql" ? $"akka.consensus.journal {{ store = postgresql, {database} }}" : $$"""
            akka.consensus.journal.store = plugin
            akka.persistence {
              journal { plugin = akka.persistence.journal.sql, sql { provider-name = "PostgreSQL.15", {{database}} } }
              snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { provider-name = "PostgreSQL.15", {{database}} } }
            }
            """;
    }
}
