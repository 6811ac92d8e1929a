namespace Akka.Consensus.Core.AtomicCommit.TwoPhase;

/// <summary>
/// The coordinator of two-phase commit. It stores the transaction before it asks for the votes, and the decision before it tells anyone. It
/// reports unknown transactions as aborted (presumed abort).
/// </summary>
/// <remarks>
/// Gray, "Notes on Data Base Operating Systems" (1978), §5.8.3.3. Presumed abort and read-only votes: Mohan, Lindsay, Obermarck,
/// "Transaction Management in the R* Distributed Database Management System" (TODS 1986), §3.
/// If the coordinator is down after the votes, the participants that voted yes are blocked. Unlike R*, this coordinator also stores
/// beginnings and aborts. A stopped entity does not inquire, and a request that a client resends after a crash must not run again.
/// </remarks>
internal class Coordinator(Transaction transaction, CommitSettings settings, CoordinatorState state)
    : AtomicCommit.Coordinator(transaction, settings)
{
    /// <summary>The reason for the abort of a transaction that a crash has interrupted.</summary>
    public const string Crashed = "its coordinator had crashed before it had decided";

    private readonly SortedSet<string> _unvoted = new(transaction.Participants, StringComparer.Ordinal);

    // All but those that have voted no or read-only.
    private readonly SortedSet<string> _remaining = new(transaction.Participants, StringComparer.Ordinal);

    protected override IReadOnlyCollection<string> Missing => _unvoted;

    protected override IEnumerable<string> Committers => _remaining;

    public override void Begin(TimeSpan now, IReadOnlyList<Operation> operations, TimeSpan timeout, Effects effects)
    {
        state.Begin(Transaction, effects);
        base.Begin(now, operations, timeout, effects);
    }

    public override void Tick(TimeSpan now, Effects effects)
    {
        if (Decision is null && now >= Deadline)
            Decide(now, AtomicCommit.Decision.Abort, Operations.Count == 0 ? Crashed : NoVoteFrom(_unvoted), effects);
        else
            base.Tick(now, effects);
    }

    protected override void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Voted voted when _unvoted.Remove(from.Name):
                OnVote(now, from.Name, voted, effects);
                break;
            case Unknown when _unvoted.Contains(from.Name):
                Decide(now, AtomicCommit.Decision.Abort, Abort.TooOldFor(from.Name, Transaction), effects);
                break;
            case NeedDecision:
                SendUndecided(from, effects);
                break;
        }
    }

    protected override void Send(TimeSpan now, Effects effects) => SendPrepare(now, _unvoted, effects);

    /// <summary>Whether the transaction can commit, given the participants that have not voted.</summary>
    protected virtual bool MayCommit(IReadOnlyCollection<string> unvoted) => unvoted.Count == 0;

    /// <summary>Answers an inquiry while the transaction is undecided.</summary>
    protected virtual void SendUndecided(RoleAddress to, Effects effects) => effects.Send(to, new Waiting(Transaction.Id));

    private void OnVote(TimeSpan now, string participant, Voted voted, Effects effects)
    {
        if (voted.Vote != Vote.Yes)
            _remaining.Remove(participant);
        if (voted.Vote == Vote.No)
            Decide(now, AtomicCommit.Decision.Abort, voted.Reason ?? $"{participant} voted no", effects);
        else if (MayCommit(_unvoted))
            Decide(now, AtomicCommit.Decision.Commit, reason: null, effects);
    }

    private void Decide(TimeSpan now, Decision decision, string? reason, Effects effects)
    {
        SetDecision(decision, reason);
        state.Decide(Transaction, decision, Reason, _remaining, effects);
        Deliver(now, _remaining, effects);
    }
}
