using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>One voter that is left of three.</summary>
public sealed class WithoutAQuorumSpec : IAsyncLifetime
{
    private readonly TestCluster _cluster = new();

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "Without a quorum an eventual read should be answered with what was there, and a linearizable one not")]
    public async Task An_eventual_read_should_be_answered()
    {
        // The time to live counts by the log: without a quorum no session ends.
        var locks = _cluster.Client($"contact-points = [\"{_cluster.ContactOf(0)}\"], session-ttl = 1h");
        var held = await locks.Get("left").AcquireAsync(Patience);
        await _cluster.UntilAppliedAsync(0, locks.Seen);

        await Task.WhenAll(_cluster.Node(1).Terminate(), _cluster.Node(2).Terminate());
        var seen = Assert.Single(await locks.ListAsync("left", Consistency.Eventual, Patience));
        var refusal = await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.ListAsync("left",
            timeout: TimeSpan.FromSeconds(2)));

        Assert.Equal(held.Token, seen.Token);
        Assert.NotEmpty(refusal.Message);
    }
}
