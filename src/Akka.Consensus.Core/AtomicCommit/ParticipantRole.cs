using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// One participant with all its transactions. Remembers its votes and the decisions, and tells the application what to do. Handles each
/// transaction once, even if messages are repeated.
/// </summary>
internal class ParticipantRole : IRole
{
    private const string NeverVoted = "it was aborted before this participant had voted";

    private readonly string _name;
    private readonly CommitSettings _settings;
    private readonly bool _isOneJournal;
    private readonly ParticipantState _state;
    private readonly BranchTable _table;
    private readonly RequestHistory _history;
    private readonly AttemptScheduler _scheduler;
    private readonly UnstoredForgets _forgets;

    // Null beside an external resource, which knows transactions only by their ids. Its participant must recognize those for longer.
    private readonly Expiry? _expiry;
    private RepeatBudget? _repeats;

    /// <summary>Creates a participant with an empty state.</summary>
    /// <param name="name">The participant's name, which is also its address.</param>
    /// <param name="settings">Timeouts and limits.</param>
    /// <param name="isOneJournal">
    /// Whether the application's changes are in the same journal as this role's events: then a stored decision is already carried out.
    /// </param>
    public ParticipantRole(string name, CommitSettings settings, bool isOneJournal)
    {
        (_name, _settings, _isOneJournal) = (name, settings, isOneJournal);
        _history = new RequestHistory(this, settings);
        _state = new ParticipantState(this, _history, isOneJournal, NewBranch);
        _table = _state.Table;
        _scheduler = new AttemptScheduler(this, _history, settings, isOneJournal);
        _forgets = new UnstoredForgets(settings);
        _expiry = isOneJournal ? new Expiry(_table, _history, settings) : null;
        Receipts = new Receipts(settings);
        Chains = new VoteChains(settings);
    }

    public CommitSettings Settings => _settings;

    /// <summary>The keys that the application holds for its votes.</summary>
    public HeldKeys Keys { get; } = new();

    /// <summary>The attempts that have not voted.</summary>
    public WaitQueue Queue { get; init; } = new();

    /// <summary>The attempts that have reached the application.</summary>
    public ActiveAttempts Attempts { get; init; } = new();

    /// <summary>The rules of stacked votes.</summary>
    public VoteChains Chains { get; init; }

    /// <summary>The outcomes of recent requests.</summary>
    public Receipts Receipts { get; init; }

    /// <summary>Reports the <see cref="Footprint"/>, and returns which part of the process's room for ids is in use.</summary>
    public Func<long, double> ShareMemory { get; init; } = static _ => 0;

    /// <summary>The bytes that receipts and outcomes take in memory.</summary>
    public long Footprint => Receipts.Footprint + _table.Footprint;

    /// <summary>The wall clock at this process's time zero. Receipts outlive the process, and with it its monotonic clock.</summary>
    public TimeSpan WallClockOffset { get => _history.WallClockOffset; init => _history.WallClockOffset = value; }

    /// <summary>Whether the journal is not durable, or was replaced. Then a missing vote does not prove that there was none.</summary>
    public bool MayHaveLostVotes { get; set; }

    /// <summary>Why the participant only finishes its open transactions; null if it also begins new ones.</summary>
    public (AbortCause Cause, string Reason)? Objection { get; private set; }

    /// <summary>The number of remembered transactions that have ended or that the participant has left.</summary>
    public int OutcomeCount => _table.OutcomeCount;

    /// <summary>The transactions that are active, or remembered because somebody may still ask.</summary>
    public IReadOnlyCollection<Branch> Branches => _table.Open;

    /// <summary>An active or remembered transaction; null if there is none.</summary>
    public Branch? Find(TransactionId id) => _table.Find(id);

    /// <summary>A second name, which stays the same when the participant moves; null if it has a fixed address.</summary>
    public string? StableName { get; init; }

    /// <summary>The name by which a transaction has enlisted this participant.</summary>
    public string NameIn(Transaction transaction) => StableName is { } stable && transaction.Participants.Contains(stable) ? stable : _name;

    public Pace Pace => Branches.Count == 0 ? Pace.Idle : Pace.Busy;

    /// <summary>How soon the next tick is needed. Ticks of many entities are costly, and an undisturbed attempt needs none.</summary>
    public TimeSpan TickInterval => Branches.Count <= AttemptScheduler.LongQueue && Branches.All(b => b.IsPatient)
        ? _settings.DecisionWait
        : _settings.BusyTickInterval;

