using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>The application does not depend on particular voters.</summary>
public sealed class VotersSpec : ClusteredHosts
{
    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_node_beyond_the_learners_should_be_ready_and_take_the_vote_of_one_that_stops()
    {
        const string Settings = "akka.consensus { max-learners = 0, zone = east }";
        Learners = 2;
        var voter = await StartAsync(hocon: Settings);
        await UntilUpAsync(voter);
        var learner = await StartAsync(hocon: Settings);
        await UntilAsync(() => Consensus.Get(learner.System()).Peers.OwnLearner is not null);
        var further = await StartAsync(hocon: Settings);
        await UntilUpAsync(voter, learner, further);
        await UntilAsync(async () => await CheckAsync(further, QuorumHealthCheck.Name) == HealthStatus.Healthy);
        var (locks, members) = (ReplicatedLocks.Get(further.System()), ConsensusMembers.Get(further.System()));
        var held = await locks.Get("held").AcquireAsync(Patience);
        Assert.Equal(2, (await members.ListAsync()).Members.Count);
        Assert.True(Akka.Consensus.Journal.StandByMark.Exists(Consensus.Get(further.System()).Settings.DataDirectory));
        Assert.Equal("east", (await locks.GetStatusAsync(Patience)).Members.Single().Zone);

        await Task.WhenAll(voter.StopAsync(), learner.StopAsync());

        Assert.True(await held.ConfirmAsync(Patience));
        Assert.Matches("^shop-2~", (await members.ListAsync()).Members.Single(member => member.Role == MemberRole.Voter).Id);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_replica_should_be_ready_only_after_its_first_quorum_and_stay_so_without_one()
    {
        Voters = 2;
        var host = await StartAsync(akka => akka.WithConsensusReadinessCheck());
        Assert.Equal(HealthStatus.Unhealthy, await CheckAsync(host, ReadinessHealthCheck.Name));
        var other = await StartAsync();
        await UntilAsync(async () => await CheckAsync(host, ReadinessHealthCheck.Name) == HealthStatus.Healthy);

        await LocalGroup.AbortAsync(other.System());

        Assert.Equal(HealthStatus.Degraded, await CheckAsync(host, ReadinessHealthCheck.Name));
    }

    [Theory]
    [InlineData("a a b", "The loss of the zone 'a' would cost the quorum.")]
    [InlineData("a a b b c", "It can tolerate the loss of any one zone.")]
    public void The_status_should_say_what_the_loss_of_a_zone_costs(string zones, string sentence)
    {
        var voters = zones.Split(' ').Select((zone, i) => new MemberStatus($"{i}", null, true, true, "follower") { Zone = zone });

        var summary = Diagnosis.Of(new GroupStatus("default", "0", "1", "0", [.. voters]), hasQuorum: true, contention: null);

        Assert.EndsWith(sentence, summary.Health, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30_000, 90_000)]
    [InlineData(-1, -1)]
    public void A_safe_stop_should_raise_the_shutdown_timeout(int given, int raised)
    {
        using var services = new ServiceCollection().AddConsensusSafeStop(TimeSpan.FromMinutes(1))
            .Configure<HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromMilliseconds(given)).BuildServiceProvider();

        Assert.Equal(raised, services.GetRequiredService<IOptions<HostOptions>>().Value.ShutdownTimeout.TotalMilliseconds);
    }

    private static async Task<HealthStatus> CheckAsync(IHost host, string name) =>
        (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == name)).Entries[name].Status;
}
