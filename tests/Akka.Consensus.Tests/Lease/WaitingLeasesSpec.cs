using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Lease;
using Akka.Consensus.Tests.Clustering;
using Akka.Coordination;
using Xunit;

namespace Akka.Consensus.Tests.Lease;

/// <summary>What singletons and shards log while they wait for their leases. Their process reaches the group through a proxy.</summary>
[Trait("Tier", "gate")]
[SuppressMessage("Design", "CA1001", Justification = "xUnit calls DisposeAsync.")]
public sealed class WaitingLeasesSpec : IClassFixture<TestCluster>, IAsyncLifetime
{
    private const string Wrapped = "akka.coordination.lease.wrapped";
    private const string OfSingleton = "client-singleton-akka://client/user/";

    private static readonly string[] Shards = [.. "abcdefghij".Select(id => $"{id}")];

    private readonly RecordedLog _log;
    private readonly TestCluster _cluster;
    private readonly TcpProxy _proxy;
    private readonly ActorSystem _process;

    public WaitingLeasesSpec(TestCluster cluster)
    {
        _cluster = cluster;
        _proxy = new TcpProxy(Cluster.Cluster.Get(cluster.Node(0)).SelfAddress.Port!.Value, FreePorts.Take(1));
        _process = cluster.Outsider($$"""
            {{LeaseSpec.LeaseClass}}
            {{LeaseSpec.ConfigPath}}.lease-operation-timeout = 1s
            {{Wrapped}} { lease-class = "{{typeof(WrappingLease).AssemblyQualifiedName}}", lease-operation-timeout = 1s }
            akka {
              loglevel = INFO, loggers = [], stdout-loglevel = OFF
              actor.provider = cluster
              cluster.sharding { state-store-mode = ddata, retry-interval = 200ms, distributed-data.durable.keys = [] }
              consensus.client.contact-points = ["akka.tcp://consensus@127.0.0.1:{{_proxy.Port}}"]
            }
            """);
        _log = new RecordedLog(_process);
        _process.Settings.InjectTopLevelFallback(ClusterSingleton.DefaultConfig());
    }

    public Task InitializeAsync() => Cluster.Cluster.Get(_process).JoinAsync(Cluster.Cluster.Get(_process).SelfAddress).WaitAsync(Patience);

    [Fact]
    public async Task Without_a_quorum_they_should_share_one_error_and_start_when_it_returns()
    {
        _proxy.Refuse();
        var (singleton, stopped) = (StartSingleton("one"), StartSingleton("stopped"));
        var entities = AskShards("many");
        await UntilAsync(() => LeaseOwners.Of(_process).All.Count(owner => owner.WaitingSince is not null) == Shards.Length + 2);
        await stopped.Manager.GracefulStop(Patience);

        // The application's own calls still end at their timeout. Meanwhile the others time out as often.
        for (var i = 0; i < 3; i++)
            await Assert.ThrowsAsync<LeaseTimeoutException>(() => LeaseSpec.Lease(_process, "own").Acquire().WaitAsync(Patience));
        await UntilAsync(() => _log.Errors.Any(line => line.Contains("lease", StringComparison.Ordinal)));
        _proxy.Listen();

        await Task.WhenAll(entities, singleton.Started).WaitAsync(Patience);
        var errors = _log.Errors.Where(line => line.Contains("lease", StringComparison.Ordinal)).ToList();
        Assert.All(errors, line => Assert.Contains("keeps asking for its lease", line, StringComparison.Ordinal));
        Assert.InRange(errors.Count, 1, Shards.Length - 1);
        await UntilAsync(LeaseSpec.Lease(_cluster.Outsider(LeaseSpec.LeaseClass), OfSingleton + "stopped").Acquire);
    }

    [Fact]
    public async Task Shards_should_wait_for_another_holder_without_errors()
    {
        var other = _cluster.Outsider(LeaseSpec.LeaseClass);
        var held = Shards.Select(id => $"client-shard-taken-{id}").Append(OfSingleton + "taken")
            .Select(name => LeaseSpec.Lease(other, name)).ToList();
        Assert.DoesNotContain(false, await Task.WhenAll(held.Select(lease => lease.Acquire())));
        var entities = AskShards("taken");
        await UntilAsync(() => LeaseOwners.Of(_process).All.Count(owner => owner.WaitingSince is not null) == Shards.Length);

        // A singleton's manager logs each refusal as information, and asks as often as the shards.
        _ = StartSingleton("taken");
        await UntilAsync(() => _log.Events.Count(line => $"{line.Message}" == "Acquire lease result False") >= 3);
        Assert.False(entities.IsCompleted);
        await Task.WhenAll(held.Select(lease => lease.Release()));

        await entities.WaitAsync(Patience);
        Assert.DoesNotContain(_log.Errors, line => line.Contains("Failed to get lease", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_lease_that_wraps_ours_should_get_each_timeout()
    {
        _proxy.Refuse();

        _ = StartSingleton("wrapped", Wrapped);

        await UntilAsync(() => _log.Events.Count(line => line.Cause?.GetBaseException() is LeaseTimeoutException) >= 2);
    }

    public async Task DisposeAsync()
    {
        await LocalGroup.AbortAsync(_process);
        await _proxy.DisposeAsync();
    }

    private static LeaseUsageSettings Using(string lease) => new(lease, TimeSpan.FromMilliseconds(100));

    private (IActorRef Manager, Task Started) StartSingleton(string name, string lease = LeaseSpec.ConfigPath)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var settings = ClusterSingletonManagerSettings.Create(_process).WithLeaseSettings(Using(lease));
        return (_process.ActorOf(ClusterSingletonManager.Props(Props.Create(() => new Echo(started)), settings), name), started.Task);
    }

    private Task<string[]> AskShards(string type)
    {
        var region = ClusterSharding.Get(_process).Start(type, Props.Create(() => new Echo(null)),
            ClusterShardingSettings.Create(_process).WithLeaseSettings(Using(LeaseSpec.ConfigPath)), ClusteredHosts.ByText);
        return Task.WhenAll(Shards.Select(id => region.Ask<string>(id)));
    }

    private sealed class Echo(TaskCompletionSource? started) : UntypedActor
    {
        protected override void PreStart() => started?.TrySetResult();

        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class WrappingLease(LeaseSettings settings, ExtendedActorSystem system) : Coordination.Lease(settings)
    {
        private readonly ConsensusLease _inner = LeaseSpec.Lease(system, settings.LeaseName, settings.OwnerName);

        public override Task<bool> Acquire() => _inner.Acquire();

        public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => _inner.Acquire(leaseLostCallback);

        public override Task<bool> Release() => _inner.Release();

        public override bool CheckLease() => _inner.CheckLease();
    }
}
