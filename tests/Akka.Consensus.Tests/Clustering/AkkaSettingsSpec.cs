using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Internals;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Management;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>What works with plain Akka works with <c>WithConsensusClustering</c>, or is reported.</summary>
[Trait("Tier", "gate")]
public sealed class AkkaSettingsSpec : ClusteredHosts
{
    [Theory]
    [InlineData("akka.cluster.min-nr-of-members = 3")]
    [InlineData("akka.cluster.role.any.min-nr-of-members = 3")]
    public async Task Voters_should_join_a_founder_that_waits_for_more_members(string setting)
    {
        Voters = 3;
        IHost[] hosts = [await StartAsync(hocon: setting), await StartAsync(hocon: setting), await StartAsync(hocon: setting)];

        await UntilUpAsync(hosts);
    }

    [Fact]
    public async Task The_log_should_form_the_cluster_if_Akka_Management_runs_without_Cluster_Bootstrap() =>
        await UntilUpAsync(await StartAsync(akka => akka.WithAkkaManagement("127.0.0.1", FreePorts.Take(1), "127.0.0.1")));

    [Fact]
    public async Task The_seed_nodes_should_stay_in_Akkas_settings()
    {
        var seed = $"akka.tcp://shop@127.0.0.1:{NextPort}";
        var host = await StartAsync(hocon: $"akka.cluster.seed-nodes = [\"{seed}\"]");

        await UntilUpAsync(host);

        Assert.Equal([Address.Parse(seed)], Cluster.Cluster.Get(host.System()).Settings.SeedNodes);
        Assert.DoesNotContain(Warnings, line => line.Contains("seed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Two_roles_should_each_run_a_singleton_and_a_shard_of_the_same_name()
    {
        IHost[] hosts = [await StartWithRoleAsync("billing"), await StartWithRoleAsync("shipping")];

        foreach (var actor in hosts.SelectMany(host => new[] { Find<Runner>(host), Find<ShardRegion>(host) }))
            Assert.True((await actor.Ask<IActorRef>("a", Patience)).Path.Address.HasLocalScope);
        Assert.False(await LeaseOfEarlierRelease(hosts[0]).Acquire());

        Task<IHost> StartWithRoleAsync(string role) => StartAsync(akka => akka
            .WithSingleton<Runner>("one", Props.Create<Runner>(), new() { Role = role })
            .WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText,
                new() { Role = role, StateStoreMode = StateStoreMode.DData }), role: role);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_lease_that_an_earlier_release_keeps_should_be_reported_until_it_is_free()
    {
        var host = await StartAsync(hocon: "akka.consensus.client.session-ttl = 5s");
        await UntilUpAsync(host);
        var (system, earlier) = (host.System(), LeaseOfEarlierRelease(host));
        Assert.True(await earlier.Acquire());
        var holder = (await ReplicatedLocks.Get(system).ListAsync())[0].Holder;

        system.ActorOf(ClusterSingletonManager.Props(Props.Empty, ClusterSingletonManagerSettings.Create(system).WithRole("any")), "one");

        await UntilAsync(() => Warnings.Any(line => line.StartsWith("/user/one cannot start", StringComparison.Ordinal)));
        var report = await SessionHealthAsync();
        Assert.Equal(HealthStatus.Degraded, report.Status);
        Assert.Contains(holder, report.Description, StringComparison.Ordinal);
        await earlier.Release();
        await UntilAsync(async () => (await SessionHealthAsync()).Status == HealthStatus.Healthy);

        async Task<HealthReportEntry> SessionHealthAsync() =>
            (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["akka.consensus.session"];
    }

    [Fact]
    public async Task Each_shard_should_have_a_lease_of_its_own_whatever_its_id()
    {
        var host = await StartAsync(akka => akka.WithShardRegion<Runner>("order", _ => Props.Create<Runner>(), ByText, InDistributedData)
            .WithShardRegion<ShardRegion>("order-item", _ => Props.Create<Runner>(), ByText, InDistributedData));

        long[] tokens = [await TokenAsync<Runner>("item-1"), await TokenAsync<ShardRegion>("1"), await TokenAsync<Runner>(new('x', 500))];

        Assert.Distinct([.. tokens, await TokenAsync<Runner>("\ud83d")]);

        async Task<long> TokenAsync<TKey>(string id) => await (await Find<TKey>(host).Ask<IActorRef>(id, Patience))
            .Ask<long>((IActorContext context) => context.Sender.Tell(context.GetFencingToken().Value), Patience);
    }

    [Theory]
    [InlineData("akka.consensus.client.session-ttl = 10m")]
    [InlineData("akka.cluster { singleton.singleton-name = other, sharding.guardian-name = other }")]
    [InlineData("""
        akka.cluster.sharding.coordinator-singleton = own
        own { singleton-name = singleton, role = "", hand-over-retry-interval = 1s, consider-app-version = off }
        """)]
    public async Task A_shard_should_run_with(string setting)
    {
        var host = await StartAsync(akka => akka.WithShardRegion<Runner>("many", _ => Props.Create<Runner>(), ByText, InDistributedData),
            setting);

        Assert.Equal("a", (await Find<Runner>(host).Ask<IActorRef>("a", Patience)).Path.Name);
    }

    [Fact]
    public async Task A_coordinator_on_the_in_memory_journal_should_cause_one_warning()
    {
        await UntilUpAsync(await StartAsync(akka => akka
            .WithShardRegion<Runner>("replicated", _ => Props.Create<Runner>(), ByText, InDistributedData)
            .WithShardRegion<ShardRegion>("default", _ => Props.Create<Runner>(), ByText, new())));

        var warnings = Warnings.Where(line => line.Contains("in-memory journal", StringComparison.Ordinal));
        await UntilAsync(warnings.Any);
        Assert.Contains("'default'", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Akkas_default_timeout_for_system_messages_should_cause_a_warning()
    {
        const string Key = "akka.remote.initial-system-message-delivery-timeout";

        await StartAsync(akka => akka.AddHocon($"{Key} = 3m", HoconAddMode.Prepend));

        await UntilAsync(() => Warnings.Any(line => line.Contains($"Set {Key} = 1d", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_member_without_workarounds_should_tell_its_peers_and_be_healthy()
    {
        var host = await StartAsync(hocon: $"akka.consensus.akka-workarounds = off\n{Seed(NextAddress)}");
        var locks = ReplicatedLocks.Get(host.System());

        await UntilAsync(async () => (await ValuesAsync(ClusterLocks.ViewPrefix)).Any());

        Assert.False(ClusterLocks.RetainsMessages(Assert.Single(await ValuesAsync(ClusterLocks.MemberPrefix))));
        var guardian = host.System().FindLocal("system", "cluster", "core", "daemon", "downingProvider");
        Assert.Equal(["downing", "view"], guardian.Children().Select(child => child.Path.Name).Order());
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Entries["akka.consensus.session"].Status);

        async Task<IEnumerable<string>> ValuesAsync(string prefix) =>
            (await locks.ListAsync(timeout: Patience))
                .Where(held => held.Name.StartsWith(prefix, StringComparison.Ordinal)).Select(held => held.Value!);
    }

    [Fact]
    public async Task The_providers_lock_names_should_be_refused()
    {
        var locks = ReplicatedLocks.Get((await StartAsync()).System());

        Assert.Throws<ArgumentException>(() => locks.Get("akka.cluster/x"));
        Assert.Throws<ArgumentException>(() => locks.GetSemaphore("akka.cluster/x", 2));
        Assert.Throws<ArgumentException>(() => locks.GetAll([new("a"), new("akka.cluster/x")]));
    }

    /// <summary>Outside an actor, a lease takes the one lock that release 0.4 takes for a singleton.</summary>
    private static Coordination.Lease LeaseOfEarlierRelease(IHost host) =>
        LeaseProvider.Get(host.System()).GetLease("shop-singleton-akka://shop/user/one", "akka.coordination.lease.consensus", "earlier");
}
