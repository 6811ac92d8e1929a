using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Decides when a participant takes a snapshot. When the snapshot is durable, deletes everything older than the previous one. The previous
/// snapshot and the events since then remain, so that an operator can fall back on them if the newest is unreadable.
/// </summary>
/// <param name="interval">The number of events between snapshots; null for no snapshots.</param>
/// <param name="deleteEvents">Deletes the events up to a sequence number.</param>
/// <param name="deleteSnapshots">Deletes snapshots.</param>
internal sealed class SnapshotSchedule(int? interval, Action<long> deleteEvents, Action<SnapshotSelectionCriteria> deleteSnapshots)
{
    // Fewer outcomes and receipts are not worth a snapshot of their own.
    private const int MinSaving = 1000;

    private readonly JournalSweeper _sweeper = new(deleteEvents);
    private int _events;

    // The number of outcomes and receipts in the newest snapshot.
    private int _entries;

    // Without a later event, a new snapshot would overwrite the newest, and a failure would delete it.
    private bool _hasLaterEvent;
    private bool _isUnderWay;

    /// <summary>The sequence number of the newest snapshot; 0 if there is none.</summary>
    public long Durable { get; set; }

    /// <summary>Null unless only old events may be deleted.</summary>
    public JournalPruning? Pruning { get; init; }

    /// <summary>A snapshot was recovered.</summary>
    public void Recovered(SnapshotMetadata snapshot, ParticipantCheckpoint? kept = null)
    {
        (Durable, _entries) = (snapshot.SequenceNr, kept is null ? 0 : kept.Ended.Count + Receipts.WeightOf(kept));
        if (kept is not null)
            Pruning?.Restore(kept);

        // Pruning is far behind the snapshot, and one statement for all those events could time out.
        _sweeper.Recovered((Pruning?.DeletedUpTo ?? snapshot.SequenceNr) + 1, replacesAllBefore: false);
    }

    /// <summary>An event was replayed.</summary>
    public void Replayed(long sequenceNr)
    {
        Stored();
        _sweeper.Recovered(sequenceNr, replacesAllBefore: false);
    }

    /// <summary>The recovery is complete.</summary>
    public void Start() => _sweeper.Start();

    /// <summary>An event is stored.</summary>
    public void Stored() => (_events, _hasLaterEvent) = (_events + 1, true);

    /// <summary>The recovery has found a problem, which an early snapshot would hide.</summary>
    public void KeepRecovered() => _entries = 0;

    /// <summary>Makes a snapshot due after the next event.</summary>
    public void Hasten() => _events = Math.Max(_events, interval.GetValueOrDefault() - 1);

    /// <summary>Whether a snapshot is due. If so, it counts as in progress from now on.</summary>
    /// <param name="receipts">Each snapshot has all receipts and outcomes, so with many of them snapshots are less frequent.</param>
    /// <param name="outcomes">If most outcomes and receipts have expired, a smaller snapshot is due, for a faster start.</param>
    /// <param name="isRequested">Whether somebody waits for a snapshot.</param>
    public bool TryBegin(int receipts = 0, int outcomes = 0, bool isRequested = false)
    {
        var hasShrunk = _hasLaterEvent && _entries >= (2 * (receipts + outcomes)) + MinSaving;

        // An outcome takes twice the bytes of a receipt. Snapshots of a fixed interval would take a tenth of a busy entity's rate.
        var isDue = hasShrunk || (_events >= interval && _events >= (receipts + (2 * Math.Max(0, outcomes - MinSaving))) / 4);
        if (_isUnderWay || !(isRequested || (isDue && interval is not null)))
            return false;
        (_isUnderWay, _events) = (true, 0);
        (_entries, _hasLaterEvent) = (receipts + outcomes, false);
        return true;
    }

    /// <summary>The snapshot is durable.</summary>
    public void Saved(SnapshotMetadata snapshot)
    {
        var before = Durable;
        (_isUnderWay, Durable) = (false, snapshot.SequenceNr);
        Pruning?.Saved();
        if (before == 0 || before == Durable)
            return;
        if (Durable - interval is { } spared) // so a recovery can tell lost snapshots from an actor that has emptied itself
            _sweeper.SweepUpTo(Math.Min(spared, Math.Min(before, Pruning?.Limit ?? before)));
        deleteSnapshots(new SnapshotSelectionCriteria(before - 1));
    }

    /// <summary>The snapshot failed. The next one is due after the same number of events.</summary>
    public void Failed() => _isUnderWay = false;

    /// <summary>Events were deleted.</summary>
    public void Swept(long upTo)
    {
        Pruning?.DeletedUpTo = upTo;
        _sweeper.Swept();
    }

    /// <summary>Events could not be deleted. The next snapshot retries it.</summary>
    public void NotSwept() => _sweeper.Failed();
}
