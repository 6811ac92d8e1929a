using System.Data.Common;
using Akka.Actor;
using Akka.Pattern;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Reads events while Akka's recovery waits for a message that is held back. Akka's own replay would fail if one of them is no longer
/// readable.
/// </summary>
internal sealed class JournalScan(IActorContext context, Eventsourced actor)
{
    private (Action<IPersistentRepresentation> Add, Func<Exception?, object?> End)? _reader;
    private ICancelable? _timeout;
    private bool _hasAdvanced;

    public bool IsRunning => _reader is not null;

    /// <param name="range">The sequence numbers, and the most rows to read.</param>
    /// <param name="add">Takes each event.</param>
    /// <param name="end">Takes the reason why an event is unreadable, if any, and returns the next message for Akka, if any.</param>
    /// <returns>Null, which tells Akka nothing until the scan has ended.</returns>
    public object? Begin((long From, long UpTo, long Rows) range, Action<IPersistentRepresentation> add, Func<Exception?, object?> end)
    {
        _reader = (add, end);
        actor.Journal.Tell(new ReplayMessages(range.From, range.UpTo, range.Rows, actor.PersistenceId, context.Self), context.Self);
        return null;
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
            case RecoveryTick tick when _hasAdvanced: // Akka repeats its timeout for events, but not that for the snapshot
                _hasAdvanced = false;
                _timeout = !tick.Snapshot ? _timeout
                    : context.System.Scheduler.ScheduleTellOnceCancelable(JournalRangeActor.Timeout, context.Self, tick, context.Self);
                return null;
            case RecoverySuccess or ReplayMessagesFailure:
                (_reader, _hasAdvanced) = (null, true);
                var next = end((message as ReplayMessagesFailure)?.Cause);
                if (!IsRunning)
                    _timeout?.Cancel();
                return next;
            default:
                return message;
        }
    }

    /// <summary>Whether a failure is that of the database, and not of one event.</summary>
    public static bool IsOutage(Exception? cause) => cause is not null
        && (cause is DbException or TimeoutException or OperationCanceledException or OpenCircuitException
            || IsOutage(cause.InnerException));
}
