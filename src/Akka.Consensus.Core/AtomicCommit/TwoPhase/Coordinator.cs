namespace Akka.Consensus.Core.AtomicCommit.TwoPhase;

/// <summary>
/// The coordinator of two-phase commit. If all participants vote yes, it stores the commit before it tells anyone. It reports unknown
/// transactions as aborted (presumed abort), so aborts need no acknowledgement.
/// </summary>
/// <remarks>
/// Gray, "Notes on Data Base Operating Systems" (1978), §5.8.3.3. Presumed abort and read-only votes: Mohan, Lindsay, Obermarck,
/// "Transaction Management in the R* Distributed Database Management System" (TODS 1986), §3.
/// If the coordinator is down after the votes, the participants that voted yes are blocked. Unlike R*, this coordinator also stores aborts:
/// a client resends its request after a crash, and an aborted transaction must not run again.
/// </remarks>
internal class Coordinator(Transaction transaction, CommitSettings settings, CoordinatorState state)
    : AtomicCommit.Coordinator(transaction, settings)
{
    private readonly SortedSet<string> _unvoted = new(transaction.Participants, StringComparer.Ordinal);
    private readonly SortedSet<string> _yes = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unacknowledged = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public override bool IsOver => Decision is not null && _unacknowledged.Count == 0;

    /// <inheritdoc/>
    public override IReadOnlyCollection<string> Awaited => Decision is null ? _unvoted : _unacknowledged;

    /// <inheritdoc/>
    public override void Recover(TimeSpan now, CommitDecided stored)
    {
        base.Recover(now, stored);
        _unvoted.Clear();
        _unacknowledged.UnionWith(stored.Unacknowledged);
        SetDecision(AtomicCommit.Decision.Commit);
    }

    /// <inheritdoc/>
    public override void Tick(TimeSpan now, Effects effects)
    {
        if (Decision is null && now >= Deadline)
            Abort($"no vote in time from {string.Join(", ", _unvoted)}", effects);
        else
            base.Tick(now, effects);
    }

    /// <inheritdoc/>
    public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Voted voted when Decision is null && _unvoted.Contains(from.Name):
                OnVote(from.Name, voted, effects);
                break;
            case Unknown when Decision is null && _unvoted.Contains(from.Name):
                Abort($"{from.Name} may have forgotten it: it came too late", effects);
                break;
            case Acknowledged when Decision == AtomicCommit.Decision.Commit && _unacknowledged.Remove(from.Name)
                && _unacknowledged.Count == 0:
                End(effects);
                break;
            case NeedDecision or Voted when Decision is { } decision:
                effects.SendWhenDurable(from, new Decide(Transaction, decision));
                break;
            case NeedDecision:
                SendUndecided(from, effects);
                break;
        }
    }

    /// <inheritdoc/>
    protected override void Send(TimeSpan now, Effects effects)
    {
        if (Decision is null)
            SendPrepare(_unvoted, effects);
        else
            SendDecision(_unacknowledged, effects);
    }

    /// <summary>Whether the transaction can commit, given the participants that have not voted.</summary>
    protected virtual bool MayCommit(IReadOnlyCollection<string> unvoted) => unvoted.Count == 0;

    private void OnVote(string participant, Voted voted, Effects effects)
    {
        _unvoted.Remove(participant);
        if (voted.Vote == Vote.No)
        {
            Abort(voted.Reason ?? $"{participant} voted no", effects);
            return;
        }

        if (voted.Vote == Vote.Yes)
            _yes.Add(participant);
        if (MayCommit(_unvoted))
            Commit(effects);
    }

    private void Commit(Effects effects)
    {
        SetDecision(AtomicCommit.Decision.Commit);
        _unacknowledged.UnionWith(_yes);
        if (_unacknowledged.Count > 0)
            state.Commit(new CommitDecided(Transaction, [.. _unacknowledged]), effects);
        else
            state.Close(TransactionResult.Of(Transaction, AtomicCommit.Decision.Commit), effects);
        SendDecision(_unacknowledged, effects);
    }

    /// <summary>Aborts need no acknowledgement: a participant that misses the message inquires, and gets the same answer.</summary>
    private void Abort(string reason, Effects effects)
    {
        SetDecision(AtomicCommit.Decision.Abort, reason);
        state.Close(TransactionResult.Of(Transaction, AtomicCommit.Decision.Abort, Reason), effects);
        SendDecision(_yes, effects);
        SendDecision(_unvoted, effects);
    }

    /// <summary>Answers an inquiry while the transaction is undecided.</summary>
    protected virtual void SendUndecided(RoleAddress to, Effects effects) => effects.Send(to, new Waiting(Transaction.Id));

    /// <summary>Sends the decision when it is durable.</summary>
    protected virtual void SendDecision(IEnumerable<string> participants, Effects effects)
    {
        foreach (var participant in participants)
            effects.SendWhenDurable(At(participant), new Decide(Transaction, Decision!.Value));
    }

    private void End(Effects effects)
    {
        foreach (var participant in _yes.Count > 0 ? _yes : [.. Transaction.Participants])
            effects.SendWhenDurable(At(participant), new Forget(Transaction.Id));
    }
}
