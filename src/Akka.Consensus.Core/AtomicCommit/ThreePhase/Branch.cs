namespace Akka.Consensus.Core.AtomicCommit.ThreePhase;

/// <summary>
/// A participant of three-phase commit. If the coordinator is silent, the participants terminate the transaction themselves, taking turns
/// in their order. The one whose turn it is asks all others for their states, and assumes that silent ones have crashed. If any has
/// decided, that decision holds. If any running one is pre-committed, it pre-commits all running ones, and then commits. Otherwise it
/// aborts.
/// A participant that has crashed since its vote takes no part in this, and waits for the decision. Only if all have crashed do they decide
/// from their stored states.
/// </summary>
/// <remarks>
/// Skeen, "Nonblocking Commit Protocols" (SIGMOD 1981), §6. Total failure: Bernstein, Hadzilacos, Goodman, "Concurrency Control and
/// Recovery in Database Systems" (1987), §7.5.
/// </remarks>
internal class Branch(string name, Transaction transaction, Operation operation, CommitSettings settings)
    : AtomicCommit.Branch(name, transaction, operation, settings)
{
    private readonly SortedDictionary<string, StateReport> _reports = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _uncertain = new(StringComparer.Ordinal);
    private TimeSpan? _askingSince;
    private TimeSpan? _preCommittingSince;
    private bool _coordinatorHasNoDecision;
    private bool _hasDecided;

    public override bool MayVoteReadOnly => false;

    public override string Awaited => _askingSince is null ? base.Awaited : string.Join(", ", OtherParticipants);

    protected override bool SuspectsBySilence => true;

    private IEnumerable<string> OtherParticipants => Transaction.Participants.Where(p => p != Name);

    public override void Answer(RoleAddress peer, Effects effects) =>
        effects.SendWhenDurable(peer, new StateReport(Transaction, State == BranchState.PreCommitted, HasRecovered));

    /// <summary>
    /// Records the decision. During a network partition others may have decided differently; a decision that was carried out cannot be
    /// undone, so the first one stays.
    /// </summary>
    public override void Learn(Decision decision)
    {
        if (Decision is null)
            base.Learn(decision);
    }

    public override void Announce(Effects effects)
    {
        if (!_hasDecided)
            return;
        foreach (var peer in OtherParticipants)
            effects.SendWhenDurable(At(peer), new Decide(Transaction, Decision!.Value));
    }

    public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is not ITransactionMessage about || !about.Transaction.Equals(Transaction))
            return;
        switch (message)
        {
            case PreCommit:
                OnPreCommit(now, from, effects);
                break;
            case PreCommitAcknowledged:
                _uncertain.Remove(from.Name);
                break;
            case StateReport report when IsInDoubt:
                _reports[from.Name] = report;
                break;
            case NoDecision:
                _coordinatorHasNoDecision = true;
                break;
        }
    }

    protected override void InquireDecision(TimeSpan now, Effects effects)
    {
        base.InquireDecision(now, effects);
        if (!MayTerminate)
            AwaitOthers(effects);
        else if (now - HeardAt >= (Transaction.Participants.IndexOf(Name) + 1) * Settings.SuspicionTimeout)
            Terminate(now, effects);
        else
            (_askingSince, _preCommittingSince) = (null, null);
    }

    /// <summary>Whether it may decide for others: it has not crashed since its vote, so it has missed no message.</summary>
    protected virtual bool MayTerminate => !HasRecovered;

    /// <summary>The decision that follows from the states of the running participants.</summary>
    protected virtual Decision Conclude(bool isAnyPreCommitted) =>
        isAnyPreCommitted ? AtomicCommit.Decision.Commit : AtomicCommit.Decision.Abort;

    private static RoleAddress At(string participant) => new(Role.Participant, participant);

    /// <summary>
    /// Ignored after a recovery: others may have counted on a different state, so this participant waits for the decision.
    /// </summary>
    private void OnPreCommit(TimeSpan now, RoleAddress from, Effects effects)
    {
        if (from.Role == Role.Coordinator)
            HeardAt = now;
        if (Decision is { } decision)
        {
            effects.SendWhenDurable(from, new Decide(Transaction, decision));
            return;
        }

        if (!IsInDoubt || HasRecovered)
            return;
        BecomePreCommitted(effects);
        effects.SendWhenDurable(from, new PreCommitAcknowledged(Transaction));
    }

    private void BecomePreCommitted(Effects effects)
    {
        if (State == BranchState.PreCommitted)
            return;
        State = BranchState.PreCommitted;
        effects.Persist(new PreCommitted(Transaction.Id));
    }

    private void Terminate(TimeSpan now, Effects effects)
    {
        if (_askingSince is null)
        {
            _askingSince = now;
            _reports.Clear();
        }

        if (_preCommittingSince is { } since)
            Finish(now, since, effects);
        else if (now - _askingSince < Settings.SuspicionTimeout)
            AskOtherParticipants(effects);
        else
            Conclude(now, effects);
    }

    /// <summary>Decides. Participants that have not answered are assumed to have crashed.</summary>
    private void Conclude(TimeSpan now, Effects effects)
    {
        var operational = _reports.Where(r => !r.Value.HasRecovered).ToList();
        var decision = Conclude(State == BranchState.PreCommitted || operational.Exists(r => r.Value.IsPreCommitted));
        if (decision == AtomicCommit.Decision.Abort)
        {
            Decide(decision);
            return;
        }

        BecomePreCommitted(effects);
        _uncertain.Clear();
        _uncertain.UnionWith(operational.Where(r => !r.Value.IsPreCommitted).Select(r => r.Key));
        _preCommittingSince = now;
        Finish(now, now, effects);
    }

    /// <summary>Commits when all running participants know that all have voted yes.</summary>
    private void Finish(TimeSpan now, TimeSpan since, Effects effects)
    {
        if (_uncertain.Count == 0 || now - since >= Settings.SuspicionTimeout)
        {
            Decide(AtomicCommit.Decision.Commit);
            return;
        }

        foreach (var peer in _uncertain)
            effects.SendWhenDurable(At(peer), new PreCommit(Transaction));
    }

    /// <summary>
    /// Total failure: every participant has crashed since its vote, and none has decided. Their states no longer change, so all who know
    /// them decide the same.
    /// </summary>
    private void AwaitOthers(Effects effects)
    {
        if (_coordinatorHasNoDecision && OtherParticipants.All(f => _reports.TryGetValue(f, out var report) && report.HasRecovered))
            Decide(Conclude(State == BranchState.PreCommitted || _reports.Values.Any(r => r.IsPreCommitted)));
        else
            AskOtherParticipants(effects);
    }

    private void Decide(Decision decision)
    {
        _hasDecided = true;
        Learn(decision);
    }
}
