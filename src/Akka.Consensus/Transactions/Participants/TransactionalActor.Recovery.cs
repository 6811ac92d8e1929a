using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

// How the state is stored in snapshots, and rebuilt from them and from the events.
public abstract partial class TransactionalActor<TState>
{
    private StateFold<TState>? _replay;
    private Type? _ignoredEvent;
    private bool _hasOwnHistory;

    // Null until the first snapshot or event.
    private bool? _hasBeginning;

    // Other entities may share the initial state.
    private StateFold<TState> Replayed => _replay ??= Fold(State);

    /// <summary>
    /// Returns the state after an event that another persistent actor has stored under this persistence id. Override it when you convert
    /// such an actor. Otherwise the entity refuses to start. It must have no side effects.
    /// </summary>
    protected virtual TState ApplyFormerEvent(TState state, object formerEvent)
    {
        ArgumentNullException.ThrowIfNull(formerEvent);
        _ignoredEvent ??= formerEvent.GetType();
        return state;
    }

    /// <summary>
    /// Returns the state for a snapshot that another persistent actor has stored under this persistence id. Override it when you convert
    /// such an actor. Otherwise the entity refuses to start.
    /// </summary>
    protected virtual TState RestoreFormerSnapshot(object snapshot) => throw new EntityStateException(
        $"Its snapshot is a {snapshot?.GetType()}, which this actor did not write. Override {nameof(RestoreFormerSnapshot)}.");

    /// <summary>Called only in recovery. Otherwise <see cref="Expect(FinishBranch)"/> applies the operation.</summary>
    protected sealed override void Finish(TransactionId id, object operation, Decision decision)
    {
        Role.Keys.Release(id);
        _prepared.Remove(id);
        if (decision == Decision.Commit)
            State = _next = ApplyCommitted(Replayed, operation, id);
    }

    private protected sealed override void Replay(IEvent stored)
    {
        _hasBeginning ??= LastSequenceNr == 1;
        _hasOwnHistory = true;
        switch (stored)
        {
            case Changed changed:
                State = _next = ApplyCommitted(Replayed, Read(changed.Operation), id: null);
                return;
            case Prepared prepared:
                Hold(prepared.Transaction.Id, KeysOf(Read(prepared.Operation)), prepared.Operation, prepared.IsReadOnly);
                break;
            case BranchDecided decided when Role.Find(decided.Id) is { } branch:
                if (branch.IsReadOnly)
                    Role.Keys.Release(decided.Id);
                else
                    Finish(decided.Id, Read(branch.Operation), decided.Decision);
                break;
        }

        base.Replay(stored);
    }

    private protected sealed override void ReplayForeign(object stored)
    {
        _hasBeginning ??= LastSequenceNr == 1;
        State = _next = Replayed.Add(ApplyFormerTo, stored);
    }

    private protected sealed override void RestoreForeign(object snapshot) => BeginWith(RestoreFormerSnapshot(snapshot), isShared: true);

    private protected sealed override ParticipantCheckpoint CreateCheckpoint()
    {
        // A snapshot would hide the problem, and the events that can repair it would be deleted.
        if (HistoryProblem() is { } problem)
            throw new InvalidOperationException(problem);
        return base.CreateCheckpoint() with { State = WriteState(_next), IsVerified = true };
    }

    private protected sealed override void Restore(ParticipantCheckpoint kept)
    {
        _hasOwnHistory = true;
        var stored = (TState)Read(kept.State
            ?? throw new EntityStateException($"The snapshot of {PersistenceId} has no state, so this actor did not write it."));
        BeginWith(stored, isShared: false);
        if (!kept.IsVerified)
            CompareWithEvents();
        foreach (var branch in kept.Branches.Where(b => b.Decision is null))
            Hold(branch.Transaction.Id, KeysOf(Read(branch.Operation)), branch.Operation, branch.IsReadOnly);
        base.Restore(kept);
    }

    private protected sealed override (string? Problem, bool MayStart) CompleteRecovery()
    {
        _replay = null;
        _hasBeginning ??= LastSequenceNr == 0;
        var problem = HistoryProblem() ?? SnapshotProblem();

        // Release 0.5 has started such entities, and their transactions must still be completed.
        return (problem, problem is null || _hasOwnHistory);
    }

    private TState ApplyFormerTo(TState state, object stored) => WithState(state, () => ApplyFormerEvent(state, stored));

    private string? HistoryProblem()
    {
        if (_ignoredEvent is not null)
            return $"Its journal has events of another actor, such as {_ignoredEvent}. Override {nameof(ApplyFormerEvent)} to apply them.";
        return _hasBeginning == true ? null : "Its first events were deleted, and no snapshot replaces them. Set SnapshotPluginId in its "
            + "constructor to the store that has the snapshot, or use a new persistence id to begin with the initial state.";
    }

    private void BeginWith(TState state, bool isShared)
    {
        State = _next = state;
        (_replay, _hasBeginning) = (isShared ? Fold(state) : new StateFold<TState>(state, isProtected: false), true);
    }

    private Operation WriteState(TState state)
    {
        var written = Write(state!);
        return Operations.FindLoss(state!, (TState)Read(written), ObjectComparison.Scope.State) is { } loss
            ? throw new InvalidOperationException(loss)
            : written;
    }
}
