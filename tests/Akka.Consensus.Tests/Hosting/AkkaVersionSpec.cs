using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Akka.Consensus.Tests.Clustering;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A start with a copy of Akka.NET that has another version number.</summary>
public sealed class AkkaVersionSpec
{
    [Theory]
    [InlineData(nameof(StartHostAsync), "1.6.0")]
    [InlineData(nameof(StartFromHoconAsync), "1.6.0")]
    [InlineData(nameof(StartTestClusterAsync), "1.6.0")]
    [InlineData(nameof(StartSimulationAsync), "2.0.0")]
    public async Task Each_way_of_starting_should_refuse_Akka_1_6_and_later_by_name(string way, string version)
    {
        Func<Task>[] ways = [StartHostAsync, StartFromHoconAsync, StartTestClusterAsync, StartSimulationAsync];
        var akka = new AlteredAkka { Version = new Version($"{version}.0") };

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => akka.RunAsync(ways.Single(start => start.Method.Name == way)));

        Assert.Equal(nameof(ConsensusConfigurationException), refusal.GetBaseException().GetType().Name);
        Assert.Contains($"Akka.NET {version}", refusal.GetBaseException().Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_later_1_5_should_be_accepted() => new AlteredAkka { Version = new Version(1, 5, 9999, 0) }.RunAsync(StartFromHoconAsync);

    private static async Task StartHostAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(TestHost.Settings);
        builder.Services.AddAkka("shop", akka => akka.WithConsensusForDevelopment());
        using var host = builder.Build();
        await host.StartAsync();
        await host.StopAsync();
    }

    private static async Task StartFromHoconAsync()
    {
        using var system = ActorSystem.Create("shop", "akka.loglevel = OFF");
        Consensus.Get(system);
        await system.Terminate();
    }

    private static async Task StartTestClusterAsync()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new TestClusterOptions { Voters = 1 });
    }

    private static Task StartSimulationAsync()
    {
        ConsensusSimulation.Run(_ => Task.CompletedTask);
        return Task.CompletedTask;
    }
}
