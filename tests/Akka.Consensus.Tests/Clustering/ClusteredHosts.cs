using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Hosting;
using Akka.Event;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A spec with hosts that call <c>WithConsensusClustering</c> and have no seed nodes. The first ones vote.</summary>
public abstract class ClusteredHosts : IAsyncLifetime
{
    /// <summary>Every host has this setting. Otherwise disposing of an aborted system waits for shutdown phases to time out.</summary>
    protected const string AbruptEnd = "akka.coordinated-shutdown.run-by-actor-system-terminate = off\n";

    private const string OutlastsStalls = "consensus.client { session-ttl = 1m, request-timeout = 30s }";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-");
    private readonly List<IHost> _hosts = [];
    private readonly int _port = FreePorts.Take(5);

    protected static ShardOptions InDistributedData => new() { StateStoreMode = StateStoreMode.DData };

    /// <summary>Each text is the id of an entity, and of its shard.</summary>
    internal static IMessageExtractor ByText { get; } = new ShardPerText();

    protected int Voters { get; set; } = 1;

    protected int Learners { get; set; }

    /// <summary>The warnings of all hosts.</summary>
    protected ConcurrentQueue<string> Warnings { get; } = [];

    protected string FirstAddress => $"akka.tcp://shop@127.0.0.1:{_port}";

    protected int NextPort => _port + _hosts.Count;

    protected string NextAddress => $"akka.tcp://shop@127.0.0.1:{NextPort}";

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => LocalGroup.AbortAsync(host.System())));
        _hosts.ForEach(host => host.Dispose());

        // The shutdown of an aborted system continues in the background, and may write a session file to the former path.
        _folder.MoveTo($"{_folder}-ended");
        _folder.Delete(recursive: true);
    }

    protected static Task UntilUpAsync(params IHost[] hosts) => UntilAsync(() => hosts.All(host =>
        Cluster.Cluster.Get(host.System()).State.Members.Count(member => member.Status == Cluster.MemberStatus.Up) == hosts.Length));

    protected static IActorRef Find<TKey>(IHost host) => ActorRegistry.For(host.System()).Get<TKey>();

    protected static Cluster.Cluster ClusterOf(IHost host) => Cluster.Cluster.Get(host.System());

    protected static string Seed(string address) => $"akka.cluster.seed-nodes = [\"{address}\"]";

    /// <summary>Options without peers. The data directory follows from the name.</summary>
    protected ConsensusOptions NodeNamed(string name) => new() { Name = name, Voters = Voters, DataDirectory = $"{_folder}/{name}" };

    protected async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder>? configure = null, string hocon = "", string role = "any",
        ConsensusOptions? options = null)
    {
        var port = NextPort;
        if (options is null)
        {
            options = _hosts.Count < Voters + Learners ? NodeNamed($"shop-{_hosts.Count}") : new ConsensusOptions();
            options.Peers = [.. Enumerable.Range(_port, Voters).Select(p => $"127.0.0.1:{p}")];
        }

        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka =>
        {
            var recorder = Props.Create<Recorder>(Warnings).WithDeploy(Deploy.Local);
            akka.WithActors((system, _) => system.EventStream.Subscribe<Warning>(system.ActorOf(recorder)))
                .WithRemoting("127.0.0.1", port).WithClustering(new ClusterOptions { Roles = [role] })
                .AddHocon($"akka {{ loggers = [], stdout-loglevel = OFF, {OutlastsStalls} }}", HoconAddMode.Prepend)
                .AddHocon($"{AbruptEnd}akka.cluster.sharding.distributed-data.durable.keys = []\n{hocon}", HoconAddMode.Prepend)
                .WithConsensus(options).WithConsensusClustering().WithConsensusHealthChecks();
            configure?.Invoke(akka);
        });
        _hosts.Add(builder.Build());
        await _hosts[^1].StartAsync();
        return _hosts[^1];
    }

    /// <summary>Responds to a text with its own reference, and runs an action in its own context.</summary>
    protected sealed class Runner : ReceiveActor
    {
        public Runner()
        {
            Receive<string>(_ => Sender.Tell(Self));
            Receive<Action<IActorContext>>(action => action(Context));
        }

        /// <summary>Completes when the actor is inside a message, which lasts until the gate opens.</summary>
        public static Task BlockAsync(IActorRef runner, Task gate) => runner.Ask((IActorContext context) =>
        {
            context.Sender.Tell(Done.Instance);
            gate.Wait(2 * Patience);
        }, Patience);
    }

    private sealed class Recorder : ReceiveActor
    {
        public Recorder(ConcurrentQueue<string> lines) => Receive<Warning>(warning => lines.Enqueue($"{warning.Message}"));
    }

    private sealed class ShardPerText : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
