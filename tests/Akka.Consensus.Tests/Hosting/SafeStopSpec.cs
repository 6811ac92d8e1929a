using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Three applications that embed the voters.</summary>
public sealed class SafeStopSpec : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly int _firstPort = FreePorts.Take(3);
    private readonly List<IHost> _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.System().Terminate()));
        _hosts.ForEach(host => host.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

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

    private static Task WarnsAsync(IHost host, string text)
    {
        var found = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        host.System().EventStream.Subscribe(host.System().ActorOf(Props.Create(() => new Reader(text, found))), typeof(Warning));
        return found.Task;
    }

    private async Task<IHost> StartAsync(int pod, TimeSpan timeout)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddConsensusSafeStop(timeout).AddAkka("shop", akka => akka
            .AddHocon("akka { loggers = [], stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", _firstPort + pod)
            .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://shop@127.0.0.1:{_firstPort}"] })
            .WithConsensus(options =>
            {
                options.Name = $"pod-{pod}";
                options.DataDirectory = Path.Combine(_folder, options.Name);
            })
            .WithConsensusClustering());
        var host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync();
        return host;
    }
}
