using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A spec with hosts that call <c>WithConsensusClustering</c> and have no seed nodes. The first ones vote.</summary>
public abstract class ClusteredHosts : TestBed
{
    // The leases keep their default timeout, because specs wait for it.
    private const string Settings = Silent + LongTimeouts + """
        akka.coordination.lease.consensus.lease-operation-timeout = 5s
        akka.cluster.sharding.distributed-data.durable.keys = []
        """;

    protected static ShardOptions InDistributedData => new() { StateStoreMode = StateStoreMode.DData };

    /// <summary>Each text is the id of an entity, and of its shard.</summary>
    internal static IMessageExtractor ByText { get; } = new ShardPerText();

    protected int Voters { get; set; } = 1;

    protected int Learners { get; set; }

    /// <summary>Whether participants may use Akka's in-memory journal, as in the TestKit.</summary>
    protected bool AcceptsInMemoryJournal { get; set; } = true;

    /// <summary>The log of all hosts.</summary>
    private protected RecordedLog Log { get; } = new();

    protected IEnumerable<string> Warnings => Log.Warnings;

    protected string FirstAddress => ShopAt(0);

    protected int NextPort => FirstPort + Hosts.Count;

    protected string NextAddress => ShopAt(Hosts.Count);

    protected static Task UntilUpAsync(params IHost[] hosts) => UntilAsync(() => hosts.All(host =>
        Cluster.Cluster.Get(host.System()).State.Members.Count(member => member.Status == Cluster.MemberStatus.Up) == hosts.Length));

    protected static IActorRef Find<TKey>(IHost host) => ActorRegistry.For(host.System()).Get<TKey>();

    protected static Cluster.Cluster ClusterOf(IHost host) => Cluster.Cluster.Get(host.System());

    protected static string Seed(string address) => $"akka.cluster.seed-nodes = [\"{address}\"]";

    /// <summary>Options without peers. The data directory follows from the name.</summary>
    protected ConsensusOptions NodeNamed(string name) => new()
    {
        Name = name,
        Voters = Voters,
        BootstrapNodes = [.. Enumerable.Range(0, Voters).Select(index => $"shop-{index}")],
        DataDirectory = $"{Folder}/{name}",
    };

    protected async Task<IHost> StartAsync(Action<AkkaConfigurationBuilder>? configure = null, string hocon = "", string role = "any",
        ConsensusOptions? options = null)
    {
        var port = NextPort;
        if (options is null)
        {
            options = Hosts.Count < Voters + Learners ? NodeNamed($"shop-{Hosts.Count}") : new ConsensusOptions();
            options.Peers = [.. Enumerable.Range(FirstPort, Voters).Select(p => $"127.0.0.1:{p}")];
        }

        return await StartHostAsync(TestHost.Build(builder => builder.Services.AddShop(akka =>
        {
            akka.WithRemoting("127.0.0.1", port).WithClustering(new ClusterOptions { Roles = [role] })
                .AddHocon($"{Settings}\n{hocon}", HoconAddMode.Prepend)
                .WithConsensus(options).WithConsensusClustering().WithConsensusHealthChecks();
            if (AcceptsInMemoryJournal)
                akka.AddSetup(new TestKitSetup(movableJournal: () => null));
            configure?.Invoke(akka);
        }, Log)));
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

    private sealed class ShardPerText : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}
