using System.Globalization;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Consensus.Lease;
using Akka.Coordination;
using Akka.Remote;
using Akka.Remote.Transport;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>
/// A node of an application with a singleton and sharded entities, which all use leases, and with the lease-majority downing strategy. It
/// prints the number of up members to standard output and reads commands from standard input.
/// </summary>
public sealed class HostApplication(HostSettings settings)
{
    /// <summary>The first argument of a node process.</summary>
    public const string Command = "host";

    public const string SystemName = "hosts";

    /// <summary>Input command, followed by ports: partitions this node from them in both directions. The node echoes the word.</summary>
    public const string Cut = "cut";

    /// <summary>Output line, followed by the number of members that are up.</summary>
    public const string Members = "members";

    public const string Singleton = "only-one";

    private const string TypeName = "counter";

    /// <summary>The entities; each has its own shard.</summary>
    public static readonly IReadOnlyList<string> Entities = [.. Enumerable.Range(1,
        8).Select(i => string.Create(CultureInfo.InvariantCulture, $"entity-{i}"))];

    /// <summary>Runs until the ActorSystem terminates, by itself or because standard input is closed.</summary>
    public async Task RunAsync()
    {
        var system = ActorSystem.Create(SystemName, ConfigurationFactory.ParseString(settings.Hocon));
        Consensus.Get(system);
        system.ActorOf(Props.Create(() => new MemberCount()));
        StartSingleton(system);
        StartEntities(system);
        _ = Task.Run(() => RunCommandsAsync(system));
        await system.WhenTerminated;
    }

    private void StartSingleton(ActorSystem system)
    {
        system.Settings.InjectTopLevelFallback(ClusterSingleton.DefaultConfig());
        var lease = $"{SystemName}-singleton-akka://{SystemName}/user/{Singleton}";
        system.ActorOf(
            ClusterSingletonManager.Props(Owner(system, Singleton, lease), PoisonPill.Instance,
                ClusterSingletonManagerSettings.Create(system)), Singleton);
    }

    private void StartEntities(ActorSystem system)
    {
        var region = ClusterSharding.Get(system).Start(TypeName,
            entity => Owner(system, entity, $"{SystemName}-shard-{TypeName}-{entity}"), ClusterShardingSettings.Create(system),
                new ByName());
        system.ActorOf(Props.Create(() => new Caller(region)));
    }

    private Props Owner(ActorSystem system, string resource, string lease) =>
        Props.Create(() => new Owner(settings, resource, TokenOf(system, lease)));

    /// <summary>The token of the lease that Akka holds. There is one lease instance per name and owner.</summary>
    private static Func<long> TokenOf(ActorSystem system, string lease)
    {
        var owner = Cluster.Cluster.Get(system).SelfAddress.HostPort();
        return () =>
            ((ConsensusLease)LeaseProvider.Get(system).GetLease(lease, "akka.coordination.lease.consensus", owner)).Token!.Value.Value;
    }

    private static async Task RunCommandsAsync(ActorSystem system)
    {
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)system).Provider).Transport;
        while (await Console.In.ReadLineAsync() is { } line)
        {
            if (line.Split(' ') is not [Cut, .. var ports])
                continue;
            foreach (var port in ports)
            {
                var address = Cluster.Cluster.Get(system).SelfAddress.WithPort(int.Parse(port, CultureInfo.InvariantCulture));
                await transport.ManagementCommand(new SetThrottle(address, ThrottleTransportAdapter.Direction.Both, Blackhole.Instance));
            }

            Console.WriteLine(Cut);
        }

        await system.Terminate();
    }

    /// <summary>Addresses each entity by its name, and gives it its own shard.</summary>
    private sealed class ByName : IMessageExtractor
    {
        public string EntityId(object message) => (string)message;

        public object EntityMessage(object message) => message;

        public string ShardId(object message) => (string)message;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }

    /// <summary>Sends each entity a message periodically, so that it starts wherever its shard is allocated.</summary>
    private sealed class Caller(IActorRef region) : UntypedActor, IWithTimers
    {
        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer(Self, Entities, TimeSpan.FromMilliseconds(200));

        protected override void OnReceive(object message)
        {
            foreach (var entity in (IReadOnlyList<string>)message)
                region.Tell(entity);
        }
    }

    private sealed class MemberCount : UntypedActor
    {
        private readonly HashSet<UniqueAddress> _up = [];

        protected override void PreStart() => Cluster.Cluster.Get(Context.System)
            .Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));

        protected override void OnReceive(object message)
        {
            var member = ((ClusterEvent.IMemberEvent)message).Member;
            if (member.Status == MemberStatus.Up ? _up.Add(member.UniqueAddress) : _up.Remove(member.UniqueAddress))
                Console.WriteLine($"{Members} {_up.Count}");
        }
    }
}
