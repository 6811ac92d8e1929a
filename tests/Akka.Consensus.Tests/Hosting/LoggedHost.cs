using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A started host with Akka's defaults, downing included, that records what its ActorSystem publishes.</summary>
internal sealed class LoggedHost : IAsyncDisposable
{
    private readonly ConcurrentQueue<object> _events = new();
    private readonly IHost _host;

    private LoggedHost(int port, int seed, Action<AkkaConfigurationBuilder> configure, Action<IServiceCollection>? before)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddReplicatedLocks();
        before?.Invoke(builder.Services);
        builder.Services.AddAkka("shop", akka => configure(akka
            .AddHocon("akka { loggers = [], stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithActors((system, _) => Record(system))
            .WithRemoting("127.0.0.1", port)
            .WithClustering(new ClusterOptions { SeedNodes = [$"akka.tcp://shop@127.0.0.1:{seed}"] })));
        _host = builder.Build();
    }

    public ActorSystem System => _host.System();

    /// <summary>Leaves out those of Akka.Cluster, which warns of a late heartbeat on a busy machine.</summary>
    public IEnumerable<string> Warnings => _events.OfType<LogEvent>()
        .Where(e => e is not Info && e.LogClass.Assembly != typeof(Cluster.Cluster).Assembly).Select(e => e.Message.ToString()!);

    public IEnumerable<string> Infos => _events.OfType<Info>().Select(e => e.Message.ToString()!);

    public IEnumerable<AllDeadLetters> DeadLetters => _events.OfType<AllDeadLetters>();

    public static async Task<LoggedHost> StartAsync(int port, int seed, Action<AkkaConfigurationBuilder> configure,
        Action<IServiceCollection>? before = null)
    {
        var host = new LoggedHost(port, seed, configure, before);
        await host._host.StartAsync();
        return host;
    }

    /// <summary>A quorum counts as lost only if a tick has seen it, and each tick sets the flag again.</summary>
    public Task UntilQuorumIsSeenAsync()
    {
        var view = Consensus.Get(System).View;
        view.LacksQuorum = true;
        return UntilAsync(() => !view.LacksQuorum);
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    private void Record(ActorSystem system)
    {
        var recorder = system.ActorOf(Props.Create(() => new Recorder(_events)));
        foreach (var kind in new[] { typeof(Info), typeof(Warning), typeof(Error), typeof(AllDeadLetters) })
            system.EventStream.Subscribe(recorder, kind);
    }

    private sealed class Recorder(ConcurrentQueue<object> events) : UntypedActor
    {
        protected override void OnReceive(object message) => events.Enqueue(message);
    }
}
