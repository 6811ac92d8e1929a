using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// The coordinators of one node: one for each transaction that the node begins, or finishes for another node. Assigns serial numbers, and
/// answers clients.
/// </summary>
/// <remarks>
/// Acts only while the node's log acceptor may vote: without the contents of a lost journal, it would report committed transactions as
/// aborted.
/// </remarks>
internal partial class CoordinatorRole(NodeId self, IReadOnlyList<NodeId> voters, CommitSettings settings, CoordinatorState state,
    ulong seed) : ITransactionHolder
{
    /// <summary>The coordinators of some present voter, which the shell chooses.</summary>
    public static readonly RoleAddress AnyVoter = new(Role.Coordinator, "");

    // The back-off of a refused Paxos Commit leader, in retry intervals. It is random, up to this limit, which doubles with each refusal up
    // to a maximum.
    private const int FirstBackoff = 2;
    private const int MaxBackoffIntervals = 32;

    private readonly SeededRandom _random = new(seed);
    private readonly SortedDictionary<TransactionId, Coordinator> _active = [];
    private readonly OutcomeWaiters _waiters = new(settings);
    private readonly ManualResolution _manual = new(self, settings, state);
    private readonly PaxosCommit.VoteBatcher _batches = new(self, settings);
    private readonly DeferredForgets _forgets = new(settings);
    private Membership _membership = Membership.Founded(voters);
    private bool _isAdmitted;

    /// <summary>The active transactions of this node.</summary>
    public IReadOnlyCollection<Coordinator> Active => _active.Values;

    /// <summary>The number of client requests that wait for a decision.</summary>
    public int Waiting => _waiters.Count;

    /// <summary>Paces the repeats to each participant.</summary>
    public ParticipantBackoff ParticipantBackoff { get; init; } = new(settings);

    /// <summary>The stored state.</summary>
    public CoordinatorState State => state;

    public void Recover(IEvent stored) => state.Recover(stored);

    public void Start(TimeSpan now, Effects effects)
    {
        foreach (var begun in state.Begun)
            Add(begun).RecoverUndecided(now);
        foreach (var decided in state.Active)
            Add(decided.Transaction).Resume(now, Decision.Commit, reason: null, decided.Unacknowledged);
        foreach (var aborted in state.Aborting)
            Add(aborted.Undelivered!).Resume(now, Decision.Abort, aborted.KnownReason, aborted.Undelivered!.Participants);
        GetVotingStatus(effects);
    }

    public Pace Pace =>
        _isAdmitted && _active.Count == 0 && _waiters.Count == 0 && _forgets.IsEmpty && _batches.IsIdle ? Pace.Idle : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        if (!_isAdmitted)
        {
            GetVotingStatus(effects);
            return;
        }

        _waiters.Tick(now);
        _forgets.Send(_isLeaving ? TimeSpan.MaxValue : now, effects);
        LimitAborts(now, effects);
        foreach (var coordinator in _active.Values.ToList())
        {
            HandOver.Tick(now, coordinator, _membership, effects);
            coordinator.CheckSilence(now);
            coordinator.Tick(now, effects);
            CompleteIfDecided(now, coordinator, effects);
            var cannotFinish = coordinator.Decision is null && coordinator.Transaction.IsOrphaned(_membership, self);
            if ((coordinator is Resolver || cannotFinish) && now - coordinator.BegunAt >= settings.Patience)
                Remove(coordinator.Transaction.Id); // a silent participant may never return; a client that still waits asks again
        }

        ParticipantBackoff.Tick(now, effects);
        _batches.Tick(now, HasCommitted, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is VotingStatus standing && from == RoleAddress.Acceptor(self))
            (_isAdmitted, _membership) = (standing.IsAdmitted, standing.Membership.IsKnown ? standing.Membership : _membership);
        else if (_isAdmitted)
            Take(now, from, message, effects);
        if (from.Role == Role.Participant)
            ParticipantBackoff.Responded(from.Name, effects);
        foreach (var vote in (message as PaxosCommit.Collected)?.Votes ?? [])
            ParticipantBackoff.Responded(vote.Instance.Part, effects);
    }

    /// <summary>
    /// The number of transactions that count against the limit. Commits that only wait for acknowledgements do not count, because a
    /// participant may never return. Their number is bounded too, since a participant votes yes in a limited number of transactions.
    /// </summary>
    protected virtual int Load => _active.Values.Count(c => c.Decision is null);

    /// <summary>
    /// The maximum load at which a transaction is accepted that an acceptor wants finished. The remaining capacity is reserved for new
    /// transactions.
    /// </summary>
    protected virtual int RoomForLeftovers => (settings.MaxActive + 1) / 2;

    /// <summary>Creates the coordinator for a transaction's protocol.</summary>
    protected virtual Coordinator NewCoordinator(Transaction transaction) => transaction.Protocol switch
    {
        CommitProtocol.TwoPhase => new TwoPhase.Coordinator(transaction, settings, state),
        CommitProtocol.ThreePhase => new ThreePhase.Coordinator(transaction, settings, state),
        _ => new PaxosCommit.Coordinator(self, transaction, settings, state.NextBallot, Backoff)
        {
            IsCoordinatorRemoved = _membership.HasRemoved(transaction.Coordinator),
        },
    };

    protected virtual PaxosCommit.BatchingCoordinator NewBatching(Transaction transaction, PaxosCommit.VoteBatcher batches) =>
        new(transaction, settings, state, Backoff, batches);

    /// <summary>Creates the resolver that finds out the outcome of a two-phase or three-phase commit for a client.</summary>
    protected virtual Resolver NewResolver(Transaction transaction) => new(self, transaction, settings);

    /// <summary>How long a leader backs off after this number of refusals.</summary>
    protected TimeSpan Backoff(int refusals) =>
        ExponentialBackoff.After(refusals - 1, FirstBackoff * settings.RetryInterval, MaxBackoffIntervals * settings.RetryInterval)
            * _random.NextFraction();

    private bool IsFull => _active.Count >= settings.MaxActive && Load >= settings.MaxActive;

    private bool IsServing => _membership.IsVoter(self) && !_isLeaving;

    private void GetVotingStatus(Effects effects) => effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());

    private void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (from.Role == Role.Participant)
            _manual.Observe(now, from.Name, message);
        switch (message)
        {
            case TakeSerial { IsSound: true } take when IsServing:
                OnTakeSerial(take, effects);
                break;
            case PaxosCommit.BatchDue:
                if (!_batches.AwaitsMore(now, _active.Values, effects))
                    _batches.Send(now, HasCommitted, effects);
                break;
            case PaxosCommit.BatchStored stored when from.Role == Role.CommitAcceptor:
                OnBatchStored(now, from.Node, stored, effects);
                break;
            case GetReceipt { IsSound: true } get:
                effects.Send(new RoleAddress(Role.Participant, get.Participant), get.ToQuery());
                break;
            case ReceiptReport report:
                effects.Send(RoleAddress.Client(report.Client), report);
                break;
            case GetReadiness asked when asked.Configuration == _membership.Configuration:
                OnGetReadiness(now, from, effects);
                break;
            case Run { IsSound: true } run when run.Transaction.Coordinator == self && state.MayHaveAssigned(run.Transaction.Serial):
                if (HasOnlyVoters(run.Transaction))
                    OnRun(now, run, effects);
                else
                    OnAsk(now, new Ask(run.Client, run.Number, run.Transaction), effects);
                break;
            case Ask { IsSound: true } ask when MayExist(ask.Transaction):
                OnAsk(now, ask, effects);
                break;
            case ResolveTransaction { IsSound: true } request when request.Node == self:
                OnResolve(now, request, effects);
                break;
            case Decide { IsHandOver: true, Transaction.IsSound: true } copy when from.Role == Role.Coordinator:
                if (MayExist(copy.Transaction))
                    OnHandOver(now, from, copy, effects);
                break;
            case HandedOver handed:
                HandOver.AddHolder(handed.Transaction, from.Node);
                break;
            case NeedDecision { IsUrgent: true, Transaction.IsSound: true } inquiry
                when from.Role == Role.CommitAcceptor && MayExist(inquiry.Transaction):
                OnUrgentInquiry(now, from, inquiry, effects);
                break;
            case ITransactionMessage { Transaction.IsSound: true } about when MayExist(about.Transaction):
                RouteToCoordinator(now, from, about, effects);
                break;
            case NeedDecision { Transaction: { IsSound: true } invented }:
                effects.Send(from, new NeverBegun(invented));
                break;
            case FaultsFound faults:
                OnFaults(now, faults.Participants, effects);
                break;
            case Waiting waiting when IsOnlyObserved(waiting.Id, from):
                Remove(waiting.Id); // the acceptor asks again
                break;
            case not ITransactionMessage when AddresseeOf(message) is { } coordinator:
                coordinator.Receive(now, from, message, effects);
                CompleteIfDecided(now, coordinator, effects);
                break;
        }
    }

    /// <summary>Whether the transaction's own coordinator is alive, and nobody here needs more than to know that.</summary>
    private bool IsOnlyObserved(TransactionId id, RoleAddress from) =>
        _active.GetValueOrDefault(id) is { IsObserving: true, Decision: null } observer
        && from == new RoleAddress(Role.Coordinator, observer.Transaction.Coordinator.Value)
        && !_waiters.HasAny(id) && !HandOver.IsRequired(id);

    /// <summary>The receiver of a message that names only an id, or the instances of a transaction.</summary>
    private Coordinator? AddresseeOf(IMessage message)
    {
        if (message is Waiting waiting)
            return _active.GetValueOrDefault(waiting.Id);
        return PaxosCommit.VoteValue.NameIn(message) is { } name ? Named(name) : null;
    }

    private Coordinator? Named(string name) =>
        _active.TryGetValue(PaxosCommit.VoteValue.IdIn(name), out var active) && active.Transaction.GetUniqueName() == name ? active : null;

    private bool HasCommitted(Transaction transaction) =>
        (Named(transaction.GetUniqueName())?.Decision ?? state.Find(transaction)?.Decision) == Decision.Commit;

    private void OnBatchStored(TimeSpan now, NodeId acceptor, PaxosCommit.BatchStored stored, Effects effects)
    {
        foreach (var leader in stored.Prepared.Select(Named).OfType<PaxosCommit.BatchingCoordinator>())
        {
            leader.OnAccepted(now, acceptor, HasCommitted, effects);
            CompleteIfDecided(now, leader, effects);
        }

        foreach (var leader in stored.Begun.Select(Named).OfType<PaxosCommit.BatchingCoordinator>())
            leader.OnRegistered(now, acceptor, effects);
        _batches.OnStored(now, acceptor, stored.Number, effects);
    }

    /// <summary>
    /// Whether the transaction can exist. Nothing is stored for a number that this node never assigned: forgetting it later would mark all
    /// future transactions of this node as forgotten.
    /// </summary>
    protected virtual bool MayExist(Transaction transaction) =>
        transaction.Coordinator != self || state.MayHaveAssigned(transaction.Serial);

    /// <summary>A transaction does not begin with a node that has left since its number was taken: that node may stop any time.</summary>
    private bool HasOnlyVoters(Transaction transaction) =>
        !_isLeaving && (_membership.Configuration == 0 || transaction.Acceptors.Append(self).All(_membership.IsVoter));

    private void OnTakeSerial(TakeSerial take, Effects effects)
    {
        var client = RoleAddress.Client(take.Client);
        if (IsFull)
        {
            effects.Send(client, new Overloaded(Taken: 0));
            return;
        }

        var (first, following) = (state.NextSerial(effects), take.IsBlock ? TakeSerial.BlockSize - 1 : 0);
        for (var i = 0; i < following; i++)
            state.NextSerial(effects);
        effects.SendWhenDurable(client, new SerialTaken(take.Number, first, self, _membership.Voters, following));
    }

    /// <summary>A request that arrives so late that its transaction may have ended and been forgotten does not begin it again.</summary>
    private void OnRun(TimeSpan now, Run run, Effects effects)
    {
        if (AnswerIfKnown(now, run, effects))
            return;
        if (state.MayHaveForgotten(run.Transaction))
        {
            Resolve(now, run, effects);
            return;
        }

        var isBatched = run is { Request: not null, Transaction.Protocol: CommitProtocol.PaxosCommit };
        var coordinator = Add(isBatched ? NewBatching(run.Transaction, _batches) : NewCoordinator(run.Transaction));
        if (run.Request is not null)
        {
            (coordinator.Request, coordinator.MaxSilence, coordinator.Forgets) = (run.Request, run.MaxSilence, _forgets);
            coordinator.TraceParent = run.TraceParent;
        }

        Await(now, run, coordinator, effects);
        coordinator.Begin(now, run.Operations, run.Timeout, effects);
        CompleteIfDecided(now, coordinator, effects);
    }

    private void OnAsk(TimeSpan now, Ask ask, Effects effects)
    {
        if (AnswerIfKnown(now, ask, effects))
            return;
        var transaction = ask.Transaction;
        if (transaction.Coordinator == self && transaction.Protocol == CommitProtocol.TwoPhase && !state.MayHaveForgotten(transaction))
        {
            const string Reason = "it was not begun, or its coordinator had crashed before it had decided";
            state.Close(TransactionResult.Of(transaction, Decision.Abort, Reason), effects);
            effects.SendWhenDurable(RoleAddress.Client(ask.Client), new Outcome(ask.Number, Decision.Abort, Reason));
            return;
        }

        Resolve(now, ask, effects);
    }

    /// <summary>
    /// Finds out an outcome that is unknown here. The participants know whether they voted yes and what was decided, or they refuse to vote
    /// from now on. For Paxos Commit any node can determine the outcome itself if the coordinator is silent.
    /// </summary>
    private void Resolve(TimeSpan now, TransactionRequest request, Effects effects)
    {
        var transaction = request.Transaction;
        var resolver = transaction.Protocol == CommitProtocol.PaxosCommit ? NewCoordinator(transaction) : NewResolver(transaction);
        resolver.Backoff = ParticipantBackoff;
        _active.Add(transaction.Id, resolver);
        Await(now, request, resolver, effects);
        resolver.Begin(now, [], transaction.Coordinator == self ? TimeSpan.Zero : settings.ResponseTimeout, effects);
    }

    /// <summary>
    /// Answers a client about a transaction that is active here or has ended. Refuses the request if another transaction has the id, or if
    /// the limit is reached. Returns false if the request was not answered.
    /// </summary>
    private bool AnswerIfKnown(TimeSpan now, TransactionRequest request, Effects effects)
    {
        var transaction = request.Transaction;
        var client = RoleAddress.Client(request.Client);
        if (_active.TryGetValue(transaction.Id, out var known) && known.Transaction.Nonce == transaction.Nonce)
            Await(now, request, known, effects);
        else if (state.Find(transaction) is { } ended) // may not be durable yet, so the answer waits for the disk
            effects.SendWhenDurable(client, new Outcome(request.Number, ended.Decision, ended.Reason));
        else if (FindConflict(request, known) is { } conflict)
            effects.SendWhenDurable(client, conflict);
        else if (IsFull)
            effects.Send(client, new Overloaded(Taken: 0));
        else
            return false;
        return true;
    }

    /// <summary>
    /// The answer if another transaction has the same id here; null if there is none. If another node coordinates the requested
    /// transaction, the conflict says nothing about its outcome: that node may have carried it out.
    /// </summary>
    private IReply? FindConflict(TransactionRequest request, Coordinator? other)
    {
        var transaction = request.Transaction;
        if (transaction.Coordinator != self)
            return other is null ? null : new Outcome(request.Number, Decision: null, Reason: null);
        if (state.MayHaveForgotten(transaction))
            return other is null ? null : new OutcomeForgotten(request.Number);
        return other is null && state.Find(transaction.Id) is null ? null : new IdInUse(request.Number);
    }

    private void RouteToCoordinator(TimeSpan now, RoleAddress from, ITransactionMessage message, Effects effects)
    {
        var transaction = message.Transaction;
        if (_active.TryGetValue(transaction.Id, out var coordinator) && coordinator.Transaction.Nonce == transaction.Nonce
            && (coordinator is not Resolver || message is Decide or Unknown or NeverBegun))
        {
            if (!coordinator.Transaction.Equals(transaction))
                return; // forged: its participants or acceptors differ
            coordinator.Receive(now, from, message, effects);
            CompleteIfDecided(now, coordinator, effects);
            return;
        }

        OnUnknown(now, from, message, effects);
    }

    private Coordinator Add(Transaction transaction) => Add(NewCoordinator(transaction));

    private Coordinator Add(Coordinator coordinator)
    {
        coordinator.Backoff = ParticipantBackoff;
        _active[coordinator.Transaction.Id] = coordinator;
        return coordinator;
    }

    private bool Remove(TransactionId id)
    {
        HandOver.Remove(id);
        if (!_active.Remove(id, out var removed))
            return false;
        ParticipantBackoff.Remove(removed.Transaction);
        return true;
    }

    private void Await(TimeSpan now, TransactionRequest request, Coordinator coordinator, Effects effects)
    {
        var client = RoleAddress.Client(request.Client);
        if (request is Ask ask)
            coordinator.Abandon(ask.NonParticipants, effects);
        if (request is Ask && coordinator.Decision is not null)
            effects.SendWhenDurable(client, coordinator.OutcomeFor(request.Number));
        else if (_waiters.Add(now, coordinator.Transaction.Id, client, request.Number)
            && (coordinator.IsCollecting(now) || coordinator.DelaysAnswer(now)))
            effects.Send(client, new UnderWay(request.Number));
        CompleteIfDecided(now, coordinator, effects);
    }

    /// <summary>Tells the decision to the waiting clients, and removes the transaction if it is over.</summary>
    private void CompleteIfDecided(TimeSpan now, Coordinator coordinator, Effects effects)
    {
        var transaction = coordinator.Transaction;
        if (coordinator.IsForgotten)
        {
            foreach (var (client, number) in _waiters.Take(transaction.Id))
                effects.SendWhenDurable(client, new OutcomeForgotten(number));
            Remove(transaction.Id);
            return;
        }

        if (coordinator.Decision is not { } decision || coordinator.DelaysAnswer(now))
            return;
        var outcome = TransactionResult.Of(transaction, decision, coordinator.Reason);
        if (coordinator is Resolver && transaction.Coordinator == self)
            state.Close(outcome, effects);
        foreach (var (client, number) in _waiters.Take(transaction.Id))
            effects.SendWhenDurable(client, coordinator.OutcomeFor(number));
        if (coordinator.IsOver && Remove(transaction.Id))
            state.End(outcome, effects);
    }
}
