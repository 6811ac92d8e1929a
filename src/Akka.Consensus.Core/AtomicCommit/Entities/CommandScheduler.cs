namespace Akka.Consensus.Core.AtomicCommit.Entities;

/// <summary>Decides when the application's own commands run in an entity. The shell keeps those that wait. Not thread-safe.</summary>
/// <remarks>
/// <para>
/// A command may read and change the whole state, so it runs only while no transaction is undecided. While commands wait, no further
/// transaction votes. Their turn then covers all that have arrived, and ends with the admission of the waiting transactions. So the two
/// sides alternate, and neither starves.
/// </para>
/// <para>
/// A transaction behind the commands waits for all undecided ones, and wounds the younger of them. So commands add no deadlock.
/// </para>
/// </remarks>
internal class CommandScheduler<TState>(ParticipantRole role, EntityCore<TState> entity, TimeSpan timeout)
{
    private TimeSpan? _waitingSince;

    // Commands have waited for this transaction in vain. Until it is decided, the next ones do not delay the entity again.
    private TransactionId? _overdue;

    /// <summary>Whether commands wait for their turn. The application's later messages must wait behind them.</summary>
    public bool IsWaiting => _waitingSince is not null;

    /// <summary>Whether a command may run now. If not, it waits unless it gets a <see cref="FindRefusal"/>.</summary>
    public bool MayRun => !IsWaiting && IsFree && entity.Objection is null;

    /// <summary>Whether commands have waited in vain for a transaction that is still undecided.</summary>
    public bool IsOverdue => _overdue is { } id && id == entity.OldestUndecided;

    protected virtual bool IsFree => entity.OldestUndecided is null && !entity.IsWriting;

    /// <summary>Why a command must neither run nor wait; null if it may.</summary>
    public string? FindRefusal() => entity.Objection ?? (IsOverdue
        ? $"Transaction {_overdue} has been undecided for longer than akka.consensus.transactions.command-timeout. Try again later. "
            + "'akka-consensus transactions' shows what it waits for."
        : null);

    public void Wait(TimeSpan now)
    {
        _waitingSince ??= now;
        PauseVotes();
    }

    /// <summary>Whether the wait is over. One for the journal has no limit here, because the journal's own timeout ends it.</summary>
    public bool IsTurnDue(TimeSpan now) => IsWaiting && (IsFree || (entity.OldestUndecided is not null && now - _waitingSince >= timeout));

    /// <summary>If it returns true, the shell submits the waiting commands again, and calls <see cref="EndTurn"/> after the last.</summary>
    public bool TryBeginTurn(TimeSpan now)
    {
        if (!IsTurnDue(now))
            return false;
        (_waitingSince, _overdue) = (null, entity.OldestUndecided);
        return true;
    }

    public virtual void EndTurn(TimeSpan now, Effects effects) => entity.ResumeVotes(now, effects);

    protected virtual void PauseVotes() => role.PauseVotes();
}
