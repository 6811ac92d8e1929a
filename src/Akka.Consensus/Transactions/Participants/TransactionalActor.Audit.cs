using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Pattern;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

// Releases up to 0.5 stored snapshots that may have lost a part of the state. Such a snapshot is held back until the events before it are
// replayed. That is not left to Akka's recovery, which would fail if one of those events is no longer readable.
public abstract partial class TransactionalActor<TState>
{
    private LoadSnapshotResult? _heldBack;
    private (SnapshotAudit Events, StateFold<TState> Fold)? _audit;
    private ICancelable? _auditTimeout;
    private bool _hasAuditAdvanced;
    private bool _isSnapshotUnverified;
    private string? _snapshotProblem;

    /// <inheritdoc/>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (_heldBack is null)
        {
            if (message is not LoadSnapshotResult { Snapshot.Snapshot: ParticipantCheckpoint { IsVerified: false } } old || !IsRecovering)
                return base.AroundReceive(receive, message);
            var fold = Fold(State);
            var events = new SnapshotAudit(operation => fold.Add(ApplyTo, Read(operation)), former => fold.Add(ApplyFormerTo, former));
            (_heldBack, _audit) = (old, (events, fold));
            Journal.Tell(new ReplayMessages(1, old.Snapshot.Metadata.SequenceNr, long.MaxValue, PersistenceId, Self));
            return true;
        }

        switch (message)
        {
            case ReplayedMessage replayed:
                _hasAuditAdvanced = true;
                _audit!.Value.Events.Add(replayed.Persistent);
                return true;
            case RecoveryTick when _hasAuditAdvanced: // Akka's timeout for the snapshot
                _hasAuditAdvanced = false;
                _auditTimeout = Context.System.Scheduler.ScheduleTellOnceCancelable(JournalRangeActor.Timeout, Self, message, Self);
                return true;
            case ReplayMessagesFailure failure when IsOutage(failure.Cause): // the next start may be able to check the snapshot
                message = new LoadSnapshotFailed(failure.Cause);
                break;
            case RecoverySuccess or ReplayMessagesFailure:
                _auditTimeout?.Cancel();
                _audit!.Value.Events.Failure ??= (message as ReplayMessagesFailure)?.Cause;
                (message, _heldBack) = (_heldBack, null);
                break;
        }

        return base.AroundReceive(receive, message);
    }

    private static bool IsOutage(Exception? cause) => cause is not null
        && (cause is DbException or TimeoutException or OperationCanceledException or OpenCircuitException
            || IsOutage(cause.InnerException));

    /// <summary>
    /// Replaces the state of the snapshot only if the cause of a difference is known. Otherwise Apply may have changed since, and the
    /// snapshot is right.
    /// </summary>
    private void CompareWithEvents()
    {
        var (events, fold) = _audit!.Value;
        _audit = null;
        if (events.Reached < LastSequenceNr)
        {
            _isSnapshotUnverified = true;
            if (events.Failure is { } failure)
                Log.Warning("{0} cannot compare its snapshot with the events before it: {1}", PersistenceId, failure.Message);
        }
        else if (ObjectComparison.FindDifference(fold.State, State, ObjectComparison.Scope.State) is not { } member)
        {
            TakeSnapshotSoon();
        }
        else if ((events.HasFormerEvents && _ignoredEvent is null) || IsLossyCopyOf(fold.State))
        {
            Log.Warning("{0} recovers from its events, because its snapshot is incomplete: {1} differs.", PersistenceId, member);
            _replay = fold;
            State = _next = fold.State;
            TakeSnapshotSoon();
        }
        else
        {
            _snapshotProblem = $"Its snapshot and its events give different states: {member} differs. Unless a change of Apply explains "
                + "that, stop the actor and delete its snapshots, so that it recovers from its events.";
        }
    }

    /// <summary>Whether serialization alone turns this state into that of the snapshot.</summary>
    private bool IsLossyCopyOf(TState replayed)
    {
        try
        {
            return ObjectComparison.FindDifference(Read(Write(replayed!)), State, ObjectComparison.Scope.State) is null;
        }
        catch (Exception)
        {
            return false;
        }
    }

    private string? SnapshotProblem() => _isSnapshotUnverified && LossOf(State) is { } loss
        ? $"Its snapshot may have lost data, and the earlier events cannot be replayed. Compare its state with a backup. {loss}"
        : _snapshotProblem;

    private string? LossOf(TState state)
    {
        try
        {
            WriteState(state);
            return null;
        }
        catch (Exception unfit)
        {
            return unfit.Message;
        }
    }
}
