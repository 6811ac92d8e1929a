using Akka.Consensus.Tests.Postgres;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Rolling upgrades of groups whose voters keep their journals in a former store.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class FormerStoreUpgradeSpec(PostgresServer server) : IClassFixture<PostgresServer>
{
    [Theory]
    [InlineData("sqlite")]
    [InlineData("postgresql")]
    [InlineData("plugin")]
    public async Task Each_voter_should_import_its_journal_without_losing_a_lock(string store)
    {
        var release = await Releases.BuildCliAsync(Releases.WithFormerStores);
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => $"{Upgrading.Settings}\n{NewStore(store)}", program: release);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");

        // Enough entries for snapshots, and for checkpoints that replace the first rows.
        for (var i = 0; i < 10; i++)
            await load.GoesOnAsync();
        await ImportAsync("node-1");
        await ImportAsync("node-2");

        // The release must not vote with the outdated rows. For SQLite, it takes the log file in place of the database by itself.
        await cluster.StopAsync("node-1");
        cluster.Program = release;
        if (store != "sqlite")
        {
            Assert.Equal(Cli.ExitCodes.Failure, await cluster.Restart("node-1").EndAsync());
            Assert.Contains("journal.store", cluster.LogOf("node-1").TrimEnd().Split('\n')[^1], StringComparison.Ordinal);
            cluster.Configure("node-1", Upgrading.Settings);
        }

        await cluster.HealAsync();
        await LeadAsync("node-1");

        await ImportAsync("node-3");
        await cluster.RollAsync(load, "node-1", Tool.Executable);

        // One node drops the setting, and one keeps it.
        cluster.Configure("node-2", Upgrading.Settings);
        await cluster.RollAsync(load, "node-2", Tool.Executable);
        await cluster.RollAsync(load, "node-3", Tool.Executable);

        await cluster.UntilLevelIsRaisedAsync();
        await cluster.EachVoterVotesAsync();
        await load.JudgeAsync(cluster);
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
        Assert.All(cluster.Nodes, node => Assert.Single(cluster.LogOf(node).Split('\n'), IsAboutImport));

        async Task ImportAsync(string node)
        {
            var log = Path.Combine(cluster.FolderOf(node), "journal.dat");
            Assert.False(File.Exists(log));
            await cluster.RollAsync(load, node, Tool.Executable);
            Assert.True(File.Exists(log));
            await LeadAsync(node);
        }

        async Task LeadAsync(string node)
        {
            await cluster.DoAsync($"leader transfer {node}");
            await cluster.EachVoterVotesAsync();
            await load.GoesOnAsync();
        }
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
