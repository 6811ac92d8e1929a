using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.Tests;

/// <summary>Where the voters have a secret for operators, nobody else takes anything away from others.</summary>
public sealed class OperatorSecretSpec
{
    [Fact(DisplayName = "Without the operators' secret a client should neither take a lock away nor end a session, and be told what it "
        + "lacks; with it it should")]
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
