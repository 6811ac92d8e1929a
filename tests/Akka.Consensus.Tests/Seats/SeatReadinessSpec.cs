using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

public sealed class SeatReadinessSpec : TestBed
{
    [Theory]
    [InlineData(MemberStatus.Removed, "", "not up")]
    [InlineData(MemberStatus.WeaklyUp, "a b", "not up")]
    [InlineData(MemberStatus.Up, null, "could not be read")]
    [InlineData(MemberStatus.Up, "a crashed", "former process")]
    [InlineData(MemberStatus.Up, "a b", "^$")]
    public void Actors_should_count_as_available_in_a_member_that_no_former_process_blocks(MemberStatus own, string? locks, string wait) =>
        Assert.Matches(wait, ClusterReadiness.FindWait(own, members: ["a", "b"], locks?.Split(' ')) ?? "");

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_replica_with_a_quorum_should_not_be_ready_before_it_is_up()
    {
        var host = await StartHostAsync(TestHost.Build(builder => builder.Services.AddShop(akka => akka.WithRemoting("127.0.0.1", 0)
            .WithClustering().WithSqlPersistence(SqliteDatabase(), "SQLite.MS")
            .AddHocon(Silent + LongTimeouts + "akka.cluster.min-nr-of-members = 2", HoconAddMode.Prepend)
            .WithConsensus(new ConsensusOptions { InDatabase = true, DataDirectory = Folder })
            .WithConsensusClustering().WithConsensusReadinessCheck())));
        var checks = host.Services.GetRequiredService<HealthCheckService>();

        await UntilAsync(async () =>
        {
            var ready = (await checks.CheckHealthAsync()).Entries[ReadinessHealthCheck.Name];
            Assert.Equal(HealthStatus.Unhealthy, ready.Status);
            return ready.Description!.Contains("not up in the Akka cluster", StringComparison.Ordinal);
        });
    }
}
