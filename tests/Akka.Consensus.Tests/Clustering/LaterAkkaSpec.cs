using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Hosting;
using Akka.Consensus.Lease;
using Akka.Coordination;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Changes that any patch release of Akka.NET may make. None leads to two instances, and health names each that matters.</summary>
[Trait("Tier", "gate")]
public sealed class LaterAkkaSpec : ClusteredHosts
{
    private const string LeasePath = "akka.coordination.lease.consensus";
    private const string Version = "Akka.NET 1.5.";

    // The ends of the names of the leases of the singleton, and of the shard "a".
    private const string OfSingleton = "/one";
    private const string OfShard = "many-a";

    [Fact]
    public Task Renamed_private_types_should_turn_off_only_their_workarounds() => new AlteredAkka(
        ("Akka.Remote", "ReliableDeliverySupervisor"),
        ("Akka.Cluster.Sharding", "ShardCoordinator/HandOff"),
        ("Akka.Cluster.Sharding", "Shard")).RunAsync(RunWithRenamedTypesAsync);

    [Theory]
    [InlineData(true, typeof(PoolLease))]
    [InlineData(false, typeof(PoolLease))]
    [InlineData(true, typeof(LatePoolLease))]
    [InlineData(false, typeof(LatePoolLease))]
    public async Task An_actor_whose_lease_is_acquired_on_another_thread_should_never_start(bool isSingleton, Type lease)
    {
        var hosts = await StartTwoAsync(akka =>
        {
            akka.AddHocon($"{LeasePath}.lease-class = \"{lease.AssemblyQualifiedName}\"", HoconAddMode.Prepend);
            AddRegion(isSingleton ? AddSingleton(akka) : akka);
        });

        var answer = (isSingleton ? Find<Runner>(hosts[0]) : Find<ShardRegion>(hosts[0])).Ask<IActorRef>("a");

        // Akka tries again only after a refusal.
        await UntilAsync(() => answer.IsCompleted || Warnings.Count(line => line == PoolLease.Attempt) > 2);
        Assert.False(answer.IsCompleted, "An instance runs, although nothing would stop it at a loss.");
        await UntilDegradedAsync(hosts, Version, "not recognized");
        await AssertOwnLeasesWorkAsync(hosts);
        Assert.DoesNotContain(await ReplicatedLocks.Get(hosts[0].System()).ListAsync(), held => PoolLease.IsAffected(held.Name));
        Assert.False(answer.IsCompleted);
    }

    [Theory]
    [InlineData(typeof(PoolLease))]
    [InlineData(typeof(StaleCellLease))]
    public async Task A_recognized_shard_should_run_under_another_lease_name_and_release_it_from_another_thread(Type type)
    {
        var host = await StartAsync(akka => akka
            .AddHocon($"{LeasePath}.lease-class = \"{type.AssemblyQualifiedName}\"", HoconAddMode.Prepend)
            .WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData));
        var entity = await Find<ShardRegion>(host).Ask<ActorRefWithCell>("with-hyphen", Patience);
        var locks = ReplicatedLocks.Get(host.System());
        var leases = (await locks.ListAsync()).Where(held => held.Name.EndsWith("hyphen", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(leases);

        entity.Parent.Stop();

        // A repeated message of the coordinator may start the shard again, under a new token.
        await UntilAsync(async () => !(await locks.ListAsync()).Any(held => leases.Exists(lease => lease.Token == held.Token)));
    }

    private static async Task RunWithRenamedTypesAsync()
    {
        var spec = new LaterAkkaSpec();
        try
        {
            var hosts = await spec.StartTwoAsync(akka => AddRegion(AddSingleton(akka)));

            await AssertStopsAtLossAsync<Runner>(hosts, OfSingleton);
            await AssertStopsAtLossAsync<ShardRegion>(hosts, OfShard);
            await AssertNoneRetainsAsync(hosts);
            foreach (var host in hosts)
                await UntilDegradedAsync([host], Version, "system message retention", "hand-off confirmation");
        }
        finally
        {
            await spec.DisposeAsync();
        }
    }

    private static async Task AssertStopsAtLossAsync<TKey>(IHost[] hosts, string leaseSuffix)
    {
        var actor = await FindOnlyInstanceAsync<TKey>(hosts, "a");
        var child = await actor.Ask<IActorRef>((IActorContext c) => c.Sender.Tell(c.ActorOf<Runner>()), Patience);
        var gate = new TaskCompletionSource();
        await Runner.BlockAsync(actor, gate.Task);
        var hasBegun = false;
        actor.Tell((IActorContext _) => { hasBegun = true; });
        var locks = ReplicatedLocks.Get(hosts[0].System());
        var lease = Assert.Single(await locks.ListAsync(), held => held.Name.EndsWith(leaseSuffix, StringComparison.Ordinal));

        await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");

        await child.WatchAsync().WaitAsync(Patience);
        gate.SetResult();
        await actor.WatchAsync().WaitAsync(Patience);
        Assert.False(hasBegun);
        await UntilAsync(() =>
        {
            Find<TKey>(hosts[0]).Tell("a");
            return hosts.Select(host => ((ExtendedActorSystem)host.System()).Provider.RootGuardian.GetChild(actor.Path.Elements))
                .Any(next => next is ActorRefWithCell && !next.Equals(actor));
        });
    }

    private static async Task AssertNoneRetainsAsync(IHost[] hosts)
    {
        var locks = ReplicatedLocks.Get(hosts[0].System());
        List<string?> values = [];
        await UntilAsync(async () =>
        {
            var all = await locks.ListAsync();
            values = [.. all.Where(l => l.Name.StartsWith(ClusterLocks.MemberPrefix, StringComparison.Ordinal)).Select(l => l.Value)];
            return values.Count == hosts.Length;
        });
        Assert.All(values, value => Assert.StartsWith("up", value, StringComparison.Ordinal));
    }

    // These names have the form of the name of a shard's lease.
    private static async Task AssertOwnLeasesWorkAsync(IHost[] hosts)
    {
        var entity = await FindOnlyInstanceAsync<ShardRegion>(hosts, "b");

        Assert.True(await AcquireAsync(hosts[0].System(), "shop-shard-many-backup-1"));
        Assert.True(await entity.Ask<bool>(
            (IActorContext c) => { _ = AcquireAsync(c.System, "shop-shard-many-backup-2").PipeTo(c.Sender); }, Patience));

        static Task<bool> AcquireAsync(ActorSystem system, string name) =>
            LeaseProvider.Get(system).GetLease(name, LeasePath, Cluster.Cluster.Get(system).SelfAddress.HostPort()).Acquire();
    }

    /// <summary>Asks through every member, and returns the reference that is local to the instance.</summary>
    private static async Task<IActorRef> FindOnlyInstanceAsync<TKey>(IHost[] hosts, string id)
    {
        var answers = await Task.WhenAll(hosts.Select(host => Find<TKey>(host).Ask<IActorRef>(id, Patience)));
        return Assert.Single(answers, answer => answer is ActorRefWithCell);
    }

    private static Task UntilDegradedAsync(IHost[] anyOf, params string[] texts)
    {
        HealthReportEntry[] seen = [];
        return UntilAsync(async () => (seen = await Task.WhenAll(anyOf.Select(CheckAsync))).Any(NamesProblem),
            () => string.Join(", ", seen.Select(health => $"{health.Status}: {health.Description}")));

        bool NamesProblem(HealthReportEntry health) =>
            health.Status == HealthStatus.Degraded && texts.All(text => health.Description!.Contains(text, StringComparison.Ordinal));

        static async Task<HealthReportEntry> CheckAsync(IHost host) => (await host.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == SessionHealthCheck.Name)).Entries[SessionHealthCheck.Name];
    }

