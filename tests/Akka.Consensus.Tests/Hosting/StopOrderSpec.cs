using Akka.Consensus.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A hosted service that is registered before Akka's still runs when the ActorSystem stops.</summary>
public sealed class StopOrderSpec : TestBed
{
    [Theory]
    [InlineData(true, true, true)]
    [InlineData(true, false, false)]
    [InlineData(false, true, false)]
    public async Task A_lock_should_expire_instead_of_being_released_under_a_running_service(bool isRunning, bool isHeld, bool staysOpen)
    {
        var voter = await StartMemberAsync(akka =>
            akka.WithConsensus(new ConsensusOptions { NodeId = "node-1", Members = ["node-1"], DataDirectory = Folder }));
        var client = await StartMemberAsync(
            akka => akka.WithConsensus(options => options.SessionTimeToLive = TimeSpan.FromHours(1)),
            before: services => services.AddHostedService(_ => new Early(isRunning)), place: 1);
        var held = await ReplicatedLocks.Get(client.System()).Get("a").AcquireAsync(Patience);
        var log = client.Log();
        if (!isHeld)
            await held.DisposeAsync();

        await client.StopAsync();

        if (!staysOpen)
            await (await ReplicatedLocks.Get(voter.System()).Get("a").AcquireAsync(Patience)).DisposeAsync();
        Assert.Equal(staysOpen, (await ReplicatedLocks.Get(voter.System()).ListAsync(timeout: Patience)).Any(info => info.Name == "a"));
        Assert.Equal(staysOpen, log.Lines(_ => true).Any(line => line.Contains("Early stops only after", StringComparison.Ordinal)));
        await UntilAsync(() => !isHeld || held.Lost.IsCancellationRequested);
    }

    private sealed class Early(bool isRunning) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            isRunning ? Task.Delay(Timeout.Infinite, stoppingToken) : Task.CompletedTask;
    }
}
