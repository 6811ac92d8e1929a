using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// An acceptor of votes. At ballot 0 it waits until all participants of a transaction have voted, or one has voted no, and stores all votes
/// together. For higher ballots it is an ordinary acceptor of single-decree Paxos. It takes no part in a transaction that it may have
/// forgotten, because it would vote as if for the first time.
/// </summary>
/// <remarks>
/// Gray and Lamport, "Consensus on Transaction Commit" (TODS 2006), §4.2 and §6: the acceptor bundles its messages.
/// A vote that waits here is not accepted yet, and may be lost; its participant proposes it again. A message to forget votes may be lost
/// too; then the acceptor has the transaction finished once more.
/// <para>Stacked votes count only if their predecessors commit. Until the acceptor knows that, it takes part in no ballot of their
/// transaction: to report them could commit it too early, and to deny them could abort it after its commit.</para>
/// </remarks>
internal class AcceptorRole(NodeId self, CommitSettings settings, VoteState state) : Acceptor(self, state), ITransactionHolder
{
    private readonly Dictionary<string, Dictionary<string, ProposeVote>> _bundles = new(StringComparer.Ordinal);

    // The latest ballot of each transaction with stacked votes. A chain would take long to finish if each link waited for a repeat.
    private readonly Dictionary<string, (RoleAddress From, IMessage Message)> _deferred = [];
    private readonly Queue<string> _order = new();
    private readonly NodeId _self = self;
    private readonly VoteState _votes = state;
    private readonly Leftovers _leftovers = new(self, settings, state);
    private Membership _membership = Membership.Unknown;
    private long? _handOverConfiguration;
    private bool _isLeaving;

    /// <summary>Creates the acceptor of a node.</summary>
    public AcceptorRole(NodeId self, CommitSettings settings)
        : this(self, settings, new VoteState(settings))
    {
    }

    /// <summary>The stored state.</summary>
    public VoteState Votes => _votes;

    /// <summary>The number of transactions whose votes are incomplete and not stored yet.</summary>
    public int PendingBundles => _bundles.Count;

    public override void Start(TimeSpan now, Effects effects)
    {
        foreach (var transaction in _votes.Open)
            _leftovers.Add(now, transaction);
        base.Start(now, effects);
    }

    public override Pace Pace => _leftovers.IsEmpty && _votes.ToDrop.Count == 0 ? base.Pace : Pace.Busy;

    public override void Tick(TimeSpan now, Effects effects)
    {
        base.Tick(now, effects);

        // A vote that has arrived since the end would hide that the transaction is forgotten.
        foreach (var ended in _votes.ToDrop)
            _bundles.Remove(VoteValue.NameOf(ended));
        _votes.DropEnded(effects);
        if (IsAdmitted)
            FinishLeftovers(now, effects);
    }

