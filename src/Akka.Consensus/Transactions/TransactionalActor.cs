using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>
/// A persistent actor whose state is changed by transactions with other participants. The state changes only after a commit, so nothing is
/// ever undone. From its vote until the decision, the actor holds the keys that the operation touches, and refuses other operations on
/// them. Read-only operations can share a key.
/// </summary>
/// <typeparam name="TState">The type of the state: immutable, or at least never modified in place.</typeparam>
/// <remarks>
/// Each operation is applied once, even if its messages arrive several times. A transaction that finds a key held is aborted immediately,
/// and can be retried. Nothing waits, so there is no deadlock. Operations are stored in the journal, and the state in snapshots: use
/// serializers that stay compatible for years.
/// </remarks>
/// <param name="initial">The state before the first operation.</param>
public abstract class TransactionalActor<TState>(TState initial) : ParticipantActor(isOneJournal: true)
{
    private readonly HeldKeys _held = new();

    // The states that result from the events being written, in order. The last of them is _next.
    private readonly Queue<TState> _coming = new();
    private TState _next = initial;

    /// <summary>The state with all durable changes. A crash cannot undo any of them.</summary>
    protected TState State { get; private set; } = initial;

    // Otherwise two transactions could each change what the other has read, and both commit (write skew).
    private protected sealed override bool HoldsReads => true;

    /// <summary>
    /// Returns the keys of the parts of the state that an operation reads or changes, such as an account number. They are held from the
    /// vote until the decision.
    /// </summary>
    protected abstract IEnumerable<string> KeysOf(object operation);

    /// <summary>Checks whether an operation is possible. It must then stay possible while its keys are held.</summary>
    /// <param name="state">The state, including changes that are not yet durable.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="reason">The reason for a no vote.</param>
    protected abstract Vote Check(TState state, object operation, out string? reason);

    /// <summary>
    /// Returns the state after an operation. It must have no side effects, because it is also called in recovery and to test an operation.
    /// Not called for an operation whose vote is <see cref="Vote.ReadOnly"/>.
    /// </summary>
    protected abstract TState Apply(TState state, object operation);

    /// <summary>The transaction that holds a key; null if there is none.</summary>
    protected TransactionId? HolderOf(string key) => _held.HolderOf(key);

    /// <summary>Changes the state outside any transaction.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="done">Called when the change is durable and visible in <see cref="State"/>.</param>
    /// <param name="reason">Why the change is not possible, or not now.</param>
    /// <returns>Whether the change is possible.</returns>
    protected bool TryChange(object operation, Action done, out string? reason)
    {
        reason = Conflict([.. KeysOf(operation)], mayShare: false);
        var vote = reason is null ? Check(_next, operation, out reason) : Vote.No;
        if (vote == Vote.No)
            return false;
        if (vote == Vote.ReadOnly)
        {
            WhenDurable(done); // nothing to apply, but the state that it read must become durable
            return true;
        }

        var written = Write(operation); // an operation that cannot be stored is not applied
        Append(Apply(_next, operation));
        Store(new Changed(written), () =>
        {
            State = _coming.Dequeue();
            done();
        });
        return true;
    }

    /// <inheritdoc/>
    protected sealed override void Prepare(TransactionId id, object operation)
    {
        string[] keys = [.. KeysOf(operation)];
        var reason = Conflict(keys, mayShare: true);
        var vote = reason is null ? Check(_next, operation, out reason) : Vote.No;
        if (vote == Vote.Yes && Conflict(keys, mayShare: false) is { } conflict)
            (vote, reason) = (Vote.No, conflict);
        if (vote == Vote.Yes)
            _ = Apply(_next, operation); // if it fails, it would also fail in each replay after a commit
        CastVote(id, vote, reason);
        if (Role.Find(id) is { IsInDoubt: true })
            _held.Hold(id, keys, isShared: vote == Vote.ReadOnly);
    }

    /// <summary>Called only in recovery. Otherwise <see cref="Expect(FinishBranch)"/> applies the operation.</summary>
    protected sealed override void Finish(TransactionId id, object operation, Decision decision)
    {
        _held.Release(id);
        if (decision == Decision.Commit)
            State = _next = Apply(State, operation);
    }

    private protected sealed override void Expect(FinishBranch finish) =>
        Append(finish is { Decision: Decision.Commit, IsReadOnly: false } ? Apply(_next, Read(finish.Operation)) : _next);

    private protected sealed override void Do(FinishBranch finish)
    {
        _held.Release(finish.Transaction.Id);
        State = _coming.Dequeue();
    }

    private protected sealed override void Replay(IEvent stored)
    {
        switch (stored)
        {
            case Changed changed:
                State = _next = Apply(State, Read(changed.Operation));
                return;
            case Prepared prepared:
                Hold(prepared.Transaction, prepared.Operation, prepared.IsReadOnly);
                break;
            case BranchDecided decided when Role.Find(decided.Id) is { } branch:
                if (branch.IsReadOnly)
                    _held.Release(decided.Id);
                else
                    Finish(decided.Id, Read(branch.Operation), decided.Decision);
                break;
        }

        base.Replay(stored);
    }

    private protected sealed override ParticipantCheckpoint CreateCheckpoint()
    {
        var written = Write(_next!);
        _ = (TState)Read(written); // some serializers write what they cannot read, and the events get deleted
        return base.CreateCheckpoint() with { State = written };
    }

    private protected sealed override void Restore(ParticipantCheckpoint kept)
    {
        State = _next = (TState)Read(kept.State
            ?? throw new InvalidOperationException($"The snapshot of {PersistenceId} has no state, so this actor did not write it."));
        foreach (var branch in kept.Branches.Where(b => b.Decision is null))
            Hold(branch.Transaction, branch.Operation, branch.IsReadOnly);
        base.Restore(kept);
    }

    private void Append(TState next)
    {
        _next = next;
        _coming.Enqueue(next);
    }

    private string? Conflict(string[] keys, bool mayShare)
    {
        foreach (var key in keys)
        {
            if (_held.HolderOf(key, mayShare) is { } holder)
                return $"{key} is held by transaction {holder}";
        }

        return null;
    }

    private void Hold(Transaction transaction, Operation operation, bool isShared) =>
        _held.Hold(transaction.Id, KeysOf(Read(operation)), isShared);
}
