using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>The coordinators of one node: one for each transaction that the node begins, or finishes for another node.</summary>
/// <remarks>
/// Acts only while the node's log acceptor may vote: without the contents of a lost journal, it would report committed transactions as
/// aborted.
/// </remarks>
internal class CoordinatorRole(NodeId self, IReadOnlyList<NodeId> voters, CommitSettings settings, CoordinatorState state,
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
    private readonly ManualResolution _manual = new(self, settings, state);
    private readonly PaxosCommit.VoteBatcher _batches = new(self, settings);
    private readonly DeferredForgets _forgets = new(settings);
    private Membership _membership = Membership.Founded(voters);
    private long? _handOverConfiguration;
    private TimeSpan _startedAt;
    private bool _isAdmitted;
    private bool _isLeaving;

    /// <summary>The active transactions of this node.</summary>
    public IReadOnlyCollection<Coordinator> Active => _active.Values;

    /// <summary>The number of client requests that wait for a decision.</summary>
    public int Waiting => Clients.Waiting;

    /// <summary>Paces the repeats to each participant.</summary>
    public ParticipantBackoff ParticipantBackoff { get; init; } = new(settings);

    /// <summary>Copies this node's decisions to the voters.</summary>
    public DecisionHandOver HandOver { private get; init; } = new(self, settings, state);

    /// <summary>The stored state.</summary>
    public CoordinatorState State => state;

    public bool IsFull => _active.Count >= settings.MaxActive && Load >= settings.MaxActive;

    public void Recover(IEvent stored) => state.Recover(stored);

    public void Start(TimeSpan now, Effects effects)
    {
        _startedAt = now;
        foreach (var begun in state.Begun)
            Add(begun).RecoverUndecided(now);
        foreach (var decided in state.Active)
            Add(decided.Transaction).Resume(now, Decision.Commit, reason: null, decided.Unacknowledged);
        foreach (var aborted in state.Aborting)
            Add(aborted.Undelivered!).Resume(now, Decision.Abort, aborted.KnownReason, aborted.Undelivered!.Participants);
        GetVotingStatus(effects);
    }

    public Pace Pace =>
        _isAdmitted && _active.Count == 0 && Clients.Waiting == 0 && _forgets.IsEmpty && _batches.IsIdle ? Pace.Idle : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        if (!_isAdmitted)
        {
            GetVotingStatus(effects);
            return;
        }

        Clients.Tick(now);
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

    public bool TryLeave(TimeSpan now)
    {
        if (!_isAdmitted)
            return _active.Count == 0;
        if (_membership.Voters.All(voter => voter == self))
            return true;
        if (!_isLeaving)
            HandOverAll(now);
        _isLeaving = true;
        return HandOver.IsComplete(now, _membership) && _forgets.IsEmpty && _batches.IsIdle;
    }

    /// <summary>The active transaction with this id; null for none.</summary>
    public Coordinator? Find(TransactionId id) => _active.GetValueOrDefault(id);

    /// <summary>Adds the coordinator of a transaction that begins here.</summary>
    public Coordinator AddFirstLeader(Run run)
    {
        var isBatched = run is { Request: not null, Transaction.Protocol: CommitProtocol.PaxosCommit };
        var coordinator = Add(isBatched ? NewBatching(run.Transaction, _batches) : NewCoordinator(run.Transaction));
        if (run.Request is not null)
        {
            (coordinator.Request, coordinator.MaxSilence) = (run.Request, run.MaxSilence);
            (coordinator.Forgets, coordinator.TraceParent) = (_forgets, run.TraceParent);
        }

        return coordinator;
    }

    /// <summary>Adds a coordinator that finds out the outcome. For Paxos Commit, any node can determine it.</summary>
    public Coordinator AddResolver(Transaction transaction) =>
        Add(transaction.Protocol == CommitProtocol.PaxosCommit ? NewCoordinator(transaction) : NewResolver(transaction));

    /// <summary>Tells the decision to the waiting clients, and removes the transaction if it is over.</summary>
    public void CompleteIfDecided(TimeSpan now, Coordinator coordinator, Effects effects)
    {
        var transaction = coordinator.Transaction;
        if (coordinator.IsForgotten)
        {
            Clients.Answer(coordinator, effects);
            Remove(transaction.Id);
            return;
        }

        if (coordinator.Decision is not { } decision || coordinator.DelaysAnswer(now))
            return;
        var outcome = TransactionResult.Of(transaction, decision, coordinator.Reason);
        if (coordinator is Resolver && transaction.Coordinator == self)
            state.Close(outcome, effects);
        Clients.Answer(coordinator, effects);
        if (coordinator.IsOver && Remove(transaction.Id))
            state.End(outcome, effects);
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

    private ClientRequests Clients => field ??= new(this, self, settings, state);

    private bool IsServing => _membership.IsVoter(self) && !_isLeaving;

    private void GetVotingStatus(Effects effects) => effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());

    private void Take(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (from.Role == Role.Participant)
            _manual.Observe(now, from.Name, message);
        switch (message)
        {
            case TakeSerial { IsSound: true } take when IsServing:
                Clients.OnTakeSerial(take, _membership, effects);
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
                    Clients.OnRun(now, run, effects);
                else
                    Clients.OnAsk(now, new Ask(run.Client, run.Number, run.Transaction), effects);
                break;
            case Ask { IsSound: true } ask when MayExist(ask.Transaction):
                Clients.OnAsk(now, ask, effects);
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
                // An earlier run in development has left it in doubt, and its entities handle no messages. Once they have had time to ask
                // each other, a new number lets this node finish it.
                if (invented.Serial <= state.SerialFloor && now - _startedAt >= 3 * settings.SuspicionTimeout)
                    state.NextSerial(effects);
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
        Find(id) is { IsObserving: true, Decision: null } observer
        && from == new RoleAddress(Role.Coordinator, observer.Transaction.Coordinator.Value)
        && !Clients.AreWaitingFor(id) && !HandOver.IsRequired(id);

    /// <summary>The receiver of a message that names only an id, or the instances of a transaction.</summary>
    private Coordinator? AddresseeOf(IMessage message)
    {
        if (message is Waiting waiting)
            return Find(waiting.Id);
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

    /// <summary>
    /// Handles a message about a transaction that is not active here: it has ended, a crash interrupted it, or another node began it.
    /// </summary>
    private void OnUnknown(TimeSpan now, RoleAddress from, ITransactionMessage message, Effects effects)
    {
        var transaction = message.Transaction;
        if (message is Acknowledged { Decision: Decision.Abort })
            return;
        if (message is Acknowledged && transaction.Protocol != CommitProtocol.PaxosCommit && transaction.Coordinator != self)
        {
            // The participant still remembers the commit, so others may lack it. The coordinator was removed, or belongs to a former
            // group. If it is only too new to be known here, a copy of its decision does no harm.
            if (_membership.Find(transaction.Coordinator) is null)
                TryKeep(now, transaction, Decision.Commit, effects);
            return;
        }

        if (state.Find(transaction) is { } ended)
            AnswerFromOutcome(from, message, ended, effects);
        else if (transaction.Protocol == CommitProtocol.PaxosCommit)
            Adopt(now, from, message, effects);
        else if (transaction.Coordinator == self && message is Acknowledged)
            effects.SendWhenDurable(from, new Forget(transaction.Id));
        else if (transaction.Coordinator == self && message is Voted or NeedDecision)
            AnswerAsUnknown(now, from, transaction, effects);
    }

    private void AnswerFromOutcome(RoleAddress from, ITransactionMessage message, TransactionResult ended, Effects effects)
    {
        if (from.Role == Role.CommitAcceptor && message is not PaxosCommit.NeedPredecessor)
            ReleaseVotes(from, message, ended, effects);
        else if (message is Acknowledged)
            effects.SendWhenDurable(from, new Forget(ended.Id));
        else if (message is Voted or NeedDecision or PaxosCommit.NeedPredecessor)
            effects.SendWhenDurable(from, new Decide(message.Transaction, ended.Decision));
    }

    /// <summary>See the remarks of <see cref="PaxosCommit.Coordinator"/> for who may have votes forgotten.</summary>
    private void ReleaseVotes(RoleAddress acceptor, ITransactionMessage message, TransactionResult ended, Effects effects)
    {
        var transaction = message.Transaction;
        if (transaction.Coordinator == self || _membership.HasRemoved(transaction.Coordinator))
            effects.Send(acceptor, new PaxosCommit.ForgetVotes(transaction, ended.Decision, ended.Reason));
        else if (message is NeedDecision { IsUrgent: true })
            effects.Send(acceptor, new HandedOver(transaction, _membership.Configuration));
    }

    /// <summary>
    /// A transaction that is unknown here was aborted, unless it may have been forgotten. Three-phase commit presumes nothing, because its
    /// participants can decide without the coordinator. The abort is stored, because the client's request may still arrive again.
    /// </summary>
    private void AnswerAsUnknown(TimeSpan now, RoleAddress from, Transaction transaction, Effects effects)
    {
        if (state.MayHaveForgotten(transaction) || (transaction.Protocol == CommitProtocol.ThreePhase && from.Role == Role.Coordinator))
        {
            state.StoreForgotten(transaction, effects);
            effects.SendWhenDurable(from, new Unknown(transaction));
            return;
        }

        if (transaction.Protocol != CommitProtocol.TwoPhase)
            return;
        var decide = new Decide(transaction, Decision.Abort);
        state.Close(TransactionResult.Of(transaction, decide.Decision, TwoPhase.Coordinator.Crashed), effects);
        effects.SendWhenDurable(from, decide);
        if (!_active.TryGetValue(transaction.Id, out var resolver) || resolver.Transaction.Nonce != transaction.Nonce)
            return;
        resolver.Receive(now, from, decide, effects);
        CompleteIfDecided(now, resolver, effects);
    }

    /// <summary>Takes over a transaction of Paxos Commit, which any node can finish.</summary>
    private void Adopt(TimeSpan now, RoleAddress from, ITransactionMessage message, Effects effects)
    {
        var isLeftover = from.Role == Role.CommitAcceptor && message is NeedDecision;
        if (message is not (NeedDecision or Acknowledged or PaxosCommit.NeedPredecessor)
            || Load >= (isLeftover ? RoomForLeftovers : settings.MaxActive) || _active.ContainsKey(message.Transaction.Id))
            return;

        // Unlike a participant, an acceptor has not found the coordinator silent. It may still be waiting for votes.
        var asksFirst = isLeftover && message.Transaction.Coordinator != self;
        var coordinator = Add(message.Transaction);
        coordinator.IsObserving = asksFirst;
        coordinator.Begin(now, [], asksFirst ? settings.ResponseTimeout : TimeSpan.Zero, effects);
        coordinator.Receive(now, from, message, effects);
        CompleteIfDecided(now, coordinator, effects);
    }

    private void HandOverAll(TimeSpan now)
    {
        foreach (var coordinator in _active.Values)
            HandOver.Require(coordinator, now + settings.HandOverDelay);
    }

    private void OnGetReadiness(TimeSpan now, RoleAddress from, Effects effects)
    {
        if (_handOverConfiguration != _membership.Configuration)
            HandOverAll(now);
        _handOverConfiguration = _membership.Configuration;
        if (HandOver.IsComplete(now, _membership))
            effects.SendWhenDurable(from, new Ready(_membership.Configuration));
    }

    /// <summary>This node's acceptor has votes that the voters must no longer depend on.</summary>
    private void OnUrgentInquiry(TimeSpan now, RoleAddress from, NeedDecision inquiry, Effects effects)
    {
        RouteToCoordinator(now, from, inquiry, effects);
        var transaction = inquiry.Transaction;
        if (!_active.TryGetValue(transaction.Id, out var coordinator) || !coordinator.Transaction.Equals(transaction))
            return;
        HandOver.Require(coordinator, now);
        if (HandOver.IsHandedOver(transaction.Id, _membership))
            effects.SendWhenDurable(from, new HandedOver(transaction, _membership.Configuration));
    }

    private void OnHandOver(TimeSpan now, RoleAddress from, Decide copy, Effects effects)
    {
        if (!IsServing || !TryKeep(now, copy.Transaction, copy.Decision, effects))
            return;
        HandOver.AddHolder(copy.Transaction, from.Node);
        effects.SendWhenDurable(from, new HandedOver(copy.Transaction, _membership.Configuration));
    }

    /// <summary>Stores a decision that was made elsewhere, and delivers it.</summary>
    /// <returns>False while another transaction has the id.</returns>
    private bool TryKeep(TimeSpan now, Transaction transaction, Decision decision, Effects effects)
    {
        var coordinator = Find(transaction.Id);
        if (coordinator?.Transaction.Equals(transaction) == false)
            return false;

        // An operator may have decided in place of a coordinator that has returned after all. The participants have the first decision.
        if ((coordinator?.Decision ?? state.Find(transaction)?.Decision ?? decision) != decision)
            return true;
        if (coordinator?.Decision is null)
        {
            Remove(transaction.Id);
            (coordinator = Add(transaction)).Resume(now, decision, reason: null, transaction.Participants);
        }

        state.Decide(transaction, decision, coordinator.Reason, coordinator.Awaited, effects);
        HandOver.Require(coordinator, now + settings.HandOverDelay);
        return true;
    }

    private void OnResolve(TimeSpan now, ResolveTransaction request, Effects effects)
    {
        var coordinator = Find(request.Id);
        var (transaction, reply) = _manual.Examine(now, request, coordinator, _membership, effects);
        if (transaction is not null && reply is TransactionReport { Decision: { } decision } report)
        {
            if (request.Action == Resolution.Abandon)
                coordinator?.Release(report.Participants.Where(p => p.Knowledge == Knowledge.NoResponse).Select(p => p.Name), effects);
            else if (request.Action != Resolution.Show)
                TryKeep(now, transaction, decision, effects);
        }

        effects.SendWhenDurable(RoleAddress.Client(request.Client), reply);
    }

    private void OnFaults(TimeSpan now, IReadOnlyList<string> participants, Effects effects)
    {
        foreach (var participant in participants)
            ParticipantBackoff.Failed(now, participant);
        foreach (var coordinator in _active.Values.ToList())
        {
            coordinator.Abandon(participants, effects);
            CompleteIfDecided(now, coordinator, effects);
        }
    }

    /// <summary>
    /// A participant that is away misses any number of aborts. Those beyond the limit are dropped, first for the participant that has the
    /// most. It has hardly prepared the newest ones, and any other starts it, after which it inquires by itself.
    /// </summary>
    private void LimitAborts(TimeSpan now, Effects effects)
    {
        if (_active.Count <= settings.MaxAborts)
            return;
        var excess = _active.Values.Where(c => c is { Decision: Decision.Abort, IsOver: false } && !c.DelaysAnswer(now))
            .OrderBy(c => c.BegunAt).GroupBy(c => c.Awaited.First()).SelectMany(aborts => aborts.Index())
            .OrderBy(abort => abort.Index).Skip(settings.MaxAborts);
        foreach (var (_, coordinator) in excess.ToList())
        {
            coordinator.Release(coordinator.Transaction.Participants, effects);
            CompleteIfDecided(now, coordinator, effects);
        }
    }
}
