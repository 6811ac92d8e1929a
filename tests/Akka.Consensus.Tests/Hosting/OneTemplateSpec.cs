using System.Net;
using Akka.Cluster.Hosting;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks;
using Akka.Discovery.Config.Hosting;
using Akka.Http.Dsl;
using Akka.Management;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Akka.Remote.Hosting;
using Ceen.Httpd;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Applications with Akka's defaults and one configuration, whose cluster is formed by Akka.Management.</summary>
public sealed class OneTemplateSpec : IAsyncLifetime, IDisposable
{
    private const int Pods = 4;

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly int _firstPort = FreePorts.Take(2 * Pods);
    private readonly IHost[] _hosts = new IHost[Pods];
    private readonly ServerConfig[] _servers = [.. Enumerable.Range(0, Pods).Select(_ => new ServerConfig { Router = new Router() })];
    private readonly CancellationTokenSource _end = new();

    public Task InitializeAsync()
    {
        // Akka.Management can start its own server only with Ceen.Httpd 0.9.9, and 0.9.10 is pinned. So the spec serves its routes.
        for (var pod = 0; pod < Pods; pod++)
            _ = HttpServer.ListenAsync(new IPEndPoint(IPAddress.Loopback, _firstPort + Pods + pod), false, _servers[pod], _end.Token);
        return Task.WhenAll(Enumerable.Range(0, Pods).Select(StartAsync));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(StopAsync));
        await _end.CancelAsync();
        Directory.Delete(_folder, recursive: true);
    }

    public void Dispose() => _end.Dispose();

    [Fact]
    [Trait("Tier", "long")]
    public async Task They_should_found_one_group_and_replace_a_lost_volume_without_an_operator()
    {
        await UntilFirstThreeVoteAsync();
        var held = await ReplicatedLocks.Get(_hosts[0].System()).Get("held").AcquireAsync(Patience);
        var lost = IdOf(1);

        await StopAsync(_hosts[1]);
        Directory.Delete(Path.Combine(_folder, "pod-1"), recursive: true);
        await StartAsync(1);

        await UntilFirstThreeVoteAsync();
        Assert.NotEqual(lost, IdOf(1));
        Assert.NotEqual(LockState.Lost, held.State);
        Assert.True((await ReplicatedLocks.Get(_hosts[1].System()).Get("later").AcquireAsync(Patience)).Token > held.Token);
    }

    private static async Task StopAsync(IHost host)
    {
        await host.StopAsync();
        host.Dispose();
    }

    private string IdOf(int pod) => Consensus.Get(_hosts[pod].System()).Settings.NodeId.Value;

    private async Task UntilFirstThreeVoteAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        var wanted = Enumerable.Range(0, Pods).Select(pod => (IdOf(pod), pod < 3 ? MemberRole.Voter : MemberRole.Learner));
        await foreach (var group in ConsensusMembers.Get(_hosts[0].System()).WatchAsync(patience.Token))
        {
            if (group.Members.Select(m => (m.Id, m.Role)).SequenceEqual(wanted))
                break;
        }

        await Voting.EachVoterVotesAsync(_hosts[0].System());
    }

    private async Task StartAsync(int pod)
    {
        var host = _hosts[pod] = HostOf(pod);
        await host.StartAsync();
        _servers[pod].Router = new AkkaRouter(host.System(), AkkaManagement.Get(host.System()).Routes());
        await ClusterBootstrap.Get(host.System()).Start();
    }

    private IHost HostOf(int pod) => TestHost.Create(akka => akka
        .WithRemoting("127.0.0.1", _firstPort + pod)
        .WithClustering()
        .WithAkkaManagement("127.0.0.1", _firstPort + Pods + pod, "127.0.0.1", _firstPort + Pods + pod)
        .WithClusterBootstrap(bootstrap =>
        {
            bootstrap.ContactPointDiscovery.ServiceName = "shop";
            bootstrap.ContactPointDiscovery.RequiredContactPointsNr = 3;
            bootstrap.ContactPointDiscovery.StableMargin = TimeSpan.FromSeconds(1);
            bootstrap.ContactPoint.FilterOnFallbackPort = false;
        }, autoStart: false)
        .WithConfigDiscovery(discovery => discovery.Services.Add(new Service
        {
            Name = "shop",
            Endpoints = [.. Enumerable.Range(_firstPort + Pods, Pods).Select(port => $"127.0.0.1:{port}")],
        }))
        .WithConsensus(options =>
        {
            options.Name = $"pod-{pod}";
            options.BootstrapNodes = ["pod-0", "pod-1", "pod-2"];
            options.DataDirectory = Path.Combine(_folder, options.Name);
            options.SessionTimeToLive = TimeSpan.FromMinutes(5);
        }));
}
