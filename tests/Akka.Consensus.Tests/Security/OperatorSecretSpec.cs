using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>When the voters have an operator secret, only operators can revoke locks and end the sessions of others.</summary>
public sealed class OperatorSecretSpec
{
    [Fact(DisplayName = "Revoking a lock or ending a session should require the operator secret, and the error should name the setting")]
    public async Task Only_operators_should_take_things_away()
    {
        await using var cluster = TestCluster.With("operator-secret = \"only operators know it\"");
        await cluster.InitializeAsync();
        var operators = ReplicatedLocks.Get(cluster.Node(0));
        var holder = ReplicatedLocks.Get(cluster.Node(1));
        var stranger = cluster.Client();
        await using var held = await holder.Get("taken").AcquireAsync(Patience);
        var session = (await operators.DescribeAsync("taken", Patience)).Holders.Single().Request.Session.Value;

        var refusal = await Assert.ThrowsAsync<UnauthorizedAccessException>(() => stranger.ForceReleaseAsync("taken", held.Token, "me",
            Patience));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => stranger.EndSessionAsync(session, "me", Patience));

        Assert.Contains("operator-secret", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(LockState.Held, held.State);
        Assert.False(await operators.EndSessionAsync(session + 1_000_000, "ops", Patience));
        Assert.True(await operators.EndSessionAsync(session, "ops", Patience));
        await using var next = await stranger.Get("taken").AcquireAsync(Patience);
        while (held.State != LockState.Lost)
            await Task.Yield();
        Assert.Equal("ops", held.Loss?.By);
    }
}
