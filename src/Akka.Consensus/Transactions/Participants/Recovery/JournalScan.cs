using System.Data.Common;
using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Reads the events before a snapshot, while Akka's recovery still waits for that snapshot. Akka's own replay would fail if one of them
/// is no longer readable.
/// </summary>
internal sealed class JournalScan(IActorContext context, Eventsourced actor)
{
    private (Action<IPersistentRepresentation> Add, Func<Exception?, object?> End)? _reader;
    private ICancelable? _timeout;
    private bool _hasAdvanced;

    public bool IsRunning => _reader is not null;

    /// <param name="upTo">The snapshot's sequence number.</param>
    /// <param name="add">Takes each event.</param>
    /// <param name="end">Takes the reason why an event is unreadable, if any, and returns the next message for Akka, if any.</param>
    public void Begin(long upTo, Action<IPersistentRepresentation> add, Func<Exception?, object?> end)
    {
        _reader = (add, end);
        actor.Journal.Tell(new ReplayMessages(1, upTo, long.MaxValue, actor.PersistenceId, context.Self), context.Self);
    }

    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message)
    {
        var (add, end) = _reader!.Value;
        switch (message)
        {
            case ReplayedMessage replayed:
                _hasAdvanced = true;
                add(replayed.Persistent);
                return null;
            case RecoveryTick when _hasAdvanced: // Akka's timeout for the snapshot
                _hasAdvanced = false;
                _timeout = context.System.Scheduler
                    .ScheduleTellOnceCancelable(JournalRangeActor.Timeout, context.Self, message, context.Self);
                return null;
            case ReplayMessagesFailure failure when IsOutage(failure.Cause): // the next start may be able to check the snapshot
                return new LoadSnapshotFailed(failure.Cause);
            case RecoverySuccess or ReplayMessagesFailure:
                _timeout?.Cancel();
                _reader = null;
                return end((message as ReplayMessagesFailure)?.Cause);
            default:
                return message;
        }
    }

    /// <summary>Whether a failure is that of the database, and not of one event.</summary>
    public static bool IsOutage(Exception? cause) => cause is not null
        && (cause is DbException or TimeoutException or OperationCanceledException or OpenCircuitException
            || IsOutage(cause.InnerException));
}
