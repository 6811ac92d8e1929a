namespace Akka.Consensus.Core.AtomicCommit.ThreePhase;

/// <summary>
/// The coordinator of three-phase commit. When all participants have voted yes, it tells all of them so, and commits when all have
/// acknowledged that. A participant that is silent for too long is assumed to have crashed and is left out. If the coordinator crashes
/// before it has decided, the participants decide, and it asks them for the outcome.
/// </summary>
/// <remarks>
/// Skeen, "Nonblocking Commit Protocols" (SIGMOD 1981), §5; Bernstein, Hadzilacos, Goodman, "Concurrency Control and Recovery in Database
/// Systems" (1987), §7.5.
/// Does not block while any participant is up, provided that processes fail only by crashing and messages are never late. During a network
/// partition the participants may reach different decisions.
/// </remarks>
internal class Coordinator(Transaction transaction, CommitSettings settings, CoordinatorState state)
    : AtomicCommit.Coordinator(transaction, settings)
{
    private readonly CommitSettings _settings = settings;
    private readonly SortedSet<string> _unvoted = new(transaction.Participants, StringComparer.Ordinal);
    private readonly SortedSet<string> _uncertain = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unacknowledged = new(StringComparer.Ordinal);
    private TimeSpan? _preCommittingSince;
    private bool _hasRecovered;

    /// <inheritdoc/>
    public override bool IsOver => Decision is not null && _unacknowledged.Count == 0;

    /// <inheritdoc/>
    public override IReadOnlyCollection<string> Awaited =>
        Decision is not null ? _unacknowledged : _preCommittingSince is null ? _unvoted : _uncertain;

    /// <inheritdoc/>
    public override void Begin(TimeSpan now, IReadOnlyList<Operation> operations, TimeSpan timeout, Effects effects)
    {
        state.Begin(Transaction, effects);
        base.Begin(now, operations, timeout, effects);
    }

    /// <inheritdoc/>
    public override void Recover(TimeSpan now, CommitDecided stored)
    {
        base.Recover(now, stored);
        _unvoted.Clear();
        _unacknowledged.UnionWith(stored.Unacknowledged);
        SetDecision(AtomicCommit.Decision.Commit);
    }

    /// <inheritdoc/>
    public override void RecoverUndecided(TimeSpan now)
    {
        base.RecoverUndecided(now);
        _hasRecovered = true;
    }

    /// <inheritdoc/>
    public override void Tick(TimeSpan now, Effects effects)
    {
        if (Decision is not null || _hasRecovered)
            base.Tick(now, effects);
        else if (_preCommittingSince is { } since && now - since >= _settings.SuspicionTimeout)
            Commit(effects);
        else if (_preCommittingSince is null && now >= Deadline)
            Abort($"no vote in time from {string.Join(", ", _unvoted)}", effects);
        else
            base.Tick(now, effects);
    }

    /// <inheritdoc/>
    public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Voted voted when Decision is null && !_hasRecovered && _unvoted.Remove(from.Name):
                OnVote(now, from.Name, voted, effects);
                break;
            case PreCommitAcknowledged when Decision is null && _uncertain.Remove(from.Name):
                if (_uncertain.Count == 0)
                    Commit(effects);
                break;
            case Decide decide when Decision is null:
                Follow(decide.Decision, effects);
                break;
            case Unknown when Decision is null && Transaction.Participants.Contains(from.Name):
                // A participant remembers a commit until this coordinator lets it forget. So a transaction that it has forgotten was
                // aborted, or never prepared.
                Abort($"{from.Name} may have forgotten it: it came too late", effects);
                break;
            case Acknowledged acknowledged when Decision is null:
                Follow(acknowledged.Decision, effects);
                _unacknowledged.Remove(from.Name);
                break;
            case Acknowledged when Decision == AtomicCommit.Decision.Commit && _unacknowledged.Remove(from.Name)
                && _unacknowledged.Count == 0:
                End(effects);
                break;
            case NeedDecision or Voted or PreCommitAcknowledged when Decision is { } decision:
                effects.SendWhenDurable(from, new Decide(Transaction, decision));
                break;
            case NeedDecision when _hasRecovered:
                effects.Send(from, new NoDecision(Transaction));
                break;
            case NeedDecision:
                effects.Send(from, new Waiting(Transaction.Id));
                break;
        }
    }

    /// <inheritdoc/>
    protected override void Send(TimeSpan now, Effects effects)
    {
        if (Decision is not null)
        {
            SendDecision(_unacknowledged, effects);
        }
        else if (_hasRecovered)
        {
            foreach (var participant in Transaction.Participants)
                effects.Send(At(participant), new NeedDecision(Transaction));
        }
        else if (_preCommittingSince is not null)
        {
            foreach (var participant in _uncertain)
                effects.Send(At(participant), new PreCommit(Transaction));
        }
        else
        {
            SendPrepare(_unvoted, effects);
        }
    }

    /// <inheritdoc/>
    protected override void SendPrepare(RoleAddress to, Prepare prepare, Effects effects) => effects.SendWhenDurable(to, prepare);

    private void OnVote(TimeSpan now, string participant, Voted voted, Effects effects)
    {
        if (voted.Vote == Vote.No)
        {
            Abort(voted.Reason ?? $"{participant} voted no", effects);
            return;
        }

        if (_unvoted.Count > 0)
            return;
        _preCommittingSince = now;
        _uncertain.UnionWith(Transaction.Participants);
        SendNow(now, effects);
    }

    /// <summary>
    /// A participant knows a decision: the participants assumed that this coordinator had crashed, or one of them refused.
    /// </summary>
    private void Follow(Decision decision, Effects effects)
    {
        if (decision == AtomicCommit.Decision.Commit)
            Commit(effects);
        else
            Abort("a participant had aborted", effects);
    }

    private void Commit(Effects effects)
    {
        SetDecision(AtomicCommit.Decision.Commit);
        _unacknowledged.UnionWith(Transaction.Participants);
        state.Commit(new CommitDecided(Transaction, [.. _unacknowledged]), effects);
        SendDecision(_unacknowledged, effects);
    }

    /// <summary>Aborts need no acknowledgement: a participant that misses the message inquires, and gets the same answer.</summary>
    private void Abort(string reason, Effects effects)
    {
        SetDecision(AtomicCommit.Decision.Abort, reason);
        state.Close(TransactionResult.Of(Transaction, AtomicCommit.Decision.Abort, Reason), effects);
        SendDecision(Transaction.Participants, effects);
    }

    private void SendDecision(IEnumerable<string> participants, Effects effects)
    {
        foreach (var participant in participants)
            effects.SendWhenDurable(At(participant), new Decide(Transaction, Decision!.Value));
    }

    private void End(Effects effects)
    {
        foreach (var participant in Transaction.Participants)
            effects.SendWhenDurable(At(participant), new Forget(Transaction.Id));
    }
}
