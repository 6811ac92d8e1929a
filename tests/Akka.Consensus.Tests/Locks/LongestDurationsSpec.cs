using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Xunit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The arguments of one call must not make other callers in the process lose their locks. They all share the session.</summary>
public sealed class LongestDurationsSpec(TestCluster cluster) : IClassFixture<TestCluster>
{
    [Fact(DisplayName = "The longest durations should mean no limit, and should not cause the loss of any lock")]
    public async Task The_longest_durations_should_mean_no_limit()
    {
        var locks = cluster.Client();
        await using var kept = await locks.Get("longest/kept").AcquireAsync(Patience);
        foreach (var longest in new[] { TimeSpan.MaxValue, Timeout.InfiniteTimeSpan, TimeSpan.FromDays(4000) })
        {
            await using (var held = await locks.Get("longest/held", new LockOptions { MaxHold = longest }).AcquireAsync(longest))
            {
                Assert.Equal(LockState.Held, held.State);
                Assert.True(await held.ConfirmAsync(longest));
            }

            Assert.Contains(await locks.ListAsync(timeout: longest), l => l.Name == "longest/kept");
            Assert.NotEmpty((await locks.GetStatusAsync(longest)).Members);
            Assert.False(await locks.ForceReleaseAsync("longest/held", new FencingToken(1), "nobody", longest));
        }

        Assert.True(await kept.ConfirmAsync());
    }

    [Fact(DisplayName = "An invalid duration should be rejected at the call")]
    public async Task A_duration_that_makes_no_sense_should_be_refused()
    {
        var locks = cluster.Client();
        var negative = TimeSpan.FromSeconds(-5);

        Assert.Throws<ArgumentOutOfRangeException>(() => locks.Get("refused", new LockOptions { MaxHold = TimeSpan.MinValue }));
        Assert.Throws<ArgumentOutOfRangeException>(() => locks.Get("refused", new LockOptions { Delay = TimeSpan.MaxValue }));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => locks.Get("refused").AcquireAsync(negative));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => locks.ListAsync(timeout: negative));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => locks.ForceReleaseAsync("refused", new FencingToken(1), "me",
            negative));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => locks.GetElection("refused").CampaignAsync("me", negative));
    }

    [Fact(DisplayName = "A call that the client actor cannot execute should fail without affecting other calls")]
    public async Task A_call_that_cannot_be_carried_out_should_fail_alone()
    {
        var system = cluster.Outsider();
        var locks = ReplicatedLocks.Get(system);
        await using var kept = await locks.Get("alone/kept").AcquireAsync(Patience);
        var client = system.ActorSelection("/system/consensus-client");
        var (first, second) = (Asked(), Asked());
        client.Tell(first);
        client.Tell(second);

        await Assert.ThrowsAsync<ArgumentException>(() => second.Result.Task.WaitAsync(Patience));
        Assert.True(await kept.ConfirmAsync());
        await kept.ReleaseAsync();
        await using var granted = (await first.Result.Task.WaitAsync(Patience)).Handle;
        Assert.Equal(LockState.Held, granted?.State);

        // Two acquires with the same number, which the public API cannot produce. The first waits for the lock, so it is pending when the
        // second arrives.
        static AcquireCall Asked() => new(1L << 50, new Acquire("alone/kept", Waits: true), new AcquireTerms(), new LockOwner(),
            Queued: null, new(TaskCreationOptions.RunContinuationsAsynchronously));
    }

    [Fact(DisplayName = "A commit should accept TimeSpan.MaxValue as its timeout, and reject a negative one")]
    public async Task A_transaction_may_be_waited_for_as_long_as_anybody_likes()
    {
        var nobody = AtomicCommit.Get(cluster.Node(0)).Begin();
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => nobody.CommitAsync(TimeSpan.MaxValue));
        Assert.Contains("enlisted", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => nobody.CommitAsync(TimeSpan.FromSeconds(-2)));
    }

    [Fact(DisplayName = "A request that cannot be built should fail alone, and an unanswered one should time out while more arrive")]
    public async Task A_request_that_cannot_be_made_should_fail_alone()
    {
        var settings = Consensus.Get(cluster.Node(0)).Settings;
        var limit = new CallLimit(int.MaxValue);
        var nobody = new Nobody();
        var asked = 0L;
        var actor = cluster.Node(0).ActorOf(Props.Create(() => new RequestClientActor(settings, nobody, limit)));
        var endless = Ask(TimeSpan.MaxValue);
        var impossible = new RequestCall(0, (_, _) => throw new FormatException("no such request"), Patience,
            new TaskCompletionSource<IReply?>());
        actor.Tell(impossible);
        var short_ = Ask(TimeSpan.FromMilliseconds(1));

        using var patience = new CancellationTokenSource(Patience);
        while (!short_.IsCompleted)
        {
            _ = Ask(Patience);
            await Task.Delay(1, patience.Token);
        }

        Assert.Null(await short_);
        await Assert.ThrowsAsync<FormatException>(() => impossible.Result.Task);
        Assert.False(endless.IsCompleted);
        await actor.GracefulStop(Patience);
        await Assert.ThrowsAsync<ObjectDisposedException>(() => endless);

        Task<IReply?> Ask(TimeSpan timeout)
        {
            var learner = new RoleAddress(Role.RegisterLearner, "");
            var call = new RequestCall(++asked, (client, number) => [new(learner, new Read(client, number, "x"))], timeout,
                new TaskCompletionSource<IReply?>(TaskCreationOptions.RunContinuationsAsynchronously));
            actor.Tell(call);
            return call.Result.Task;
        }
    }

    private sealed class Nobody : IClientTransport
    {
        public bool IsAuthentic(Packet packet, IActorRef sender, Core.RoleAddress self) => true;

        public void Send(RoleAddress target, Packet packet, IActorRef sender)
        {
            // drops every message
        }
    }
}
