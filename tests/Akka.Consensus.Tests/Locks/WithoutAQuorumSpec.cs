using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>Only one of three voters is left.</summary>
public sealed class WithoutAQuorumSpec : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.With(TestCluster.QuickFailover);

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "Without a quorum an eventual read should return the last state, and a linearizable read should fail")]
    public async Task An_eventual_read_should_be_answered()
    {
        // Sessions expire through the log, so none ends without a quorum.
        var locks = _cluster.Client($"contact-points = [\"{_cluster.ContactOf(0)}\"], session-ttl = 1h");
        var held = await locks.Get("left").AcquireAsync(Patience);
        await _cluster.UntilAppliedAsync(locks.Seen);

        await Task.WhenAll(_cluster.StopAsync(1), _cluster.StopAsync(2));
        var seen = Assert.Single(await locks.ListAsync("left", Consistency.Eventual, Patience));
        var refusal = await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.ListAsync("left",
            timeout: TimeSpan.FromSeconds(2)));

        Assert.Equal(held.Token, seen.Token);
        Assert.NotEmpty(refusal.Message);
    }
}
