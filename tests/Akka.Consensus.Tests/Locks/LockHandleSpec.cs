using Akka.Consensus.Actors;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>The lifecycle of a handle, on a session whose deadline is set manually.</summary>
public sealed class LockHandleSpec
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact(DisplayName = "A handle should report Held, Suspended, Held and Lost as each happens, and then end the stream")]
    public async Task A_handle_should_tell_its_states()
    {
        var suspendedFrom = Clock.Now + TimeSpan.FromSeconds(2);
        using var session = new SessionLease(new SessionId(1), Clock.Now + Hour, suspendedFrom);
        var handle = Handles.Of(session);
        session.Add(handle);
        await using var states = handle.StatesAsync().GetAsyncEnumerator();

        // On a busy machine the handle may be suspended before the first state is read.
        var first = await NextAsync(states);
        Assert.True(first == LockState.Held || Clock.Now >= suspendedFrom);
        Assert.Equal(LockState.Suspended, first == LockState.Held ? await NextAsync(states) : first);
        session.Extend(Clock.Now + Hour, Clock.Now + Hour);
        Assert.Equal(LockState.Held, await NextAsync(states));
        session.Lose();
        Assert.Equal(LockState.Lost, await NextAsync(states));

        Assert.False(await states.MoveNextAsync());
        Assert.Equal(new Loss(LossReason.SessionEnded, null), handle.Loss);
    }

    [Fact(DisplayName = "A handle should report its deadline, and each extension immediately, until it is lost")]
    public async Task A_handle_should_tell_its_deadlines()
    {
        var (first, second) = (Clock.Now + Hour, Clock.Now + (2 * Hour));
        using var session = new SessionLease(new SessionId(1), first, first);
        var handle = Handles.Of(session);
        session.Add(handle);
        await using var deadlines = handle.DeadlinesAsync().GetAsyncEnumerator();
        Assert.True(await deadlines.MoveNextAsync());
        Assert.Equal(first, deadlines.Current);

        var next = deadlines.MoveNextAsync().AsTask();
        session.Extend(first, first);
        Assert.False(next.IsCompleted);
        session.Extend(second, second);
        Assert.True(await next.WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(second, deadlines.Current);

        session.Lose();
        Assert.False(await deadlines.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact(DisplayName = "A handle that is released after its deadline should be Lost, and its owner should be marked as having lost it")]
    public async Task A_handle_that_is_given_back_too_late_should_be_lost()
    {
        using var session = new SessionLease(new SessionId(1), Clock.Now + Hour, Clock.Now + Hour);
        var owner = new LockOwner();
        var handle = Handles.Of(session, owner);
        owner.Add(handle);
        session.Extend(Clock.Now - Hour, Clock.Now - Hour);

        await handle.DisposeAsync();

        Assert.Equal(LockState.Lost, handle.State);
        Assert.True(owner.HasLost);
    }

    [Fact(DisplayName = "A handle should be lost after its maximum hold time, without any message")]
    public async Task A_handle_should_be_lost_after_its_maximum_hold()
    {
        using var session = new SessionLease(new SessionId(1), Clock.Now + Hour, Clock.Now + Hour);
        var handle = Handles.Of(session, maxHold: TimeSpan.Zero);

        Assert.Equal(new Loss(LossReason.HeldTooLong, null), handle.Loss);
        Assert.True(handle.Lost.IsCancellationRequested);
        await handle.ReleaseAsync();
    }

    [Fact(DisplayName = "A released handle should report Released, and its owner should stay usable")]
    public async Task A_handle_that_is_given_back_should_say_so()
    {
        using var session = new SessionLease(new SessionId(1), Clock.Now + Hour, Clock.Now + Hour);
        var owner = new LockOwner();
        var handle = Handles.Of(session, owner);
        owner.Add(handle);

        await handle.ReleaseAsync();

        Assert.Equal(LockState.Released, handle.State);
        Assert.False(owner.HasLost);
        Assert.False(handle.Lost.IsCancellationRequested);
    }

    private static async Task<LockState> NextAsync(IAsyncEnumerator<LockState> states)
    {
        Assert.True(await states.MoveNextAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        return states.Current;
    }
}
