using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// One participant with all its transactions. Remembers its votes and the decisions, and tells the application what to do. Handles each
/// transaction once, even if messages are repeated.
/// </summary>
internal partial class ParticipantRole : IRole
{
    private const string NeverVoted = "it was aborted before this participant had voted";

    private readonly string _name;
    private readonly CommitSettings _settings;
    private readonly bool _isOneJournal;
    private readonly SortedDictionary<TransactionId, Participant> _branches = [];
    private readonly ForgottenSerials _forgotten = new();
    private readonly RecentOutcomes<TransactionId, TransactionResult> _ended;
    private readonly RecentOutcomes<TransactionId, LeftReadOnly> _left;

    /// <summary>Creates a participant with an empty state.</summary>
    /// <param name="name">The participant's name, which is also its address.</param>
    /// <param name="settings">Timeouts and limits.</param>
    /// <param name="isOneJournal">
    /// Whether the application's changes are in the same journal as this role's events: then a stored decision is already carried out.
    /// </param>
    public ParticipantRole(string name, CommitSettings settings, bool isOneJournal)
    {
        (_name, _settings, _isOneJournal) = (name, settings, isOneJournal);
        _ended = new RecentOutcomes<TransactionId, TransactionResult>(settings.MaxOutcomes, _forgotten);
        _left = new RecentOutcomes<TransactionId, LeftReadOnly>(settings.MaxOutcomes, _forgotten);
        Receipts = new Receipts(settings);
    }

    /// <summary>The number of remembered transactions that have ended or that the participant has left.</summary>
    public int OutcomeCount => _ended.Count + _left.Count;

    /// <summary>The transactions that are active, or remembered because somebody may still ask.</summary>
    public IReadOnlyCollection<Participant> Branches => _branches.Values;

    /// <summary>An active or remembered transaction; null if there is none.</summary>
    public Participant? Find(TransactionId id) => _branches.GetValueOrDefault(id);

    /// <summary>A second name, which stays the same when the participant moves; null if it has a fixed address.</summary>
    public string? StableName { get; init; }

    /// <summary>The name by which a transaction has enlisted this participant.</summary>
    public string NameIn(Transaction transaction) => StableName is { } stable && transaction.Participants.Contains(stable) ? stable : _name;

    /// <inheritdoc/>
    public Pace Pace => _branches.Count == 0 ? Pace.Idle : Pace.Busy;

    /// <summary>How soon the next tick is needed. Ticks of many entities are costly, and an undisturbed attempt needs none.</summary>
    public TimeSpan TickInterval =>
        _branches.Count <= LongQueue && _branches.Values.All(b => b.IsPatient) ? 4 * _settings.RetryInterval : _settings.RetryInterval / 2;

    /// <inheritdoc/>
    public void Tick(TimeSpan now, Effects effects)
    {
        foreach (var branch in _branches.Values.ToList())
        {
            branch.Tick(now, effects);
            CompleteIfDone(now, branch, effects);
        }

        TickQueue(now, effects);
    }