    public override void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is ITransactionMessage { Transaction: var named } && _votes.Find(VoteValue.NameOf(named)) is { } open
            && !open.Equals(named))
            return; // forged: its participants or acceptors differ
        switch (message)
        {
            case StoreBatch store when IsAdmitted && from.Role == Role.Coordinator:
                OnBatch(now, from, store, effects);
                break;
            case Decide decide when IsAdmitted && from.Role == Role.Coordinator:
                _votes.Resolve(VoteValue.NameOf(decide.Transaction), decide.Decision, effects);
                break;
            case PrepareVotes { Prepare.Ballot.Round: > 0 } or AcceptVotes when IsAdmitted
                && _votes.Stacked(VoteValue.NameOf(((ITransactionMessage)message).Transaction)) is { } stacked
                && Ended(VoteValue.NameOf(stacked.Transaction)) is null:
                _deferred[VoteValue.NameOf(stacked.Transaction)] = (from, message);
                foreach (var predecessor in stacked.After.Select(each => _votes.Find(each.Name)).OfType<Transaction>().Distinct())
                    effects.Send(from, new NeedPredecessor(predecessor));
                break;
            case ProposeVote { Transaction.IsSound: true } vote when IsAdmitted && vote.Transaction.Participants.Contains(from.Name):
                OnVote(now, from, vote, effects);
                break;
            case ForgetVotes({ IsSound: true } ended, var decision, var reason) when IsAdmitted:
                _bundles.Remove(VoteValue.NameOf(ended));
                _votes.End(ended, new VotesEnded(VoteValue.NameOf(ended), ended.SerialNumber, decision, reason), effects);
                break;
            case NeverBegun { Transaction: var invented } when IsAdmitted
                && from == new RoleAddress(Role.Coordinator, invented.Coordinator.Value):
                _bundles.Remove(VoteValue.NameOf(invented));
                _votes.Drop([invented], effects);
                break;
            case PrepareVotes { Transaction.IsSound: true } prepare when IsAdmitted
                && AllBelongTo(prepare.Transaction, prepare.Prepare.Instances):
                OnPrepare(now, from, prepare, effects);
                break;
            case AcceptVotes { Transaction.IsSound: true } accept when IsAdmitted
                && AllBelongTo(accept.Transaction, accept.Accept.Proposals.Select(p => p.Instance)):
                if (TryBegin(now, from, accept.Transaction, effects))
                    base.Receive(now, from, accept.Accept, effects);
                break;
            case HandedOver handed when handed.Configuration >= _membership.Configuration:
                _leftovers.MarkHandedOver(handed.Transaction);
                break;
            case GetReadiness asked when IsAdmitted && asked.Configuration == _membership.Configuration:
                if (_handOverConfiguration != asked.Configuration)
                    _leftovers.HandOver(now, _membership);
                _handOverConfiguration = asked.Configuration;
                if (_leftovers.IsHandedOver)
                    effects.Send(from, new Ready(asked.Configuration));
                break;
            case VotingStatus status:
                _membership = status.Membership;
                base.Receive(now, from, message, effects);
                break;
        }

        foreach (var name in _deferred.Keys.Where(name => _votes.Stacked(name) is null).ToList())
        {
            if (_deferred.Remove(name, out var ballot))
                Receive(now, ballot.From, ballot.Message, effects);
        }
    }

    public bool TryLeave(TimeSpan now)
    {
        if (!IsAdmitted)
            return _votes.Open.Count == 0;
        if (!_isLeaving)
            _leftovers.HandOver(now, _membership);
        _isLeaving = true;
        return _leftovers.IsHandedOver;
    }

    /// <summary>The outcome of an ended transaction; null if it is not known to have ended.</summary>
    protected virtual VotesEnded? Ended(string name) => _votes.Ended(name);

    /// <summary>Stores votes of ballot 0, and reports them to the coordinator.</summary>
    protected virtual void Store(Transaction transaction, IReadOnlyList<Proposal> votes, Effects effects)
    {
        State.Vote(Ballot.Zero, votes, effects);
        Report(transaction, effects);
    }

    /// <summary>Has transactions finished whose votes have been kept for too long.</summary>
    protected virtual void FinishLeftovers(TimeSpan now, Effects effects) => _leftovers.Tick(now, effects);

    /// <summary>Reports the stored votes to the coordinator.</summary>
    protected void Report(Transaction transaction, Effects effects)
    {
        var votes = transaction.Participants.Select(p => VoteValue.InstanceOf(transaction, p))
            .Where(i => State.AcceptedIn(i)?.Ballot == Ballot.Zero).Select(i => new Proposal(i, State.AcceptedIn(i)!.Value.Value))
            .ToList();
        var bundle = _bundles.GetValueOrDefault(VoteValue.NameOf(transaction));
        var details = votes.Select(vote => bundle?.GetValueOrDefault(vote.Instance.Part)?.Detail).OfType<VoteDetail>();
        effects.SendWhenDurable(CoordinatorOf(transaction), new Collected(transaction, votes) { Details = [.. details] });
    }

    private void OnBatch(TimeSpan now, RoleAddress from, StoreBatch store, Effects effects)
    {
        var ends = store.Batch.Ended.Where(end => end.Decision is not null && end.Serial.Coordinator == from.Node).ToList();
        ends.ForEach(end => _bundles.Remove(end.Name));
        var begun = store.Batch.Begun.Where(transaction => MayRegister(transaction) && IsUntouched(transaction)).ToList();
        var prepared = new OrderedDictionary<string, YesVotes>();
        foreach (var votes in store.Batch.Prepared.Where(votes => IsUntouched(votes.Transaction)))
        {
            // Votes are taken only with their predecessors, so that this acceptor hears of the ends of those, or can ask for them.
            if (votes.After.All(each => prepared.ContainsKey(each.Name)))
                prepared[VoteValue.NameOf(votes.Transaction)] = votes;
        }

        // A late batch must not bring back a condition that was resolved.
        List<YesVotes> fresh = [.. prepared.Where(each => each.Value.After.Count == 0 || _votes.Stacked(each.Key) is null)
            .Select(each => each.Value)];
        foreach (var transaction in begun.Concat(fresh.Select(votes => votes.Transaction)))
            _leftovers.Add(now, transaction);
        if (begun.Count + fresh.Count + ends.Count > 0)
            _votes.Store(new VoteBatch(begun, fresh, ends), effects);
        if (store.Batch.Begun.Count + store.Batch.Prepared.Count > 0)
            effects.SendWhenDurable(from, new BatchStored(store.Number, begun.ConvertAll(VoteValue.NameOf), [.. prepared.Keys]));

        // A transaction with a history here gets the responses of a single one.
        bool IsUntouched(Transaction transaction)
        {
            var name = VoteValue.NameOf(transaction);
            if (!transaction.IsSound || transaction.Coordinator != from.Node || !transaction.Acceptors.Contains(_self)
                || _votes.Find(name)?.Equals(transaction) == false)
                return false;
            var instances = VoteValue.InstancesOf(transaction);
            if (Ended(name) is null && !MayHaveForgotten(transaction) && Array.TrueForAll(instances, IsOpen))
                return true;
            OnPrepare(now, from, new PrepareVotes(transaction, new SinglePaxos.Prepare(Ballot.Zero, instances)), effects);
            if (Ended(name) is null && State.AcceptedIn(instances[0])?.Ballot == Ballot.Zero)
                Report(transaction, effects);
            return false;
        }
    }

    /// <summary>The hand-over from the former voters may be complete already.</summary>
    private bool MayRegister(Transaction transaction) =>
        _membership.Configuration == 0 || transaction.Acceptors.All(_membership.IsVoter) || _votes.Knows(transaction);

    private void OnPrepare(TimeSpan now, RoleAddress from, PrepareVotes prepare, Effects effects)
    {
        var transaction = prepare.Transaction;
        var isRegistration = prepare.Prepare.Ballot == Ballot.Zero && !_votes.Knows(transaction);

        if (isRegistration && !MayRegister(transaction))
            return;
        if (!TryBegin(now, from, transaction, effects))
            return;
        if (isRegistration)
            _votes.Register(transaction, effects);
        else if (prepare.Prepare.Ballot > Ballot.Zero)
            StoreBundle(transaction, effects); // so that an abort names only the participants that have not voted
        base.Receive(now, from, prepare.Prepare, effects);
    }

    private static RoleAddress CoordinatorOf(Transaction transaction) => new(Role.Coordinator, transaction.Coordinator.Value);

    private static bool AllBelongTo(Transaction transaction, IEnumerable<InstanceId> instances)
    {
        var name = VoteValue.NameOf(transaction);
        return instances.All(i => i.Name == name && transaction.Participants.Contains(i.Part)) && instances.Any();
    }

    /// <summary>Whether to take part in a ballot. If not, tells the sender why.</summary>
    private bool TryBegin(TimeSpan now, RoleAddress from, Transaction transaction, Effects effects)
    {
        if (!transaction.Acceptors.Contains(_self))
            return false;
        if (Ended(VoteValue.NameOf(transaction)) is { Decision: { } decision } ended)
            effects.SendWhenDurable(from, new Concluded(ended.Name, decision, ended.Reason));
        else if (MayHaveForgotten(transaction))
            SendUnknown(from, transaction, effects);
        else
            return Begin(now, transaction);
        return false;
    }

    /// <summary>
    /// Whether the transaction may have ended here and been forgotten. False if votes or promises for it are still known.
    /// </summary>
    private bool MayHaveForgotten(Transaction transaction) =>
        _votes.MayHaveForgotten(transaction) && !_bundles.ContainsKey(VoteValue.NameOf(transaction)) && !_votes.Knows(transaction);

    private void SendUnknown(RoleAddress to, Transaction transaction, Effects effects)
    {
        _votes.StoreForgotten(effects);
        effects.SendWhenDurable(to, new Unknown(transaction));
    }

    private bool Begin(TimeSpan now, Transaction transaction)
    {
        _votes.Begin(transaction);
        _leftovers.Add(now, transaction);
        return true;
    }

    private void OnVote(TimeSpan now, RoleAddress from, ProposeVote vote, Effects effects)
    {
        var transaction = vote.Transaction;
        var instance = VoteValue.InstanceOf(transaction, from.Name);
        if (!transaction.Acceptors.Contains(_self))
            return;
        if (Ended(instance.Name) is { } ended)
        {
            // A participant may have missed an abort that is no longer repeated. It knows of a commit.
            if (ended.Decision == Decision.Abort)
                effects.SendWhenDurable(from, new Decide(transaction, Decision.Abort));
            return;
        }

        if (State.PromisedIn(instance) > Ballot.Zero)
            return; // another node is finishing it
        if (MayHaveForgotten(transaction))
        {
            SendUnknown(from, transaction, effects);
            return;
        }

        var position = transaction.Participants.IndexOf(from.Name);
        if (_votes.Stacked(instance.Name) is { } stacked)
        {
            // A participant proposes a vote only when it is no longer stacked.
            var others = stacked.After.Where(each => each.Participant != position).ToList();
            if (vote.Vote == Vote.Yes && others.Count < stacked.After.Count)
                _votes.Store(new VoteBatch([], [stacked with { After = others }], []), effects);
            return;
        }

        if (State.AcceptedIn(instance) is not null)
        {
            Report(transaction, effects);
            return;
        }

        var box = BundleOf(instance.Name);
        box[from.Name] = vote;
        if (vote.Vote != Vote.No
            && !transaction.Participants.All(p => box.ContainsKey(p)
                || State.AcceptedIn(VoteValue.InstanceOf(transaction, p)) is not null))
            return;
        Begin(now, transaction);
        StoreBundle(transaction, effects);
    }

    private void StoreBundle(Transaction transaction, Effects effects)
    {
        var name = VoteValue.NameOf(transaction);
        if (!_bundles.TryGetValue(name, out var bundle))
            return;
        var votes = transaction.Participants.Where(bundle.ContainsKey)
            .Select(p => new Proposal(new InstanceId(name, p), VoteValue.Of(bundle[p].Vote, bundle[p].Reason)))
            .Where(vote => IsOpen(vote.Instance)).ToList();
        if (votes.Count > 0)
            Store(transaction, votes, effects);
        _bundles.Remove(name);
    }

    /// <summary>Whether the instance can still take a vote of ballot 0.</summary>
    private bool IsOpen(InstanceId instance) => State.PromisedIn(instance) == Ballot.Zero && State.AcceptedIn(instance) is null;

    private Dictionary<string, ProposeVote> BundleOf(string name)
    {
        if (_bundles.TryGetValue(name, out var known))
            return known;
        var box = new Dictionary<string, ProposeVote>(StringComparer.Ordinal);
        _bundles.Add(name, box);
        _order.Enqueue(name);
        if (_order.Count > settings.MaxActive)
            _bundles.Remove(_order.Dequeue());
        return box;
    }
}
