using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Seats;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Replicas that open different SQLite files would each grant every lock.</summary>
public sealed class SharedSqliteFileSpec : TestBed
{
    private const string Refusal = "all replicas must open one file";

    [Theory]
    [InlineData("Production", "Data Source=shop.db", true)]
    [InlineData("Prod", "Filename='../data/shop.db';Pooling=false", true)]
    [InlineData("Production", "Data Source=file:shop.db?cache=private", true)]
    [InlineData("Production", "Data Source=|DataDirectory|/shop.db", true)]
    [InlineData("Production", "Data Source=file:///data/shop.db", false)]
    [InlineData("development", "Data Source=shop.db", false)]
    [InlineData("Testing", "Data Source=shop.db", false)]
    public void A_relative_path_should_be_refused_only_in_a_deployment(string environment, string connection, bool isRefused) =>
        Assert.Equal(isRefused, Record.Exception(() => SharedSqliteFile.RequireAbsolutePath(connection, environment)) is not null);

    [Fact]
    public void A_replica_with_its_own_container_should_need_an_absolute_path_in_development_too()
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(
            () => SharedSqliteFile.RequireAbsolutePath("Data Source=shop.db", "Development", processId: 1));

        Assert.Contains("volume", refusal.Message, StringComparison.Ordinal);
        SharedSqliteFile.RequireAbsolutePath($"Data Source={Path.GetFullPath("shop.db")}", "Development", processId: 1);
    }

    [Fact]
    public void A_process_without_a_host_should_be_refused_before_it_creates_the_file()
    {
        Config settings = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}";

        var refusal = Assert.Throws<ConsensusConfigurationException>(
            () => Consensus.Identify(settings.WithFallback(SqlPlugins.For("SQLite.MS", "Data Source=missing/shop.db"))));

        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task The_separate_calls_should_be_refused_with_an_address_of_a_network()
    {
        using var host = TestHost.Build(builder =>
        {
            builder.Environment.EnvironmentName = "Staging";
            builder.Services.AddShop(akka => akka.WithRemoting("127.0.0.1", 0, publicHostname: "shop.invalid").WithClustering()
                .WithSqlPersistence(SqliteDatabase(), "SQLite.MS").AddHocon(Silent, HoconAddMode.Prepend)
                .WithConsensus(new ConsensusOptions { InDatabase = true, DataDirectory = Folder }));
        });

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync());

        Assert.Matches($"{Refusal}.*public-hostname", refusal.ToString());
    }
}
