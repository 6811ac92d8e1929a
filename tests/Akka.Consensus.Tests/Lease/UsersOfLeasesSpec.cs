using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Consensus.Lease;
using Akka.Event;
using Akka.Remote;
using Xunit;

namespace Akka.Consensus.Tests.Lease;

/// <summary>
/// Considers a member dead once the other members have sent many heartbeats since its last one. It uses no timeout, because all heartbeats
/// are late on a busy machine. Akka creates it by its type name.
/// </summary>
public sealed class RelativeFailureDetector : FailureDetector
{
    private const int Enough = 50;

    private static int _all;
    private int _last;

    /// <summary>The constructor that Akka calls.</summary>
    public RelativeFailureDetector(Config config, EventStream events)
    {
        // There is nothing to configure and nothing to publish.
    }

    public override bool IsAvailable => !IsMonitoring || Volatile.Read(ref _all) - Volatile.Read(ref _last) < Enough;

    public override bool IsMonitoring => Volatile.Read(ref _last) > 0;

    public override void HeartBeat() => Volatile.Write(ref _last, Interlocked.Increment(ref _all));
}

/// <summary>Voters that never mark a member as unreachable.</summary>
public sealed class NoDowningCluster : IAsyncLifetime
{
    public TestCluster Cluster { get; } = TestCluster.With("", "failure-detector.acceptable-heartbeat-pause = 1h");

    public Task InitializeAsync() => Cluster.InitializeAsync();

    public Task DisposeAsync() => Cluster.DisposeAsync();
}

/// <summary>
/// Akka features that use leases, run on this lease: a singleton on two members that both consider themselves the oldest, and the downing
/// strategy.
/// </summary>
public sealed class UsersOfLeasesSpec(NoDowningCluster trustful) : IClassFixture<NoDowningCluster>
{
    private readonly TestCluster _cluster = trustful.Cluster;

    [Fact(DisplayName = "With two oldest members, the second singleton should not start until the first has released the lease")]
    public async Task The_second_singleton_should_not_start_before_the_first_lets_go()
    {
        var (one, two) = (SingletonMember("one"), SingletonMember("two"));
        var infos = new Recorder<Info>().Listen(two);
        var leaseOfOne = LeaseSpec.Lease(one, "consensus-singleton-akka://consensus/user/only-one",
            Cluster.Cluster.Get(one).SelfAddress.HostPort());
        var (startOfOne, startOfTwo) = (new TaskCompletionSource<bool>(), new TaskCompletionSource<bool>());

        StartSingleton(one, "one", startOfOne, leaseOfOne);
        Assert.True(await startOfOne.Task.WaitAsync(Patience));
        StartSingleton(two, "two", startOfTwo, leaseOfOne);

        // A singleton manager reports a refusal only in its log.
        await infos.TakeAsync(2, info => $"{info.Message}" == "Acquire lease result False");
        Assert.False(startOfTwo.Task.IsCompleted);

        await CoordinatedShutdown.Get(one).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);

        Assert.False(await startOfTwo.Task.WaitAsync(Patience));
    }

    [Fact(DisplayName = "With lease-majority, a crashed member should be downed by the lease holder")]
    public async Task With_lease_majority_a_crashed_member_should_be_downed()
    {
        // The member with the lowest address is the cluster leader, and only the leader decides.
        var decider = _cluster.Member($$"""
            akka.remote.dot-netty.tcp.port = {{LowPort()}}
            akka.cluster {
              downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
              split-brain-resolver { active-strategy = lease-majority, stable-after = 1s }
              failure-detector.implementation-class = "{{typeof(RelativeFailureDetector).AssemblyQualifiedName}}"
              failure-detector.heartbeat-interval = 200ms
              split-brain-resolver.lease-majority.lease-implementation = "{{LeaseSpec.ConfigPath}}"
            }
            {{LeaseSpec.LeaseClass}}
            """);
        var crashing = _cluster.Member("""
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            akka.cluster.run-coordinated-shutdown-when-down = off
            """);
        await Task.WhenAll(UpAsync(decider), UpAsync(crashing));
        var removed = new TaskCompletionSource();
        var address = Cluster.Cluster.Get(crashing).SelfUniqueAddress;
        decider.ActorOf(Props.Create(() => new Removal(address, removed)));

        await crashing.Terminate();
        await removed.Task.WaitAsync(Patience * 2);

        Assert.Single(await ReplicatedLocks.Get(_cluster.Node(0)).ListAsync(ConsensusLease.LockNamePrefix + "consensus-akka-sbr"));
    }

    /// <summary>Each member is the oldest of its role, as in each half of a split cluster. The same path makes it one singleton.</summary>
    private ActorSystem SingletonMember(string role) => _cluster.Member($$"""
        akka {
          loglevel = INFO
          loggers = []
          stdout-loglevel = OFF
          cluster.roles = [{{role}}]
          cluster.singleton { use-lease = "{{LeaseSpec.ConfigPath}}", lease-retry-interval = 100ms }
        }
        {{LeaseSpec.LeaseClass}}
        """);

    private static void StartSingleton(ActorSystem member, string role, TaskCompletionSource<bool> started, ConsensusLease leaseOfOne)
    {
        member.Settings.InjectTopLevelFallback(ClusterSingleton.DefaultConfig());
        var settings = ClusterSingletonManagerSettings.Create(member).WithRole(role);
        var singleton = Props.Create(() => new OnlyOne(started, leaseOfOne));
        member.ActorOf(ClusterSingletonManager.Props(singleton, PoisonPill.Instance, settings), "only-one");
    }

    private static Task UpAsync(ActorSystem member)
    {
        var up = new TaskCompletionSource();
        Cluster.Cluster.Get(member).RegisterOnMemberUp(up.SetResult);
        return up.Task.WaitAsync(Patience);
    }

    /// <summary>A free port below those of the voters.</summary>
    private static int LowPort()
    {
        for (var port = FreePorts.Lowest - 1; ; port--)
        {
            using var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException)
            {
                // in use
            }
        }
    }

    /// <summary>The singleton. On start it reports whether the first member holds the lease.</summary>
    private sealed class OnlyOne(TaskCompletionSource<bool> started, ConsensusLease leaseOfOne) : UntypedActor
    {
        protected override void PreStart() => started.SetResult(leaseOfOne.CheckLease());

        protected override void OnReceive(object message) => Unhandled(message);
    }

    private sealed class Removal(UniqueAddress address, TaskCompletionSource removed) : UntypedActor
    {
        protected override void PreStart() => Cluster.Cluster.Get(Context.System)
            .Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.MemberRemoved));

        protected override void OnReceive(object message)
        {
            if (((ClusterEvent.MemberRemoved)message).Member.UniqueAddress == address)
                removed.TrySetResult();
        }
    }
}
