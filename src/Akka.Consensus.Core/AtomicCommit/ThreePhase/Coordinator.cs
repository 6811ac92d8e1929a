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
    private TimeSpan? _preCommittingSince;
    private bool _hasRecovered;

    protected override IReadOnlyCollection<string> Missing => _preCommittingSince is null ? _unvoted : _uncertain;

    public override void Begin(TimeSpan now, IReadOnlyList<Operation> operations, TimeSpan timeout, Effects effects)
    {
        state.Begin(Transaction, effects);
        base.Begin(now, operations, timeout, effects);
    }

    public override void RecoverUndecided(TimeSpan now)
    {
        base.RecoverUndecided(now);
        _hasRecovered = true;
    }

    public override void Tick(TimeSpan now, Effects effects)
    {
        if (Decision is not null || _hasRecovered)
            base.Tick(now, effects);
        else if (_preCommittingSince is { } since && now - since >= _settings.SuspicionTimeout)
            Commit(now, effects);
        else if (_preCommittingSince is null && now >= Deadline)
            Abort(now, NoVoteFrom(_unvoted), effects);
        else
            base.Tick(now, effects);
    }

    protected override void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Voted voted when !_hasRecovered && _unvoted.Remove(from.Name):
                OnVote(now, from.Name, voted, effects);
                break;
            case PreCommitAcknowledged when _uncertain.Remove(from.Name):
                if (_uncertain.Count == 0)
                    Commit(now, effects);
                break;
            case Decide decide:
                Follow(now, decide.Decision, effects);
                break;
            case Unknown when Transaction.Participants.Contains(from.Name):
                // A participant remembers a commit until this coordinator lets it forget. So a transaction that it has forgotten was
                // aborted, or never prepared.
                Abort(now, AtomicCommit.Abort.TooOldFor(from.Name, Transaction), effects);
                break;
            case Acknowledged acknowledged:
                Follow(now, acknowledged.Decision, effects);
                Release([from.Name], effects);
                break;
            case NeedDecision when _hasRecovered:
                effects.Send(from, new NoDecision(Transaction));
                break;
            case NeedDecision:
                effects.Send(from, new Waiting(Transaction.Id));
                break;
        }
    }

    protected override void Send(TimeSpan now, Effects effects)
    {
        if (_hasRecovered)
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
            SendPrepare(now, _unvoted, effects);
        }
    }

    private void OnVote(TimeSpan now, string participant, Voted voted, Effects effects)
    {
        if (voted.Vote == Vote.No)
        {
            Abort(now, voted.Reason ?? $"{participant} voted no", effects);
            Release([participant], effects);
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
    private void Follow(TimeSpan now, Decision decision, Effects effects) => Decide(now, decision, "a participant had aborted", effects);

    private void Commit(TimeSpan now, Effects effects) => Decide(now, AtomicCommit.Decision.Commit, reason: null, effects);

    private void Abort(TimeSpan now, string reason, Effects effects) => Decide(now, AtomicCommit.Decision.Abort, reason, effects);

    private void Decide(TimeSpan now, Decision decision, string? reason, Effects effects)
    {
        SetDecision(decision, reason);
        state.Decide(Transaction, decision, Reason, Transaction.Participants, effects);
        Deliver(now, Transaction.Participants, effects);
    }
}
