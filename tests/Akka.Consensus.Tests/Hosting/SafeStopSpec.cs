using Akka.Consensus.Hosting;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Three applications that embed the voters.</summary>
public sealed class SafeStopSpec : TestBed
{
    [Fact]
    [Trait("Tier", "long")]
    public async Task Of_two_hosts_that_stop_together_one_should_vote_until_the_other_is_back()
    {
        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(pod => StartAsync(pod, TimeSpan.FromHours(1))));
        await Voting.EachVoterVotesAsync(hosts[0].System());
        var held = await ReplicatedLocks.Get(hosts[0].System()).Get("held").AcquireAsync(Patience);
        var waits = hosts[1..].Select(host => WarnsAsync(host, "would lose its quorum")).ToList();

        var stops = hosts[1..].Select(StopAsync).ToList();
        var first = stops.IndexOf(await Task.WhenAny(stops).WaitAsync(Patience));
        await waits[1 - first].WaitAsync(Patience);
        Assert.True(await held.ConfirmAsync(Patience));
        Assert.False(stops[1 - first].IsCompleted);

        await StartAsync(first + 1, TimeSpan.Zero);
        await Task.WhenAll(stops).WaitAsync(Patience);
        Assert.True(await held.ConfirmAsync(Patience));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_host_that_is_needed_should_stop_after_its_timeout_with_a_warning()
    {
        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(pod => StartAsync(pod, TimeSpan.FromSeconds(2))));
        await Voting.EachVoterVotesAsync(hosts[0].System());
        await StopAsync(hosts[2]);

        await Task.WhenAll(WarnsAsync(hosts[1], "stop timeout has expired"), StopAsync(hosts[1])).WaitAsync(Patience);
    }

    /// <summary>Stops a host as SIGTERM does.</summary>
    private static Task StopAsync(IHost host)
    {
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        return host.StopAsync();
    }

    private static Task<string> WarnsAsync(IHost host, string text) => new RecordedLog(host.System()).FirstAsync<Warning>(text);

    private Task<IHost> StartAsync(int pod, TimeSpan timeout) => StartMemberAsync(akka => akka
        .WithConsensus(new ConsensusOptions
        {
            Name = $"pod-{pod}",
            BootstrapNodes = ["pod-0", "pod-1", "pod-2"],
            DataDirectory = Path.Combine(Folder, $"pod-{pod}"),
        })
        .WithConsensusClustering(), place: pod, before: services => services.AddConsensusSafeStop(timeout));
}
