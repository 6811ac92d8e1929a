using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Event;

namespace Akka.Consensus.Transactions;

/// <summary>
/// A participant that holds replicated locks for a transaction, from its vote until it learns the decision. Its operation is
/// <see cref="HoldLocks"/>. It does not wait for locks: if another owner holds one of them, it votes no and names the locks.
/// <see cref="IAtomicTransaction.ExecuteAsync"/> then retries until its timeout.
/// </summary>
/// <remarks>
/// <para>
/// Its guarantee is weaker than that of other participants. A yes vote must stay valid whatever happens, but locks last only as long as the
/// session of this process. If the process crashes, is cut off for longer than the <c>session-ttl</c>, or this actor stops, others can get
/// the locks while the transaction is in doubt. The transaction is decided nevertheless, because a vote cannot be withdrawn; the loss is
/// logged as a warning. To protect data against two writers, use a participant that holds the data, or a fencing token that the resource
/// checks.
/// </para>
/// <para>
/// The other participants may learn the decision later than this one, and apply it after the locks are free. If that must not be
/// observable, hold a separate lock that outlasts the whole transaction.
/// </para>
/// </remarks>
public sealed class LocksParticipant : ParticipantActor
{
    private readonly IReplicatedLocks _locks = ReplicatedLocks.Get(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TransactionLocks _transactions = new();
    private readonly Dictionary<TransactionId, CancellationTokenSource> _acquiring = [];
    private readonly HeldLocks _held = new();

    /// <summary>Creates a participant. Use <see cref="Props"/> instead.</summary>
    public LocksParticipant(string persistenceId) => PersistenceId = persistenceId;

    /// <inheritdoc/>
    public override string PersistenceId { get; }

    /// <summary>
    /// Returns the Props of a participant that restarts if its journal fails: see <see cref="ParticipantActor.Supervised"/>.
    /// </summary>
    /// <param name="persistenceId">The persistence id under which the journal stores its votes: unique, and the same after each
    /// restart.</param>
    public static Props Props(string persistenceId)
    {
        ArgumentException.ThrowIfNullOrEmpty(persistenceId);
        return Supervised(Akka.Actor.Props.Create(() => new LocksParticipant(persistenceId)));
    }

    /// <inheritdoc/>
    protected override void Recovered(IReadOnlySet<TransactionId> known)
    {
        foreach (var id in known)
            _log.Warning("{0} lost the locks of transaction {1} when its previous instance stopped.", PersistenceId, id);
    }

    /// <inheritdoc/>
    protected override void Prepare(TransactionId id, object operation)
    {
        IReplicatedLock wanted;
        try
        {
            wanted = Find(operation);
        }
        catch (ArgumentException wrong)
        {
            Reject(id, AbortCause.Failed, wrong.Message);
            return;
        }

        Execute(effects => _transactions.Prepare(id, effects), wanted);
    }

    /// <inheritdoc/>
    protected override void Finish(TransactionId id, object operation, Decision decision) =>
        Execute(effects => _transactions.Finish(id, effects));

    /// <inheritdoc/>
    protected override void OnMessage(object message) => Unhandled(message);

    /// <inheritdoc/>
    protected override void PostStop()
    {
        foreach (var acquiring in _acquiring.Values)
            _ = acquiring.CancelAsync();
        _held.Close();
        base.PostStop();
    }

    private IReplicatedLock Find(object operation) => operation switch
    {
        HoldLocks { Locks: [var only] } when only.Mode == LockMode.Permits => _locks.GetSemaphore(only.Name, only.Permits, only.Count),
        HoldLocks { Locks: [var only] } => _locks.Get(only.Name, new LockOptions { Mode = only.Mode }),
        HoldLocks hold => _locks.GetAll(hold.Locks),
        _ => throw new ArgumentException(
            $"{PersistenceId} takes locks. Its operation is {nameof(HoldLocks)}, and not {operation.GetType()}."),
    };

    /// <summary>Acquires the locks.</summary>
    /// <returns>The reason for a failure; null if the locks are held.</returns>
    private async Task<string?> AcquireAsync(TransactionId id, IReplicatedLock wanted, CancellationToken abort)
    {
        try
        {
            var handle = await wanted.TryAcquireAsync(TimeSpan.Zero, abort).ConfigureAwait(false);
            if (handle is null)
                return $"{wanted.Name}, or a lock that was wanted with it, is held by another";
            _held.Add(id, handle, () => _log.Warning(
                "{0} lost the locks of transaction {1} before the transaction completed ({2}).", PersistenceId, id,
                handle.Loss));
            return null;
        }
        catch (Exception refusal)
        {
            return refusal.Message;
        }
    }

    /// <summary>Makes a call and carries out its effects.</summary>
    /// <param name="call">The call.</param>
    /// <param name="wanted">The locks of the transaction, if it is about to acquire them.</param>
    private void Execute(Action<Effects> call, IReplicatedLock? wanted = null)
    {
        var effects = new Effects();
        call(effects);
        foreach (var due in effects.Items.Select(e => (LocksDue)e.Outcome!))
            Do(due, wanted);
    }

    private void Do(LocksDue due, IReplicatedLock? wanted)
    {
        switch (due.Task)
        {
            case LocksTask.Acquire:
                Acquire(due.Id, wanted!);
                break;
            case LocksTask.Cancel:
                _ = _acquiring[due.Id].CancelAsync();
                break;
            case LocksTask.Release:
                InBackground(() => ReleaseAsync(due.Id), _ => Execute(effects => _transactions.Released(due.Id, effects)));
                break;
            case LocksTask.VoteYes:
                CastVote(due.Id, Vote.Yes);
                break;
            case LocksTask.VoteNo:
                Reject(due.Id, AbortCause.Conflict, due.Reason);
                break;
            case LocksTask.Finish:
                Finished(due.Id);
                break;
        }
    }

    private void Acquire(TransactionId id, IReplicatedLock wanted)
    {
        var abort = new CancellationTokenSource();
        _acquiring.Add(id, abort);
        InBackground(() => AcquireAsync(id, wanted, abort.Token), refusal =>
        {
            _acquiring.Remove(id);
            Execute(effects =>
            {
                if (refusal is null)
                    _transactions.Acquired(id, _held.IsHeld(id), effects);
                else
                    _transactions.Refused(id, refusal, effects);
            });
        });
    }

    private async Task<bool> ReleaseAsync(TransactionId id)
    {
        if (_held.Take(id) is not { } handle)
            return false;
        await handle.DisposeAsync().ConfigureAwait(false);
        return true;
    }
}