    /// <summary>Whether it only waits for forgets.</summary>
    public bool IsSettled => Branches.All(b => b.ExpectsForget);

    /// <summary>Whether the participant has no record of a transaction, and cannot have dropped one for its age.</summary>
    public bool IsNew(Transaction transaction) => _table.BranchOf(transaction) is null && !MayHaveForgotten(transaction)
        && _table.OutcomeOf(transaction) is null && !_table.HasLeft(transaction);

    public void Recover(IEvent stored) => _state.Recover(stored);

    /// <summary>The state that must survive a crash.</summary>
    public virtual ParticipantCheckpoint CreateCheckpoint() => _history.AddTo(_table.CreateCheckpoint());

    public void Start(TimeSpan now, Effects effects)
    {
        _expiry?.Shrink(now, effects);
        foreach (var branch in Branches)
        {
            (branch.Since, branch.HeardAt, branch.HasRecovered) = (now, now, branch.IsInDoubt);
            if (branch.State == BranchState.Finishing)
                effects.Tell(new FinishBranch(branch.Transaction, branch.Operation, branch.Decision!.Value, branch.IsReadOnly));
        }
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        // Those that have waited longest get the budget.
        foreach (var branch in Branches.OrderBy(b => b.AskedAt).ToList())
        {
            branch.Tick(now, _repeats ??= _settings.NewRepeatBudget(), effects);
            CompleteIfDone(now, branch, effects);
        }

        _scheduler.Tick(now, effects);
    }

    public virtual void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (_table.IsForged(message))
            return;
        switch (message)
        {
            case Prepare { Transaction: { IsSound: true } transaction } prepare when from == new RoleAddress(Role.Coordinator,
                transaction.Coordinator.Value):
                foreach (var id in prepare.Forgotten)
                    OnForget(now, id, effects);
                OnPrepare(now, from, prepare, effects);
                break;
            case Decide { Transaction.IsSound: true } decide:
                OnDecide(now, from, decide, effects);
                break;
            case NeedDecision { Transaction.IsSound: true } need:
                OnNeedDecision(now, from, need, effects);
                break;
            case Unknown unknown:
                if (_table.BranchOf(unknown.Transaction) is { } doubtful)
                {
                    doubtful.LearnUnknown(from);
                    CompleteIfDone(now, doubtful, effects);
                }

                break;
            case Forget forget:
                OnForget(now, forget.Id, effects);
                break;
            case Waiting waiting when Find(waiting.Id) is { } branch && from.Role == Role.Coordinator:
                branch.HeardAt = now;
                break;
            case Wound wound:
                _scheduler.OnWound(now, _table.BranchOf(wound.Transaction), wound.Timestamp, effects);
                break;
            case WoundsDue:
                _scheduler.SendWounds(now, effects);
                break;
            case ForgettingDue:
                foreach (var id in _forgets.TakeDue())
                    Store(new BranchForgotten(id), effects);
                break;
            case ExpiryDue:
                _expiry?.Shrink(now, effects);
                break;
            case VoteCast cast:
                Answer(now, cast.Id, cast.Vote, cast.Reason, effects, holdsReads: false, cast.Result);
                break;
            case VoteDenied denied:
                Reject(now, denied.Id, denied.Cause, denied.Reason, effects, denied.Value);
                break;
            case DecisionApplied applied:
                Finish(applied.Id, effects);
                break;
            case WallClockChanged changed:
                _history.ObserveWallClock(changed.Offset, effects);
                break;
            case ReceiptQuery query:
                _history.OnQuery(now, from, query, effects);
                break;
            case QueriesDue:
                _history.AnswerQueries(now, effects);
                break;
            default:
                RouteToBranches(now, from, message, effects);
                break;
        }

