using Akka.Actor;
using Akka.Consensus.Lease;
using Akka.Consensus.Tests.Owners;
using Akka.Coordination;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests.Lease;

/// <summary>Leases of a process that is cut off from the cluster for a while.</summary>
[Collection(OwnersCluster.Name)]
public sealed class CutOffSpec(OwnersCluster owners)
{
    [Fact(DisplayName = "A partitioned process should detect the loss by its own clock, and later acquire the lease again")]
    public async Task A_process_that_is_cut_off_should_be_told_by_its_own_clock()
    {
        var process = Process("""
            akka.consensus.client.session-ttl = 10s
            """);
        var (lease, other) = (LeaseSpec.Lease(process, "cut-off"), LeaseSpec.Lease(Process(), "cut-off"));
        var told = new Losses();
        Assert.True(await lease.Acquire(told.Add));
        var token = lease.Token!.Value;

        await owners.CutAsync(process);
        await told.FirstAsync();
        Assert.False(lease.CheckLease());
        await UntilAsync(other.Acquire);

        await owners.HealAsync(process);
        await UntilAsync(async () => !await AcquireIfReachableAsync(lease));
        Assert.False(lease.CheckLease());
        Assert.True(await other.Release());
        await UntilAsync(() => AcquireIfReachableAsync(lease));
        Assert.True(lease.Token > token);
        Assert.Equal(1, told.Count);
    }

    [Fact(DisplayName = "A grant that arrives after the acquire timed out should be released, although the session stays open")]
    public async Task What_is_granted_too_late_should_be_given_back()
    {
        var process = Process($$"""
            akka.consensus.client.session-ttl = 60s
            {{LeaseSpec.ConfigPath}}.lease-operation-timeout = 5s
            """);
        var (kept, late, other) = (LeaseSpec.Lease(process, "kept"), LeaseSpec.Lease(process, "late"), LeaseSpec.Lease(Process(), "late"));
        await UntilAsync(() => AcquireIfReachableAsync(kept));

        // The request arrives, but the response does not.
        await owners.CutAsync(process, ThrottleTransportAdapter.Direction.Receive);
        await Assert.ThrowsAsync<LeaseTimeoutException>(() => late.Acquire());
        Assert.False(late.CheckLease());
        await UntilAsync(async () => (await owners.First.ListAsync(ConsensusLease.LockNamePrefix + "late")).Count == 1);
        Assert.False(await other.Acquire());

        await owners.HealAsync(process);
        await UntilAsync(other.Acquire);
        Assert.False(late.CheckLease());
        Assert.True(kept.CheckLease());
    }

    [Fact]
    public async Task An_acquire_should_not_be_refused_because_of_an_earlier_one_that_timed_out()
    {
        var process = Process($$"""
            akka.consensus.client.session-ttl = 10m
            akka.consensus.client.request-timeout = 1s
            {{LeaseSpec.ConfigPath}} { lease-operation-timeout = 5m, heartbeat-timeout = 10m }
            """);
        var (kept, late) = (LeaseSpec.Lease(process, "kept too"), LeaseSpec.Lease(process, "asked twice"));
        Assert.True(await kept.Acquire());

        // The requests arrive, the answers do not: the first is granted, and so the second is refused.
        await owners.CutAsync(process, ThrottleTransportAdapter.Direction.Receive);
        var acquired = late.Acquire();

        // These end after one and a half request timeouts, while the lease waits for the answer to its second request.
        var locks = ReplicatedLocks.Get(process);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.Get("first").TryAcquireAsync());
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.ListAsync(timeout: TimeSpan.FromMilliseconds(500)));
        await owners.HealAsync(process);

        Assert.True(await acquired);
    }

    private ActorSystem Process(string config = "") => owners.Cluster.Outsider(LeaseSpec.LeaseClass + config);

    private static async Task<bool> AcquireIfReachableAsync(ConsensusLease lease)
    {
        try
        {
            return await lease.Acquire();
        }
        catch (LeaseTimeoutException)
        {
            return false;
        }
    }
}