    private static AkkaConfigurationBuilder AddSingleton(AkkaConfigurationBuilder akka) =>
        akka.WithSingleton<Runner>("one", Props.Create<Runner>());

    private static void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData);

    private async Task<IHost[]> StartTwoAsync(Action<AkkaConfigurationBuilder> configure)
    {
        const string Hocon = $"akka.cluster.sharding.rebalance-interval = 1h\n{LeasePath}.lease-operation-timeout = 1m";
        IHost[] hosts = [await StartAsync(configure, Hocon), await StartAsync(configure, Hocon)];
        await UntilUpAsync(hosts);
        return hosts;
    }

    /// <summary>Keeps the names, but creates even the lease on a thread of the pool.</summary>
    private sealed class LatePoolLease(LeaseSettings settings, ExtendedActorSystem system) : PoolLease(settings, system)
    {
        private readonly Lazy<ConsensusLease> _lease = new(() => new(settings, system));

        protected override ConsensusLease Inner => _lease.Value;
    }

    /// <summary>Releases on a thread that has the cell of another actor. Akka.TestKit leaves such threads in the pool.</summary>
    private sealed class StaleCellLease(LeaseSettings settings, ExtendedActorSystem system) : PoolLease(settings, system)
    {
        private readonly ActorCell _cell = ((LocalActorRef)system.Guardian).Cell;

        protected override Task<bool> ReleaseOnPool()
        {
            Task<bool>? released = null;
            _cell.UseThreadContext(() => released = Inner.Release());
            return released!;
        }
    }

    /// <summary>Acquires for the singleton and one shard on a thread of the pool, as Akka would after an <c>await</c>.</summary>
    private class PoolLease(LeaseSettings settings, ExtendedActorSystem system) : Coordination.Lease(settings)
    {
        public const string Attempt = "A lease is acquired on a thread of the pool.";

        protected virtual ConsensusLease Inner { get; } =
            new(new LeaseSettings($"new-{settings.LeaseName}", "new", settings.TimeoutSettings, settings.LeaseConfig), system);

        public static bool IsAffected(string name) =>
            name.EndsWith(OfSingleton, StringComparison.Ordinal) || name.EndsWith(OfShard, StringComparison.Ordinal);

        public override Task<bool> Acquire() => Acquire(null);

        public override Task<bool> Acquire(Action<Exception>? leaseLostCallback)
        {
            if (!IsAffected(Settings.LeaseName))
                return Inner.Acquire(leaseLostCallback);
            system.Log.Warning(Attempt);
            return Task.Run(() => Inner.Acquire(leaseLostCallback));
        }

        // A shard blocks on this while it stops. After the test no voter responds, so it would block until the lease's timeout.
        public override Task<bool> Release() =>
            ((LocalActorRef)system.Guardian).Cell.IsTerminated ? Task.FromResult(true) : Task.Run(ReleaseOnPool);

        public override bool CheckLease() => Inner.CheckLease();

        protected virtual Task<bool> ReleaseOnPool() => Inner.Release();
    }
}