        _scheduler.Admit(now, effects);
        _expiry?.Expire(now, effects);
    }

    /// <summary>The state may be wrong. Whatever it lacks, votes may be among that.</summary>
    public void RefuseWork(RecoveryResult doubt) =>
        (Objection, MayHaveLostVotes) = ((doubt.EndsWithRollout ? AbortCause.Conflict : AbortCause.Failed, doubt.Problem!), true);

    /// <summary>Keeps only the ids and outcomes of ended transactions. Whatever the application has said about them is dropped.</summary>
    public void EraseResults()
    {
        _table.EraseResults();
        Receipts.EraseResults();
    }

    /// <inheritdoc cref="AttemptScheduler.TryAcquire"/>
    public bool TryAcquire(TimeSpan now, TransactionId id, IReadOnlyList<string> keys, bool isWrite, Effects effects) =>
        _scheduler.TryAcquire(now, id, keys, isWrite, effects);

    /// <inheritdoc cref="AttemptScheduler.AwaitOthers"/>
    public void AwaitOthers(TimeSpan now, TransactionId id, string reason, Effects effects) =>
        _scheduler.AwaitOthers(now, id, reason, effects);

    /// <inheritdoc cref="AttemptScheduler.Unstack"/>
    public void Unstack(TimeSpan now, KeyClaim claim, Effects effects) => _scheduler.Unstack(now, claim, effects);

    /// <summary>No further transaction gets keys until <see cref="ResumeVotes"/>.</summary>
    public void PauseVotes() => _scheduler.IsPaused = true;

    public void ResumeVotes(TimeSpan now, Effects effects)
    {
        _scheduler.IsPaused = false;
        _scheduler.Unblock();
        _scheduler.Admit(now, effects);
    }

    /// <inheritdoc cref="AttemptScheduler.FindWait"/>
    public QueueWait? FindWait(Branch branch) => _scheduler.FindWait(branch);

    /// <summary>The application has prepared its operation, or refuses it.</summary>
    /// <remarks>
    /// With <c>holdsReads</c>, and in an attempt, a read-only participant stays until the decision, even if the protocol would let it
    /// leave. Only an attempt returns a <c>result</c>.
    /// </remarks>
    public void Answer(TimeSpan now, TransactionId id, Vote vote, string? reason, Effects effects, bool holdsReads = false,
        Operation? result = null)
    {
        if (Find(id) is not { State: BranchState.Voting } branch)
        {
            // The transaction was decided in the meantime. That can only be an abort.
            return;
        }

        (branch.HeardAt, branch.AskedAt) = (now, now);
        if (vote == Vote.No)
            VoteNo(now, branch, AbortCause.Refused, reason, effects);
        else if (vote == Vote.ReadOnly && !holdsReads && branch is { MayVoteReadOnly: true, Request: null })
            Leave(branch, effects);
        else
            VoteYes(branch, isReadOnly: vote == Vote.ReadOnly, result, effects);
        _scheduler.Admit(now, effects);
    }

    /// <summary>The application votes no, for the given cause, and with a value for the caller.</summary>
    public void Reject(TimeSpan now, TransactionId id, AbortCause cause, string? reason, Effects effects, Operation? value = null)
    {
        if (Find(id) is { State: BranchState.Voting } branch)
            VoteNo(now, branch, cause, reason, effects, value: value);
        _scheduler.Admit(now, effects);
    }

    /// <summary>The application has carried out a decision. A repeat that has waited for it starts with the next step.</summary>
    public void Finish(TransactionId id, Effects effects)
    {
        Attempts.Undone(id);
        _scheduler.Unblock();
        if (Find(id) is not { State: BranchState.Finishing } branch)
            return;
        Store(new BranchFinished(id), effects);
        _state.Apply(branch, at: default);
        Acknowledge(branch, effects);
    }

    /// <summary>Stores and sends a no. Unlike <see cref="Reject"/>, it starts no waiting attempt.</summary>
    public void VoteNo(TimeSpan now, Branch branch, AbortCause cause, string? reason, Effects effects, long barrier = 0,
        Operation? value = null)
    {
        Invariant.Require(branch.State == BranchState.Voting, "a yes vote is binding");
        reason = reason is null ? null : PlainText.Shorten(reason, Transaction.MaxReasonLength);
        branch.Detail = _state.DetailOf(branch, cause, value) with { Barrier = barrier };
        var isFinal = cause == AbortCause.Refused && branch.Request is { IsRepeatable: true };
        var receipt = isFinal ? RequestHistory.ReceiptOf(branch, now + WallClockOffset, reason ?? "") : null;
        Drop(branch);
        Refuse(now, branch.Transaction, reason ?? "", effects, receipt);
        branch.SendVote(Vote.No, reason, effects);
    }

    /// <summary>Has the application undo a branch that was dropped before its vote.</summary>
    public void Undo(TimeSpan now, Branch branch, bool wasPreparing, Effects effects)
    {
        if (wasPreparing && !_isOneJournal && branch.Request is not null)
            Attempts.AwaitUndo(branch, until: now + _settings.Patience);
        effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, Decision.Abort));
    }

    /// <summary>Writes a row, which fails if another instance of this participant has written since this one's recovery.</summary>
    public void Fence(ParticipantStarted row, Effects effects)
    {
        Store(row, effects);
        _history.Apply(row);
    }

    /// <summary>Creates the branch for a transaction's protocol.</summary>
    protected virtual Branch NewBranch(Transaction transaction, Operation operation) => transaction.Protocol switch
    {
        CommitProtocol.TwoPhase => new TwoPhase.Branch(NameIn(transaction), transaction, operation, _settings),
        CommitProtocol.ThreePhase => new ThreePhase.Branch(NameIn(transaction), transaction, operation, _settings),
        _ => new PaxosCommit.Branch(NameIn(transaction), transaction, operation, _settings),
    };

    /// <summary>
    /// Stores an event before it is sent or carried out. A yes is binding. A no must not become a yes after a crash, because another
    /// participant may have aborted because of it. And a read-only participant that has left must not claim after a crash that it never
    /// voted.
    /// </summary>
    protected virtual void Store(IEvent change, Effects effects) => effects.Persist(change);

    private void OnPrepare(TimeSpan now, RoleAddress from, Prepare prepare, Effects effects)
    {
        var transaction = prepare.Transaction;
        if (_table.HasLeft(transaction))
            NewBranch(transaction, prepare.Operation).SendVote(Vote.ReadOnly, reason: null, effects);
        else if (_table.BranchOf(transaction) is { } known)
            VoteAgain(from, prepare, known, effects);
        else if (_table.OutcomeOf(transaction) is { } outcome)
            AnswerEnded(from, prepare, outcome, effects);
        else if (MayHaveForgotten(transaction))
            AnswerUnknown(now, from, transaction, effects);
        else if (_table.IsIdInUse(transaction.Id))
            RefuseDuplicateId(now, prepare, effects);
        else
            Open(now, prepare, effects);
    }

    private Branch BranchFor(Prepare prepare)
    {
        var branch = NewBranch(prepare.Transaction, prepare.Operation);
        (branch.IsBatched, branch.TraceParent) = (prepare.IsBatched, prepare.TraceParent);
        return branch;
    }

    private void AnswerUnknown(TimeSpan now, RoleAddress from, Transaction transaction, Effects effects)
    {
        SealIfForgotten(now, transaction, effects);
        effects.SendWhenDurable(from, new Unknown(transaction));
    }

    private void SealIfForgotten(TimeSpan now, Transaction transaction, Effects effects)
    {
        if (_expiry?.SealFor(transaction) is { } seal)
            Refuse(now, seal, Expiry.SealReason, effects);
    }

    private static void VoteAgain(RoleAddress from, Prepare prepare, Branch known, Effects effects)
    {
        known.IsBatched |= prepare.IsBatched;
        if (known.Request is not null)
            effects.Send(from, new Preparing(known.Transaction));
        if (known.IsInDoubt)
            known.SendVote(Vote.Yes, reason: null, effects);
    }

    private void AnswerEnded(RoleAddress from, Prepare prepare, TransactionResult outcome, Effects effects)
    {
        var ended = BranchFor(prepare);
        ended.Learn(outcome.Decision);
        if (outcome.Decision == Decision.Commit)
            ended.SendAcknowledgement(effects);
        else if (outcome.Reason is null && !ended.MayVoteAgain)
            effects.SendWhenDurable(from, new Decide(prepare.Transaction, outcome.Decision));
        else
            ended.SendVote(Vote.No, outcome.Reason ?? "it was aborted before", effects);
    }

    /// <summary>Another transaction has the same id. If that one is already durable, refuses the new one for good.</summary>
    private void RefuseDuplicateId(TimeSpan now, Prepare prepare, Effects effects)
    {
        var transaction = prepare.Transaction;
        if (_table.IsVoting(transaction.Id))
            return;
        var reason = $"another transaction has the id {transaction.Id}";
        Refuse(now, transaction, reason, effects);
        BranchFor(prepare).SendVote(Vote.No, reason, effects);
    }

    /// <summary>
    /// The number of transactions that count against the limit. Finished ones that wait for other participants' acknowledgements do not
    /// count, because a participant may never return.
    /// </summary>
    protected virtual int Load => Branches.Count(b => b.State != BranchState.Done);

    private void Open(TimeSpan now, Prepare prepare, Effects effects)
    {
        var branch = BranchFor(prepare);
        _table.Add(branch);
        (branch.Since, branch.HeardAt, branch.Request) = (now, now, prepare.Request);
        branch.MayStack = _isOneJournal && prepare is { IsBatched: true, Request: not null };
        _state.LatestTimestamp = Math.Max(_state.LatestTimestamp, prepare.Request?.Timestamp ?? 0);
        if (Branches.Count > _settings.MaxActive && Load > _settings.MaxActive)
            VoteNo(now, branch, AbortCause.Overloaded, $"{_name} has a part in {_settings.MaxActive} transactions already", effects);
        else if (prepare.Request is not null)
            _scheduler.Enqueue(now, branch, effects);
        else
            effects.Tell(new PrepareBranch(prepare.Transaction, prepare.Operation));
    }

    private void OnDecide(TimeSpan now, RoleAddress from, Decide decide, Effects effects)
    {
        var transaction = decide.Transaction;
        if (from.Role != Role.Coordinator && _table.HasLeft(transaction))
            return;

        // While an attempt was waiting here, another instance may have voted for it.
        var isOvertaken = decide.Decision == Decision.Commit && _table.BranchOf(transaction) is { Claim.IsRunning: false };
        if (isOvertaken)
            Drop(Find(transaction.Id)!);
        if (_table.BranchOf(transaction) is not { } branch)
        {
            // This participant was not asked to prepare, voted no or read-only, or has forgotten the transaction.
            branch = NewBranch(transaction, Operation.None);
            if (isOvertaken || IsNew(transaction))
                OnDecisionWithoutVote(now, decide, effects);
            else
                SealIfForgotten(now, transaction, effects);
            branch.State = BranchState.Done;
        }

        (branch.AskedAt, branch.IsAnswered) = (now, decide.IsAnswered);
        if (from.Role == Role.Coordinator)
            branch.ToldBy = from;
        branch.IsCommitEarly = decide.Decision == Decision.Commit && Chains.IsEarly(branch);
        if (branch.IsCommitEarly)
            return;
        branch.Learn(decide.Decision);
        if (branch.State == BranchState.Done)
            Acknowledge(branch, effects);
        else
            CompleteIfDone(now, branch, effects);
    }

    private void RouteToBranches(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        foreach (var branch in Branches.ToList())
        {
            branch.Receive(now, from, message, effects);
            CompleteIfDone(now, branch, effects);
        }
    }

    /// <summary>Carries out a decision that a branch has learned.</summary>
    private void CompleteIfDone(TimeSpan now, Branch branch, Effects effects)
    {
        if (branch.Decision is not { } decision || branch.State is BranchState.Finishing or BranchState.Done)
            return;
        if (branch.State == BranchState.Voting)
        {
            Invariant.Require(decision == Decision.Abort, "AC2: commit only if all voted yes");
            Refuse(now, branch.Transaction, NeverVoted, effects);
            Abandon(now, branch, effects);
            Acknowledge(branch, effects);
            return;
        }

        if (decision == Decision.Abort && Chains.Above(branch) is [_, ..] above)
        {
            Chains.Shorten();
            foreach (var each in above)
            {
                each.Learn(Decision.Abort);
                StoreDecision(now, each, Decision.Abort, effects);
                each.Detail = _state.DetailOf(each, AbortCause.Conflict, result: null);
                each.SendVote(Vote.No, VoteChains.Cascade, effects);
            }
        }

        var chain = branch.Chain;
        StoreDecision(now, branch, decision, effects);
        while (chain is [{ IsCommitEarly: true } next, ..])
        {
            next.Learn(Decision.Commit);
            StoreDecision(now, next, Decision.Commit, effects);
        }
    }

    private void StoreDecision(TimeSpan now, Branch branch, Decision decision, Effects effects)
    {
        var decided = new BranchDecided(branch.Transaction.Id, decision, now + WallClockOffset) { IsAnswered = branch.IsAnswered };
        Store(decided, effects);
        _state.Apply(branch, decided);
        _scheduler.Unblock();
        effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, decision, branch.IsReadOnly, branch.Request));
        branch.Announce(effects);
        if (_isOneJournal)
            Acknowledge(branch, effects);
    }

    /// <summary>
    /// Another participant, or a coordinator, is in doubt. If this participant has not voted, it refuses for good, which aborts the
    /// transaction. If it may have forgotten the transaction, it says that it does not know.
    /// </summary>
    private void OnNeedDecision(TimeSpan now, RoleAddress from, NeedDecision need, Effects effects)
    {
        var transaction = need.Transaction;
        var branch = _table.BranchOf(transaction);
        if (branch is { State: not BranchState.Voting })
        {
            if (branch.Decision is { } known)
                effects.SendWhenDurable(from, new Decide(transaction, known));
            else if (branch.Below is null || from.Role != Role.Coordinator) // an operator must not take a stacked vote for a yes
                branch.Answer(from, effects);
        }
        else if (_table.OutcomeOf(transaction) is { } ended)
        {
            effects.SendWhenDurable(from, new Decide(transaction, ended.Decision));
        }
        else if (branch is null && (_table.HasLeft(transaction) || MayHaveForgotten(transaction)))
        {
            AnswerUnknown(now, from, transaction, effects);
        }
        else if (MayHaveLostVotes || (branch is null && _table.IsVoting(transaction.Id)))
        {
            // A refusal could contradict a lost vote. Or another transaction has the id, and nothing of it is stored.
            effects.Send(from, new Waiting(transaction.Id));
        }
        else
        {
            Refuse(now, transaction, "another participant was in doubt before this one had voted", effects);
            if (branch is not null)
                Abandon(now, branch, effects);
            effects.SendWhenDurable(from, new Decide(transaction, Decision.Abort));
        }
    }

    private void OnForget(TimeSpan now, TransactionId id, Effects effects)
    {
        if (Find(id) is not { State: BranchState.Done } branch)
            return;

        // A recovered commit is not put off again. An entity that passivates after each commit would never store any forget.
        if (branch.ExpectsForget)
            _forgets.Add(now, id, effects);
        else
            Store(new BranchForgotten(id), effects);
        _table.Remove(id);
    }

    /// <summary>Whether an unknown transaction may have been known here and forgotten.</summary>
    protected virtual bool MayHaveForgotten(Transaction transaction) => _table.MayHaveForgotten(transaction);

    /// <summary>
    /// A commit proves that this participant has voted. If another instance has cast that vote, an acknowledgement would let the
    /// coordinator forget a commit that is not yet applied. So a write precedes it, which then fails because the other instance has taken
    /// its position in the journal. If the write succeeds, the journal has lost the vote.
    /// </summary>
    private void OnDecisionWithoutVote(TimeSpan now, Decide decide, Effects effects)
    {
        if (decide.Decision == Decision.Abort)
        {
            Refuse(now, decide.Transaction, NeverVoted, effects);
            return;
        }

        Fence(new ParticipantStarted(), effects);
        effects.TellWhenDurable(new VoteLost(decide.Transaction.Id));
    }

    private void VoteYes(Branch branch, bool isReadOnly, Operation? result, Effects effects)
    {
        (branch.State, branch.IsReadOnly) = (BranchState.Prepared, isReadOnly);
        if (branch.Request is { } request)
        {
            Invariant.Require(Receipts.Find(request.Key) is null, "a request has one outcome");
            branch.Detail = _state.DetailOf(branch, AbortCause.None, result);
            _scheduler.Unblock();
        }

        VoteChains.Stack(branch, branch.Claim?.Base);
        Queue.Remove(branch);
        var prepared = new Prepared(branch.Transaction, branch.Operation, isReadOnly, branch.Request, branch.Detail?.Result);
        Store(prepared with { Forgotten = _forgets.Take(), After = branch.Below?.Transaction.Id }, effects);
        branch.SendVote(Vote.Yes, reason: null, effects);
    }

    private void Leave(Branch branch, Effects effects)
    {
        Drop(branch);
        var left = new LeftReadOnly(branch.Transaction.Id, branch.Transaction.Nonce, branch.Transaction.SerialNumber);
        Store(left, effects);
        _table.Add(left);
        branch.SendVote(Vote.ReadOnly, reason: null, effects);
    }

    private void Refuse(TimeSpan now, Transaction transaction, string reason, Effects effects, Receipt? receipt = null)
    {
        var refused = new Refused(transaction.Id, transaction.Nonce, transaction.SerialNumber, reason, receipt)
        {
            At = now + WallClockOffset,
        };
        Store(refused, effects);
        _state.Apply(refused);
    }

    private void Abandon(TimeSpan now, Branch branch, Effects effects)
    {
        var wasPreparing = branch.IsPreparing;
        Drop(branch);
        Undo(now, branch, wasPreparing, effects);
    }

    private void Drop(Branch branch)
    {
        _table.Remove(branch.Transaction.Id);
        Queue.Remove(branch);
        Attempts.Remove(branch);
        _scheduler.Unblock();
    }

    private static void Acknowledge(Branch branch, Effects effects)
    {
        if (branch.Decision == Decision.Commit || branch.ToldBy is not null)
            branch.SendAcknowledgement(effects);
    }
}
