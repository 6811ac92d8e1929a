using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Lease;
using Akka.Coordination;
using Xunit;

namespace Akka.Consensus.Tests.Lease;

/// <summary>Leases of processes outside the cluster, including when they cannot reach it.</summary>
public sealed class OutsideLeaseSpec(TestCluster cluster) : LeaseSpec(cluster), IClassFixture<TestCluster>
{
    protected override ActorSystem First => field ??= Fresh();

    protected override ActorSystem Second => field ??= Fresh();

    protected override ActorSystem Fresh(string config = "") => Cluster.Outsider(LeaseClass + config);

    [Fact(DisplayName = "With an unreachable cluster, an acquire should time out after the operation timeout and hold nothing")]
    public async Task Without_a_cluster_an_acquire_should_end_in_time()
    {
        var lease = Lease(Fresh($$"""
            akka.consensus.client.contact-points = ["akka.tcp://consensus@127.0.0.1:1"]
            {{ConfigPath}}.lease-operation-timeout = 500ms
            """), "nobody");

        await Assert.ThrowsAsync<LeaseTimeoutException>(() => lease.Acquire().WaitAsync(Patience));

        Assert.False(lease.CheckLease());
        Assert.True(await lease.Release());
    }

    [Fact(DisplayName = "An empty name should be rejected, and long names that differ only at their end should be different leases")]
    public async Task Any_name_but_the_empty_one_should_work()
    {
        var longest = new string('x', 512 - ConsensusLease.LockNamePrefix.Length);

        foreach (var end in new[] { "", "a", "b" })
            Assert.True(await Lease(First, longest + end).Acquire());
        Assert.False(await Lease(Second, longest + "a").Acquire());
        Assert.Single(await ReplicatedLocks.Get(First).ListAsync(ConsensusLease.LockNamePrefix + longest));
        Assert.Throws<ArgumentException>(() => Make(""));
    }

    [Fact(DisplayName = "A heartbeat-timeout that is shorter than the session TTL should be rejected")]
    public void A_heartbeat_timeout_that_cannot_be_kept_should_be_refused()
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Make("x", heartbeatTimeout: TimeSpan.FromSeconds(59)));

        Assert.Contains("session-ttl", refusal.Message, StringComparison.Ordinal);
        Assert.NotNull(Make("x", heartbeatTimeout: TimeSpan.FromSeconds(60)));
    }

    private ConsensusLease Make(string name, TimeSpan? heartbeatTimeout = null)
    {
        var times = new TimeoutSettings(TimeSpan.FromSeconds(1), heartbeatTimeout ?? TimeSpan.FromMinutes(2), TimeSpan.FromSeconds(5));
        return new ConsensusLease(new LeaseSettings(name, "127.0.0.1:4053", times, Config.Empty), (ExtendedActorSystem)First);
    }
}
