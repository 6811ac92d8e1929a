namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>All events up to this number were durable at this time of the participant's wall clock.</summary>
internal readonly record struct PruningMark(long SequenceNr, TimeSpan At);

/// <summary>
/// Decides which events of a movable participant are old enough to be deleted. It counts their age in marks, which snapshots carry across
/// restarts and moves. Not thread-safe.
/// </summary>
/// <remarks>
/// A row keeps a former instance from writing its sequence number. So it must stay until each former instance has given up, which it does
/// after <see cref="Lease"/>. A snapshot adds one mark at most, so a jump of the clock and its correction shorten the real age by two steps
/// at most. That leaves twice the lease.
/// </remarks>
internal sealed class JournalPruning(TimeSpan retention)
{
    private const int Steps = 4;

    private IReadOnlyList<PruningMark> _marks = [];
    private IReadOnlyList<PruningMark> _saving = [];

    /// <summary>For how long an instance may write after it was last known to have no successor.</summary>
    public TimeSpan Lease => Step;

    /// <summary>The events up to this number may be deleted. All later marks are in verified snapshots.</summary>
    public long Limit => _marks.Count > Steps && _marks[^1].At - _marks[0].At >= retention ? _marks[0].SequenceNr : 0;

    /// <summary>The events up to this number are known to be deleted.</summary>
    public long DeletedUpTo { get; set; }

    private TimeSpan Step => retention / Steps;

    public void Restore(ParticipantCheckpoint kept) => (_marks, DeletedUpTo) = (kept.Marks, kept.DeletedUpTo);

    /// <param name="kept">The next snapshot.</param>
    /// <param name="now">The last durable event, and the present time.</param>
    public ParticipantCheckpoint AddTo(ParticipantCheckpoint kept, PruningMark now)
    {
        // A clock that was set back counts too. Otherwise one mark from the far future would end all pruning.
        var isDue = _marks is not [.., var last] || (now.At - last.At).Duration() >= Step;
        _saving = isDue ? _marks.Append(now).TakeLast(Steps + 1).ToArray() : _marks;
        return kept with { Marks = _saving, DeletedUpTo = DeletedUpTo };
    }

    /// <summary>The snapshot of <see cref="AddTo"/> is durable.</summary>
    public void Saved() => _marks = _saving;
}
