using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Leases;
using Akka.Coordination;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Singletons and members that have no lease, or another implementation.</summary>
public sealed class WithoutOurLeaseSpec : ClusteredHosts
{
    [Theory]
    [InlineData(null, "/user/late has no lease")]
    [InlineData("other", "/user/late uses the lease other")]
    public async Task A_later_singleton_without_our_lease_should_stop_the_host(string? lease, string reason)
    {
        var host = await StartAsync(hocon: $"other.lease-class = \"{typeof(OtherLease).AssemblyQualifiedName}\"");
        var (system, stopping) = (host.System(), host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
        var state = MemberState.Of(system);
        var settings = ClusterSingletonManagerSettings.Create(ClusterSingleton.DefaultConfig().GetConfig("akka.cluster.singleton"));

        system.ActorOf(ClusterSingletonManager.Props(Props.Create<Runner>(),
            lease is null ? settings : settings.WithLeaseSettings(new LeaseUsageSettings(lease, Patience))), "late");

        await UntilAsync(() => stopping.IsCancellationRequested);
        Assert.StartsWith(reason, state.DownReason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("akka.cluster.sharding.use-lease = other", 20)]
    [InlineData("akka.cluster { sharding.use-lease = other, down-removal-margin = 3s }", 3)]
    public async Task Another_lease_should_keep_Akkas_margin(string hocon, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), ClusterOf(await StartAsync(hocon: hocon)).DowningProvider.DownRemovalMargin);

    [Fact]
    public async Task No_lease_should_be_taken_soon_after_the_downing_of_a_member_without_leases()
    {
        var host = await StartAsync(hocon: "akka.cluster.split-brain-resolver.stable-after = 1h");
        var (gate, cluster) = (LeaseGate.Of(host.System()), ClusterOf(host));
        await gate.WaitForMemberLockAsync(default).WaitAsync(Patience);
        using var plain = ActorSystem.Create("shop", $$"""
            akka { actor.provider = cluster, loggers = [], stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{FreePorts.Take(1)}} }
            {{Seed(FirstAddress)}}
            """);
        await UntilAsync(() => cluster.State.Members.Count == 2);

        cluster.Down(Cluster.Cluster.Get(plain).SelfAddress);

        await UntilAsync(() => cluster.State.Members.Count == 1 && !gate.IsOpen);
        await plain.Terminate();
    }

    private sealed class OtherLease(LeaseSettings settings) : Coordination.Lease(settings)
    {
        public override Task<bool> Acquire() => Task.FromResult(true);

        public override Task<bool> Acquire(Action<Exception> leaseLostCallback) => Acquire();

        public override Task<bool> Release() => Task.FromResult(true);

        public override bool CheckLease() => true;
    }
}
