using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus;

/// <summary>How to hold a lock. Immutable.</summary>
public sealed record LockOptions
{
    /// <summary>The mode: exclusive, or shared with other owners.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The owner; null for a new owner for each acquire.</summary>
    public LockOwner? Owner { get; init; }

    /// <summary>
    /// How long the lock stays unavailable after a loss (not after a release). Use it if the resource cannot check tokens and may still be
    /// working for the former holder. A lock is lost with its session, when an operator force-releases it, and at the end of
    /// <see cref="MaxHold"/>. A change of leader can lengthen the delay, never shorten it. At most one day. If one owner holds the lock
    /// several times, the longest delay applies.
    /// </summary>
    public TimeSpan Delay { get; init; }

    /// <summary>
    /// The maximum time to hold the lock; null, or more than ten years, for no limit. Afterwards the lock is lost. The client's clock
    /// measures the time from when the handle was created, and the client reports the loss to the group. If the holder is paused or
    /// reaches no quorum, the lock is freed only when its session expires. The next waiter also waits for <see cref="Delay"/>.
    /// </summary>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>A text that is shown with the holder: at most 1024 characters of valid UTF-16.</summary>
    public string? Value { get; init; }

    /// <summary>
    /// Identifies the holder or waiter to operators, such as "nightly export". It is cut to 200 characters. Unlike <see cref="Value"/> it
    /// is no part of the replicated state, so a node that has restarted may not know it. An actor that uses the broker has its path by
    /// default.
    /// </summary>
    public string? Label { get; init; }

    /// <inheritdoc cref="Caller.IsStandby"/>
    internal bool IsStandby { get; init; }

    /// <summary>When an upgraded hold ends at the latest, because the hold that it extends ends then; null for no limit.</summary>
    internal TimeSpan? HoldUntil { get; init; }

    internal static LockOptions Default { get; } = new();

    internal LockOptions Checked()
    {
        if (Delay < TimeSpan.Zero || Delay > Acquire.MaxDelay)
            throw new ArgumentOutOfRangeException(nameof(Delay), Delay, "The delay of a lock must be between zero and one day.");
        if (MaxHold <= TimeSpan.Zero && MaxHold != Timeout.InfiniteTimeSpan)
            throw new ArgumentOutOfRangeException(nameof(MaxHold), MaxHold, "The maximum hold time must be greater than zero.");
        if (!Enum.IsDefined(Mode) || Mode == LockMode.Permits)
            throw new ArgumentOutOfRangeException(nameof(Mode), Mode, "Permits apply only to a semaphore. Use GetSemaphore.");
        CheckText(Value, nameof(Value));
        var label = string.IsNullOrEmpty(Label) ? null : PlainText.Shorten(Label, Caller.MaxLabelLength);
        return this with { MaxHold = Durations.Wait(MaxHold, nameof(MaxHold)), Label = label };
    }

    internal static void CheckText(string? text, string parameter) => PlainText.Require(text, LockRequest.MaxTextLength, parameter);
}
