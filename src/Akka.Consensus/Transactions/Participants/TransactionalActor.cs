using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence.Journal;

namespace Akka.Consensus.Transactions;

/// <summary>
/// A persistent actor whose state is changed by transactions with other participants. The state changes only after a commit, so nothing is
/// ever undone. From its vote until the decision, the actor holds the keys that the operation touches.
/// Read-only operations can share a key.
/// </summary>
/// <typeparam name="TState">The type of the state. Prefer an immutable one: a mutable state is copied for each call.</typeparam>
/// <remarks>
/// Each operation is applied once, even if its messages arrive several times. <see cref="IAtomicTransaction.ExecuteAsync"/> waits for a
/// held key, and <see cref="IAtomicTransaction.CommitAsync"/> is aborted. Operations and results are stored in the journal, and the state
/// in snapshots: use serializers that stay compatible for years.
/// </remarks>
/// <param name="initial">The state before the first operation.</param>
public abstract partial class TransactionalActor<TState>(TState initial) : ParticipantActor(isOneJournal: true)
{
    // The undecided operations that change the state. Apply may change a mutable one, so that is deserialized for each call.
    private readonly OrderedDictionary<TransactionId, Func<object>> _prepared = [];

    // The states that result from the events being written, in order. The last of them is _next.
    private readonly Queue<TState> _coming = new();
    private TState _next = initial;

    /// <summary>The state with all durable changes. A crash cannot undo any of them.</summary>
    protected TState State { get; private set; } = initial;

    /// <summary>
    /// Whether <see cref="Check"/> or <see cref="Apply"/> may change the state in place. Return false to save the copies of a large state
    /// whose type is mutable. A change in place then corrupts the state.
    /// </summary>
    protected virtual bool MayChangeStateInPlace => true;

    /// <summary>The tags of the events that <see cref="CommittedOperations"/> needs, for queries by tag. None by default.</summary>
    protected virtual IReadOnlyCollection<string> EventTags => [];

    /// <summary>
    /// Whether events stay in the journal after a snapshot, as projections need. By default they do if they have tags. Sharded entities
    /// and singletons always keep them.
    /// </summary>
    protected virtual bool KeepsEvents => EventTags.Count > 0;

    private protected sealed override bool DeletesEvents => base.DeletesEvents && !KeepsEvents && _snapshotProblem is null;

    /// <summary>Whether operations on different keys can make each other fail.</summary>
    private protected virtual bool MayOperationsInterfere => true;

    // Otherwise two transactions could each change what the other has read, and both commit (write skew).
    private protected sealed override bool HoldsReads => true;

    /// <summary>
    /// Returns the keys of the parts of the state that an operation reads or changes, such as an account number. They are held from the
    /// vote until the decision.
    /// </summary>
    protected abstract IEnumerable<string> KeysOf(object operation);

    /// <summary>Checks, without side effects, whether an operation is possible. It must stay possible while its keys are held.</summary>
    /// <param name="state">The state, including changes that are not yet durable.</param>
    /// <param name="operation">The operation.</param>
    /// <param name="reason">The reason for a no vote.</param>
    protected abstract Vote Check(TState state, object operation, out string? reason);

    /// <summary>
    /// Returns the state after an operation. It must have no side effects, because it is also called in recovery and to test an operation.
    /// Not called for an operation whose vote is <see cref="Vote.ReadOnly"/>.
    /// </summary>
    protected abstract TState Apply(TState state, object operation);

    /// <summary>
    /// Returns the result that the caller gets with <see cref="Committed"/>, such as the new balance; null by default. It runs before
    /// the vote, must have no side effects, and may read only the parts of the state that the operation's keys cover.
    /// </summary>
    /// <param name="state">The state after the operation.</param>
    /// <param name="operation">The operation.</param>
    protected virtual object? ResultOf(TState state, object operation) => null;

    /// <summary>Handles a message of the application, outside transactions. By default it is unhandled.</summary>
    protected override void OnMessage(object message) => Unhandled(message);

    /// <summary>The transaction that holds a key; null if there is none.</summary>
    protected TransactionId? HolderOf(string key) => Role.Keys.HolderOf(key);

    /// <summary>Changes the state outside any transaction.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="done">Called when the change is durable and visible in <see cref="State"/>.</param>
    /// <param name="reason">Why the change is not possible, or not now.</param>
    /// <returns>Whether the change is possible.</returns>
    protected bool TryChange(object operation, Action done, out string? reason)
    {
        reason = Role.Keys.DescribeConflict([.. KeysOf(operation)], mayShare: false);
        var vote = reason is null ? CheckNext(operation, out reason) : Vote.No;
        if (vote == Vote.No)
            return false;
        if (vote == Vote.ReadOnly)
        {
            WhenDurable(done); // nothing to apply, but the state that it read must become durable
            return true;
        }

        var written = Write(operation); // an operation that cannot be stored is not applied
        var stored = Reader(written);
        reason = Operations.FindLoss(operation, stored(), ObjectComparison.Scope.Operation);
        if (reason is not null)
            return false;
        var next = Try(ApplyTo, stored());
        reason = TryWithPrepared(stored);
        if (reason is not null)
            return false;
        Append(next);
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
        if (!TryAcquire(id, keys, isWrite: false))
            return;
        var vote = CheckNext(operation, out var reason);
        if (vote is not (Vote.Yes or Vote.ReadOnly))
        {
            CastVote(id, Vote.No, reason);
            return;
        }

        if (vote == Vote.Yes && !TryAcquire(id, keys, isWrite: true))
            return;
        var (branch, after) = (Role.Find(id)!, _next);
        var stored = Reader(branch.Operation);
        if (vote == Vote.Yes)
        {
            after = Try(ApplyTo, stored()); // if it fails, it would also fail in each replay after a commit
            if (TryWithPrepared(stored) is { } failure)
            {
                AwaitOthers(id, failure);
                return;
            }
        }

        var result = branch.Request is null ? null : WriteResult(branch.Transaction, ResultFrom(after, stored()));
        Hold(id, keys, branch.Operation, isReadOnly: vote == Vote.ReadOnly);
        Answer(id, vote, reason: null, result);
    }

    private protected sealed override void Expect(FinishBranch finish)
    {
        _prepared.Remove(finish.Transaction.Id);
        Append(finish is { Decision: Decision.Commit, IsReadOnly: false }
            ? ApplyCommitted(Fold(_next), Read(finish.Operation), finish.Transaction.Id)
            : _next);
    }

    private protected sealed override void Do(FinishBranch finish)
    {
        Role.Keys.Release(finish.Transaction.Id);
        State = _coming.Dequeue();
    }

    private protected sealed override object ForJournal(IEvent stored) =>
        stored is Prepared or BranchDecided or Changed && EventTags is { Count: > 0 } tags ? new Tagged(stored, tags) : stored;

    private void Append(TState next)
    {
        _next = next;
        _coming.Enqueue(next);
    }

    private void Hold(TransactionId id, IEnumerable<string> keys, Operation operation, bool isReadOnly)
    {
        Role.Keys.Hold(id, keys, isShared: isReadOnly);
        if (!isReadOnly)
            _prepared[id] = Reader(operation);
    }
}
