using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A burst waits in the caller's process.</summary>
public sealed class AttemptSlotsSpec
{
    private static readonly CommitSettings Settings = new() { MaxAttempts = 4, MaxQueued = 1, RetryInterval = TimeSpan.FromHours(1) };

    [Fact(DisplayName = "Calls for a busy participant should wait, be refused beyond the queue, and not delay other participants")]
    public async Task A_busy_participant_should_have_a_bounded_queue()
    {
        var slots = new AttemptSlots(Settings);
        var first = await EnterAsync(slots, "hot");
        var second = EnterAsync(slots, "a", "hot");

        var (_, refusal) = await slots.EnterAsync(["b", "hot"], Patience, default);
        using var other = await EnterAsync(slots, "b");

        Assert.Equal((AbortCause.Overloaded, 1, false), (refusal!.Cause, refusal.Participant, second.IsCompleted));
        first.Dispose();
        (await second).Dispose();
    }

    [Fact(DisplayName = "A call beyond the process's limit should end at its timeout or cancellation, and return what it has taken")]
    public async Task A_call_that_gives_up_should_leave_nothing()
    {
        var slots = new AttemptSlots(Settings);
        var held = await Task.WhenAll(Enumerable.Range(0, 4).Select(i => EnterAsync(slots, $"{i}")));

        var (_, late) = await slots.EnterAsync(["a"], TimeSpan.Zero, default);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => slots.EnterAsync(["a"], TimeSpan.MaxValue, new(true)).AsTask());

        Assert.Equal(AbortCause.Timeout, late!.Cause);
        Array.ForEach(held, slot => slot.Dispose());
        (await EnterAsync(slots, "a")).Dispose();
    }

    [Fact(DisplayName = "An attempt that stays undecided should give up its slot")]
    public async Task A_slot_should_expire()
    {
        var slots = new AttemptSlots(Settings with { RetryInterval = TimeSpan.FromMilliseconds(1) });
        using var stuck = await EnterAsync(slots, "a");

        Assert.Null((await slots.EnterAsync(["a"], Patience, default)).Refusal);
    }

    private static async Task<IDisposable> EnterAsync(AttemptSlots slots, params string[] participants) =>
        Assert.IsAssignableFrom<IDisposable>((await slots.EnterAsync([.. participants], Patience, default)).Slot);
}