    /// <inheritdoc/>
    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (IsForged(message))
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
                OnNeedDecision(from, need, effects);
                break;
            case Unknown unknown:
                if (BranchOf(unknown.Transaction) is { } doubtful)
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
                OnWound(now, BranchOf(wound.Transaction), effects);
                break;
            case WoundsDue:
                SendWounds(now, effects);
                break;
            case ForgettingDue:
                StoreForgotten(effects);
                break;
            case ReceiptQuery query:
                OnReceiptQuery(now, from, query, effects);
                break;
            case QueriesDue:
                AnswerQueries(now, effects);
                break;
            default:
                RouteToBranches(now, from, message, effects);
                break;
        }

        Admit(now, effects);
    }

    /// <summary>The application has carried out a decision.</summary>
    public void Finish(TransactionId id, Effects effects)
    {
        if (Find(id) is not { State: BranchState.Finishing } branch)
            return;
        Store(new BranchFinished(id), effects);
        Apply(branch);
        Acknowledge(branch, effects);
    }

    /// <summary>Creates the branch for a transaction's protocol.</summary>
    protected virtual Participant NewBranch(Transaction transaction, Operation operation) => transaction.Protocol switch
    {
        CommitProtocol.TwoPhase => new TwoPhase.Participant(NameIn(transaction), transaction, operation, _settings),
        CommitProtocol.ThreePhase => new ThreePhase.Participant(NameIn(transaction), transaction, operation, _settings),
        _ => new PaxosCommit.Participant(NameIn(transaction), transaction, operation, _settings),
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
        if (_left.Find(transaction.Id, transaction.Nonce) is not null)
            NewBranch(transaction, prepare.Operation).SendVote(Vote.ReadOnly, reason: null, effects);
        else if (BranchOf(transaction) is { } known)
            VoteAgain(from, known, effects);
        else if (_ended.Find(transaction.Id, transaction.Nonce) is { } outcome)
            AnswerEnded(from, prepare, outcome, effects);
        else if (MayHaveForgotten(transaction))
            effects.SendWhenDurable(from, new Unknown(transaction));
        else if (IsIdInUse(transaction.Id))
            RefuseDuplicateId(prepare, effects);
        else
            Open(now, prepare, effects);
    }

    private static void VoteAgain(RoleAddress from, Participant known, Effects effects)
    {
        known.Reserves = default;
        if (known.Request is not null)
            effects.Send(from, new Preparing(known.Transaction));
        if (known.IsInDoubt)
            known.SendVote(Vote.Yes, reason: null, effects);
    }

    private void AnswerEnded(RoleAddress from, Prepare prepare, TransactionResult outcome, Effects effects)
    {
        var ended = NewBranch(prepare.Transaction, prepare.Operation);
        ended.Learn(outcome.Decision);
        if (outcome.Decision == Decision.Commit)
            ended.SendAcknowledgement(effects);
        else if (outcome.Reason is null && !ended.MayVoteAgain)
            effects.SendWhenDurable(from, new Decide(prepare.Transaction, outcome.Decision));
        else
            ended.SendVote(Vote.No, outcome.Reason ?? "it was aborted before", effects);
    }

    /// <summary>Another transaction has the same id. If that one is already durable, refuses the new one for good.</summary>
    private void RefuseDuplicateId(Prepare prepare, Effects effects)
    {
        var transaction = prepare.Transaction;
        if (IsVoting(transaction.Id))
            return;
        var reason = $"another transaction has the id {transaction.Id}";
        Refuse(transaction, reason, effects);
        NewBranch(transaction, prepare.Operation).SendVote(Vote.No, reason, effects);
    }

    /// <summary>
    /// The number of transactions that count against the limit. Finished ones that wait for other participants' acknowledgements do not
    /// count, because a participant may never return.
    /// </summary>
    protected virtual int Load => _branches.Values.Count(b => b.State != BranchState.Done);

    private void Open(TimeSpan now, Prepare prepare, Effects effects)
    {
        var branch = Add(prepare.Transaction, prepare.Operation);
        (branch.Since, branch.HeardAt, branch.Request, branch.Reserves) = (now, now, prepare.Request, prepare.Reserves);
        _latestTimestamp = Math.Max(_latestTimestamp, prepare.Request?.Timestamp ?? 0);
        if (_branches.Count > _settings.MaxActive && Load > _settings.MaxActive)
            VoteNo(now, branch, AbortCause.Overloaded, $"{_name} has a part in {_settings.MaxActive} transactions already", effects);
        else if (prepare.Request is not null)
            Enqueue(now, branch, effects);
        else
            effects.Tell(new PrepareBranch(prepare.Transaction, prepare.Operation));
    }

    private void OnDecide(TimeSpan now, RoleAddress from, Decide decide, Effects effects)
    {
        var transaction = decide.Transaction;
        if (from.Role != Role.Coordinator && _left.Find(transaction.Id, transaction.Nonce) is not null)
            return;

        // While an attempt was waiting here, another instance may have voted for it.
        var overtaken = decide.Decision == Decision.Commit && BranchOf(transaction) is { Claim.IsRunning: false } queued ? queued : null;
        if (overtaken is not null)
            Drop(overtaken);
        if (BranchOf(transaction) is not { } branch)
        {
            // This participant was not asked to prepare, voted no or read-only, or has forgotten the transaction.
            branch = NewBranch(transaction, Operation.None);
            if (overtaken is not null || IsNew(transaction))
                OnDecisionWithoutVote(decide, effects);
            branch.State = BranchState.Done;
        }

        branch.AskedAt = now;
        if (from.Role == Role.Coordinator && decide is not { IsLegacy: true, Decision: Decision.Abort })
            branch.ToldBy = from;
        branch.Learn(decide.Decision);
        if (branch.State == BranchState.Done)
            Acknowledge(branch, effects);
        else
            CompleteIfDone(now, branch, effects);
    }

    private void RouteToBranches(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        foreach (var branch in _branches.Values.ToList())
        {
            branch.Receive(now, from, message, effects);
            CompleteIfDone(now, branch, effects);
        }
    }

    /// <summary>Carries out a decision that a branch has learned.</summary>
    private void CompleteIfDone(TimeSpan now, Participant branch, Effects effects)
    {
        if (branch.Decision is not { } decision || branch.State is BranchState.Finishing or BranchState.Done)
            return;
        if (branch.State == BranchState.Voting)
        {
            Invariant.Require(decision == Decision.Abort, "AC2: commit only if all voted yes");
            Drop(branch);
            Refuse(branch.Transaction, NeverVoted, effects);
            effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, decision));
            Acknowledge(branch, effects);
            return;
        }

        var decided = new BranchDecided(branch.Transaction.Id, decision, branch.Request is null ? default : now + WallClockOffset);
        Store(decided, effects);
        Apply(branch, decided);
        effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, decision, branch.IsReadOnly));
        branch.Announce(effects);
        if (_isOneJournal)
            Acknowledge(branch, effects);
    }

    /// <summary>
    /// Another participant, or a coordinator, is in doubt. If this participant has not voted, it refuses for good, which aborts the
    /// transaction. If it may have forgotten the transaction, it says that it does not know.
    /// </summary>
    private void OnNeedDecision(RoleAddress from, NeedDecision need, Effects effects)
    {
        var transaction = need.Transaction;
        var branch = BranchOf(transaction);
        if (branch is { State: not BranchState.Voting })
        {
            if (branch.Decision is { } known)
                effects.SendWhenDurable(from, new Decide(transaction, known));
            else
                branch.Answer(from, effects);
        }
        else if (_ended.Find(transaction.Id, transaction.Nonce) is { } ended)
        {
            effects.SendWhenDurable(from, new Decide(transaction, ended.Decision));
        }
        else if (branch is null && (_left.Find(transaction.Id, transaction.Nonce) is not null || MayHaveForgotten(transaction)))
        {
            effects.SendWhenDurable(from, new Unknown(transaction));
        }
        else if (MayHaveLostVotes || (branch is null && IsVoting(transaction.Id)))
        {
            // A refusal could contradict a lost vote. Or another transaction has the id, and nothing of it is stored.
            effects.Send(from, new Waiting(transaction.Id));
        }
        else
        {
            Refuse(transaction, "another participant was in doubt before this one had voted", effects);
            if (branch is not null)
            {
                Drop(branch);
                effects.TellWhenDurable(new FinishBranch(branch.Transaction, branch.Operation, Decision.Abort));
            }

            effects.SendWhenDurable(from, new Decide(transaction, Decision.Abort));
        }
    }

    private void OnForget(TimeSpan now, TransactionId id, Effects effects)
    {
        if (Find(id) is not { State: BranchState.Done } branch)
            return;
        if (branch.Request is null)
            Store(new BranchForgotten(id), effects);
        else
            ForgetWithNextVote(now, id, effects);
        _branches.Remove(id);
    }

    /// <summary>Whether an unknown transaction may have been known here and forgotten.</summary>
    protected virtual bool MayHaveForgotten(Transaction transaction) => _forgotten.MayInclude(transaction.SerialNumber);

    /// <summary>The branch of this transaction; null if there is none.</summary>
    private Participant? BranchOf(Transaction transaction) =>
        Find(transaction.Id) is { } branch && branch.Transaction.Nonce == transaction.Nonce ? branch : null;

    /// <summary>
    /// Whether a message's transaction differs from the stored one with the same id and nonce. A message itself lists the transaction's
    /// participants and acceptors, so a forger could add himself or other acceptors.
    /// </summary>
    private bool IsForged(IMessage message) =>
        message is ITransactionMessage { Transaction: var transaction } && BranchOf(transaction) is { } branch
        && !branch.Transaction.Equals(transaction);

    /// <summary>Whether a transaction with this id is known here. A new one with the same id is refused.</summary>
    private bool IsIdInUse(TransactionId id) => Find(id) is not null || _ended.Find(id) is not null || _left.Find(id) is not null;

    /// <summary>Whether the participant has not voted. Then nothing is stored that would survive a crash.</summary>
    private bool IsVoting(TransactionId id) => Find(id) is { State: BranchState.Voting };

    private Participant Add(Transaction transaction, Operation operation)
    {
        var branch = NewBranch(transaction, operation);
        _branches.Add(transaction.Id, branch);
        return branch;
    }

    private void Apply(Participant branch, BranchDecided decided)
    {
        branch.Learn(decided.Decision);
        branch.State = BranchState.Finishing;
        Unblock(branch);
        if (decided.Decision == Decision.Commit && branch.Request is not null)
            Receipts.Add(ReceiptOf(branch, decided.At, refusal: null));
        if (_isOneJournal)
            Apply(branch);
    }

    /// <summary>
    /// The decision is carried out. After an abort the branch is dropped: anyone who asks can only learn that the transaction was aborted.
    /// </summary>
    private void Apply(Participant branch)
    {
        branch.State = BranchState.Done;
        _ended.Add(TransactionResult.Of(branch.Transaction, branch.Decision!.Value));
        if (branch.Decision == Decision.Abort)
            _branches.Remove(branch.Transaction.Id);
    }

    private static void Acknowledge(Participant branch, Effects effects)
    {
        if (branch.Decision == Decision.Commit || branch.ToldBy is not null)
            branch.SendAcknowledgement(effects);
    }
}
