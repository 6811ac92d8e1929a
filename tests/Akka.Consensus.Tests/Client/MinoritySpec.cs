using Akka.Consensus.Locks;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests.Client;

/// <summary>Outside clients that reach all voters, while one voter is cut off from the other voters.</summary>
public sealed class MinoritySpec : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.ThatCanBeCut(TestCluster.QuickFailover);

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact(DisplayName = "A client should switch away from a contact that is cut off from the other voters, and keep its session")]
    public async Task A_client_should_leave_a_contact_that_is_cut_off()
    {
        var contact = _cluster.ContactOf(0);
        var locks = _cluster.Client($"contact-points = [\"{contact}\"], session-ttl = 120s");
        await using var before = await locks.Get("minority/before").AcquireAsync(Patience);
        await UntilAsync(async () => (await locks.GetStatusAsync()).Members.All(m => m.Address is not null));

        await _cluster.SetThrottleAsync(_cluster.Node(0), ThrottleTransportAdapter.Direction.Both, Blackhole.Instance);
        await using var after = await locks.Get("minority/after").AcquireAsync(Patience);

        Assert.Equal(LockState.Held, after.State);
        Assert.True(await before.ConfirmAsync());
    }
}
