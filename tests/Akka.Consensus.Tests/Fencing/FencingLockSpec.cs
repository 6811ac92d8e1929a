using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Akka.Consensus.Locks;
using Akka.Consensus.Tests.DistributedLock;
using Xunit;

namespace Akka.Consensus.Tests.Fencing;

/// <summary>Fencing end to end: a lock on three voters, and a resource that checks its tokens.</summary>
[Collection(nameof(SharedCluster))]
public sealed class FencingLockSpec(TestCluster cluster)
{
    [Fact(DisplayName = "An expired holder should be refused by every guard once the next holder has written")]
    public async Task A_holder_that_expired_should_be_refused()
    {
        using var database = new SqlDatabase();
        var guard = new FencingGuard();
        var process = cluster.Outsider("akka.consensus.client.session-ttl = 3s");
        var expired = await ReplicatedLocks.Get(process).Get("fenced").AcquireAsync(Patience);
        guard.Accept(expired.Token);
        await database.WriteAsync("fenced", expired.Token);

        // A process that terminates in order would close its session.
        ((ExtendedActorSystem)process).Abort();
        var locks = cluster.Client();
        await using var next = await locks.Get("fenced").AcquireAsync(Patience);
        guard.Accept(next.Token);
        await database.WriteAsync("fenced", next.Token);

        var events = (await locks.ListEventsAsync(name: "fenced")).Events;
        Assert.Contains(events, e => e.Kind == LockEventKind.Lost && e.Token == expired.Token);
        await UntilAsync(() => expired.State == LockState.Lost);
        Assert.False(guard.TryAccept(expired.Token));
        var refusal = await Assert.ThrowsAsync<StaleTokenException>(() => database.WriteAsync("fenced", expired.Token));
        Assert.Equal(next.Token, refusal.Newest);
        await database.WriteAsync("fenced", next.Token);
        Assert.Equal([expired.Token.Value, next.Token.Value, next.Token.Value], database.Written());
    }
}
