using System.Diagnostics;

namespace Akka.Consensus.Journal;

/// <summary>
/// A voter's lease on its journal, so that a replaced process stops by itself. To refuse its rows is not enough: quorum rounds, keep-alives
/// and reads write none. So the hold must be confirmed regularly. After <see cref="Validity"/> without a confirmation nothing leaves the
/// voter, and a process that takes over the journal first waits for <see cref="TakeOverWait"/>.
/// Thread-safe.
/// </summary>
internal sealed class JournalHold
{
    /// <summary>How long a confirmation is valid, from the start of its check.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long to wait before reading a journal that its last process did not release. Longer than <see cref="Validity"/> by more than the
    /// clocks' rates may differ.
    /// </summary>
    public static readonly TimeSpan TakeOverWait = TimeSpan.FromSeconds(6);

    /// <summary>The time between two confirmations.</summary>
    public static readonly TimeSpan ConfirmInterval = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<JournalException> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _until;

    /// <summary>Completes when the hold has ended permanently, with the reason for the operator. This process must not vote.</summary>
    public Task<JournalException> Lost => _lost.Task;

    /// <summary>Whether this process may vote and answer requests.</summary>
    public bool IsConfirmed => !Lost.IsCompleted && Now.Ticks < Volatile.Read(ref _until);

    /// <summary>The time on this process's monotonic clock.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0, Stopwatch.GetTimestamp());

    /// <summary>Confirms the hold.</summary>
    /// <param name="asked">When the check started: <see cref="Now"/>.</param>
    public void Confirm(TimeSpan asked) => HoldUntil(asked + Validity);

    /// <summary>Sets the end of a hold that has times of its own, as a seat's has.</summary>
    public void HoldUntil(TimeSpan end) => Volatile.Write(ref _until, end.Ticks);

    /// <summary>Another process has taken the journal, or may have.</summary>
    public void Lose(JournalException reason) => _lost.TrySetResult(reason);

    /// <summary>Waits until the former process has certainly stopped.</summary>
    /// <exception cref="JournalException">The hold was lost in the meantime.</exception>
    public void WaitForFormerHolder()
    {
        if (Lost.Wait(TakeOverWait))
            throw Lost.Result;
    }
}
