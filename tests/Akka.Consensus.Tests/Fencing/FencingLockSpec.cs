using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Locks;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>Fencing end to end: a lock on three voters, and a resource that checks its tokens.</summary>
public sealed class FencingLockSpec
{
    [Fact(DisplayName = "An expired holder should be refused by every guard once the next holder has written")]
    public void A_holder_that_expired_should_be_refused() => ConsensusSimulation.Run(async sim =>
    {
        using var database = new SqlDatabase();
        var guard = new FencingGuard();
        var process = sim.Process("paused");
        var expired = await process.Locks.Get("fenced").AcquireAsync();
        guard.Accept(expired.Token);
        await database.WriteAsync("fenced", expired.Token);

        process.Pause();
        var locks = sim.Process("next").Locks;
        await using var next = await locks.Get("fenced").AcquireAsync();
        guard.Accept(next.Token);
        await database.WriteAsync("fenced", next.Token);

        var events = (await locks.ListEventsAsync(name: "fenced")).Events;
        Assert.Contains(events, e => e.Kind == LockEventKind.Lost && e.Token == expired.Token);
        Assert.Equal(LockState.Lost, expired.State);
        Assert.False(guard.TryAccept(expired.Token));
        var refusal = await Assert.ThrowsAsync<StaleTokenException>(() => database.WriteAsync("fenced", expired.Token));
        Assert.Equal(next.Token, refusal.Newest);
        await database.WriteAsync("fenced", next.Token);
        Assert.Equal([expired.Token.Value, next.Token.Value, next.Token.Value], database.Written());
    });
}
