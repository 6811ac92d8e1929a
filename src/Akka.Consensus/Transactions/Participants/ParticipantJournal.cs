using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Support;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Writes a participant's rows, and runs what must follow them, in their order.</summary>
internal sealed class ParticipantJournal(Eventsourced actor, ParticipantRecovery recovery, SnapshotSchedule snapshots, JournalLease? lease,
    ParticipantReports reports)
{
    private readonly WriteOrder<Action> _writes = new(static action => action());
    private readonly Queue<object> _rows = new();

    /// <summary>
    /// Whether the actor is recovering, or handles the result of a write. Akka does not begin to stash messages there: after a Persist in
    /// the callback of a PersistAsync, the actor would wait forever.
    /// </summary>
    public bool IsInCallback { get; set; } = true;

    /// <summary>The events up to this number were deleted since the recovery, and no snapshot replaces them.</summary>
    public long DiscardedUpTo { get; set; }

    /// <summary>With <c>akka.actor.serialize-messages</c>, the journal confirms copies, which only their types identify.</summary>
    public bool GetsCopies { get; init; }

    /// <summary>Whether a row is being written that a caller may be waiting for.</summary>
    public bool IsAwaited => _rows.Count > 1 && _rows.Any(row => row is not BranchDecided { IsAnswered: true });

    /// <summary>Whether this is the oldest row that is being written, and not one of the application's Persist.</summary>
    public bool Awaits(object row) =>
        _rows.TryPeek(out var oldest) && (GetsCopies ? oldest.GetType() == row.GetType() : ReferenceEquals(oldest, row));

    /// <summary>Runs an action when everything stored before is durable.</summary>
    public void WhenDurable(Action then) => _writes.Run(then);

    /// <summary>Writes an event of the role, or a change. If it is exclusive, the actor handles no message until it is durable.</summary>
    public void Store(object row, Action? done, bool isExclusive = false)
    {
        var discarded = recovery.HasTransactions ? 0 : Math.Max(recovery.DiscardedUpTo, DiscardedUpTo);
        recovery.Stored();
        if (discarded > 0)
        {
            // Before a participant's row, a gap would count as a loss. And a deletion may have left its events' effects in the state.
            Store(new ParticipantStarted { DiscardedUpTo = discarded }, done: null);
            snapshots.Hasten();
        }

        var written = Begin(row, done);
        if (isExclusive && !IsInCallback)
            actor.Persist(row, _ => written());
        else
            actor.PersistAsync(row, _ => written());
    }

    /// <summary>Writes all events or none. The actor handles no message until the last callback has run.</summary>
    public void StoreCommandEvents(List<object> rows, Action<object> done)
    {
        var (written, next) = (rows.ConvertAll(row => Begin(row, () => done(row))), 0);
        actor.PersistAll(rows, _ => written[next++]());
    }

    private Action Begin(object row, Action? done)
    {
        if (_rows.Count == 0)
            reports.AwaitsJournal(isWrite: true);
        _rows.Enqueue(row);
        snapshots.Stored();
        _writes.Begin();
        return lease?.Guard(End) ?? End;

        void End()
        {
            _rows.Dequeue();
            reports.Succeeded(isWrite: true);
            if (_rows.Count > 0)
                reports.AwaitsJournal(isWrite: true);
            try
            {
                done?.Invoke();
            }
            finally
            {
                _writes.Written(); // a supervisor may resume the actor
            }
        }
    }
}
