using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// A leader of Paxos Commit. The leader of ballot 0 registers the transaction with a majority of the acceptors, so that any node can find
/// and finish it even if all its participants stop. Then it asks the participants to prepare, and counts the votes that the acceptors
/// report. Other leaders finish transactions that another node began. A leader stores nothing: the acceptors remember the decision.
/// </summary>
/// <remarks>
/// <para>
/// Gray and Lamport, "Consensus on Transaction Commit" (TODS 2006), §4. With a single acceptor, on the coordinator's node, this is
/// two-phase commit (§5): the acceptor's row replaces the coordinator's.
/// </para>
/// <para>
/// Acceptors remember the serial numbers of forgotten transactions, and only the node that assigns the numbers knows which ones exist. So
/// acceptors forget a transaction's votes only when its own coordinator says so, or has been removed. Until then any other leader decides,
/// and leaves the votes in place.
/// </para>
/// </remarks>
internal class Coordinator(NodeId self, Transaction transaction, CommitSettings settings, Func<Ballot, Effects, Ballot> nextBallot,
    Func<int, TimeSpan> backoff)
    : AtomicCommit.Coordinator(transaction, settings)
{
    private readonly TimeSpan _patience = settings.ResponseTimeout;
    private readonly TimeSpan _longestSearch = settings.Patience;
    private readonly TimeSpan _suspicion = settings.SuspicionTimeout;
    private readonly string _name = VoteValue.NameOf(transaction);
    private readonly SortedDictionary<InstanceId, HashSet<NodeId>> _voters = [];
    private readonly SortedDictionary<InstanceId, Value> _chosen = [];
    private readonly HashSet<NodeId> _registered = [];
    private readonly List<RoleAddress> _askers = [];
    private readonly SortedSet<NodeId> _acceptorsThatForgot = [];
    private readonly SortedSet<string> _participantsThatForgot = new(StringComparer.Ordinal);
    private Attempt? _attempt;
    private Ballot _seen = Ballot.Zero;
    private TimeSpan _notBefore;
    private TimeSpan? _searchingSince;
    private TimeSpan? _tookOverAt;
    private int _refusals;
    private bool _isQuestioned;

    /// <summary>Whether the node that began the transaction was removed, so that it begins no further ones.</summary>
    public bool IsCoordinatorRemoved { private get; init; }

    protected override IReadOnlyCollection<string> Missing => _attempt is null && IsRegistered
        ? [.. Transaction.Participants.Where(p => !_chosen.ContainsKey(InstanceOf(p)))]
        : Acceptors;

    protected IReadOnlyCollection<string> Acceptors => [.. Transaction.Acceptors.Select(a => $"acceptor {a}")];

    protected Quorum Quorum { get; } = Quorum.Majority(transaction.Acceptors);

    protected bool HasTakenOver => _tookOverAt is not null;

    /// <summary>Whether the participants may be asked to prepare.</summary>
    protected virtual bool IsRegistered => Quorum.IsPhase1(_registered);

    private PrepareVotes Registration =>
        new(Transaction, new SinglePaxos.Prepare(Ballot.Zero, VoteValue.InstancesOf(Transaction)));

    /// <summary>Finishes a transaction that another node began. Proposes an abort for each participant without a vote.</summary>
    public void TakeOver(TimeSpan now, Effects effects)
    {
        if (Decision is not null)
            return;
        _tookOverAt ??= now;
        IsObserving = false;
        _attempt = new Attempt(nextBallot(_seen, effects), Quorum);
        foreach (var participant in Transaction.Participants.Where(p => !_chosen.ContainsKey(InstanceOf(p))))
            _attempt.Add(InstanceOf(participant), ValueWithoutVote(participant));
        SendNow(now, effects);
    }

    public override void Tick(TimeSpan now, Effects effects)
    {
        if (Decision is null && _searchingSince is { } since && now - since >= _longestSearch)
            GiveUp(effects);
        else if (MayTakeOver(now))
            TakeOver(now, effects);
        else
            base.Tick(now, effects);
    }

    protected override void ReceiveUndecided(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case Collected collected:
                OnCollected(from.Node, collected);
                Conclude(now, effects);
                break;
            case Promise promise when promise.Ballot == Ballot.Zero:
                OnRegistered(now, from.Node, promise, effects);
                break;
            case Promise promise when _attempt is not null:
                if (_attempt.Receive(from.Node, promise))
                    SendNow(now, effects);
                break;
            case Accepted accepted when _attempt is not null:
                _attempt.Receive(from.Node, accepted);
                foreach (var (instance, value) in _attempt.TakeChosen())
                    _chosen[instance] = value;
                Conclude(now, effects);
                break;
            case Reject reject when reject.Ballot == Ballot.Zero ? IsCollecting(now) : reject.Ballot == _attempt?.Ballot:
                // Another node is finishing the transaction. Both back off for a random time; otherwise they could outbid each other
                // forever.
                (_attempt, Deadline) = (null, now);
                _seen = reject.Instances.Max(i => i.Promised);
                _notBefore = now + backoff(++_refusals);
                break;
            case Concluded concluded:
                Decide(now, concluded.Decision, concluded.Reason, effects);
                break;
            case Decide decide:
                Decide(now, decide.Decision, IsStuck(now) ? "too few of its acceptors responded" : null, effects);
                break;
            case Waiting when from == InitialLeader:
                Deadline = now + _patience;
                break;
            case Unknown:
                OnUnknown(now, from, effects);
                break;
            case NeverBegun when from == InitialLeader:
                IsForgotten = true;
                break;
            case Acknowledged acknowledged:
                // If it were told the decision, it would acknowledge again, and each acknowledgement could start another leader.
                Decide(now, acknowledged.Decision, reason: null, effects, informed: from.Name);
                break;
            case NeedDecision when from.Role == Role.CommitAcceptor && IsCollecting(now):
                // Its answer tells whether it is still waiting for votes.
                _isQuestioned = true;
                effects.Send(from, Registration);
                break;
            case NeedDecision or NeedPredecessor:
                if (MayTakeOver(now))
                    TakeOver(now, effects);
                if ((from.Role == Role.Coordinator || message is NeedPredecessor) && !_askers.Contains(from))
                    _askers.Add(from);
                if (!IsStuck(now) && from.Role != Role.CommitAcceptor)
                    effects.Send(from, new Waiting(Transaction.Id));
                break;
        }
    }

    protected override void Send(TimeSpan now, Effects effects)
    {
        if (_attempt is null)
        {
            if (IsRegistered && Operations.Count > 0)
                SendPrepare(now, Missing, effects);
            else if (IsCollecting(now))
                SendToAcceptors(Registration, effects);
            else if (Deadline > now)
                effects.Send(InitialLeader, new NeedDecision(Transaction));
        }
        else
        {
            foreach (var message in _attempt.Messages())
                SendToAcceptors(message is SinglePaxos.Prepare prepare
                    ? new PrepareVotes(Transaction, prepare) : new AcceptVotes(Transaction, (Accept)message), effects);

            // Without the acceptors, a participant may still know the decision, or abort because it has not voted.
            if (_acceptorsThatForgot.Count == 0 && !IsStuck(now))
                return;
            foreach (var participant in Transaction.Participants)
                effects.Send(At(participant), new NeedDecision(Transaction));
        }
    }

    /// <summary>
    /// Whether this leader has tried in vain for so long that it may lack a quorum or a disk. It then no longer tells others to wait, so
    /// they turn to another node.
    /// </summary>
    private bool IsStuck(TimeSpan now) => now - _tookOverAt >= _suspicion;

    private bool MayTakeOver(TimeSpan now) => Decision is null && _attempt is null && now >= Deadline && now >= _notBefore;

    /// <summary>The leader of ballot 0. It decides unless it is down.</summary>
    private RoleAddress InitialLeader => new(Role.Coordinator, Transaction.Coordinator.Value);

    /// <summary>Whether a vote of ballot 0 that these acceptors have accepted is chosen.</summary>
    protected virtual bool IsChosen(Quorum quorum, IReadOnlySet<NodeId> voters) => quorum.IsPhase2(voters);

    /// <summary>The value to propose for a participant without a vote. If another has cut the wait short, that one is named.</summary>
    protected virtual Value ValueWithoutVote(string participant) => VoteValue.ToAbort(
        _participantsThatForgot.Min is { } forgetful ? Abort.TooOldFor(forgetful, Transaction) : NoVoteFrom([participant]));

    protected override bool HasVoted(string participant) =>
        _chosen.TryGetValue(InstanceOf(participant), out var vote) && VoteValue.IsPrepared(vote);

    protected void AddRegistration(TimeSpan now, NodeId acceptor, Effects effects)
    {
        if (!IsRegistered && _registered.Add(acceptor) && IsRegistered && _attempt is null)
            SendNow(now, effects);
    }

    private InstanceId InstanceOf(string participant) => new(_name, participant);

    private void OnRegistered(TimeSpan now, NodeId acceptor, Promise promise, Effects effects)
    {
        // The acceptor has long had all votes that it needs. To wait for the timeout is useless then, and there may be none.
        if (_isQuestioned && promise.Instances.Any(i => i.Accepted is not null))
            Deadline = now;
        AddRegistration(now, acceptor, effects);
    }

    private void OnCollected(NodeId from, Collected collected)
    {
        foreach (var detail in collected.Details)
            AddDetail(detail);
        foreach (var (instance, value) in collected.Votes)
        {
            if (!_voters.TryGetValue(instance, out var voters))
                _voters.Add(instance, voters = []);
            voters.Add(from);
            if (IsChosen(Quorum, voters))
                _chosen[instance] = value;
        }
    }

    /// <summary>A single no decides. A commit needs a chosen yes from every participant.</summary>
    private void Conclude(TimeSpan now, Effects effects)
    {
        // Before a takeover, only the participant itself can have proposed a no.
        var (instance, no) = _chosen.FirstOrDefault(chosen => !VoteValue.IsPrepared(chosen.Value));
        Objector = instance.Part;
        if (no is not null)
            Decide(now, AtomicCommit.Decision.Abort, VoteValue.ReasonOf(no), effects, informed: _tookOverAt is null ? instance.Part : null);
        else if (_chosen.Count == Transaction.Participants.Length)
            Decide(now, AtomicCommit.Decision.Commit, reason: null, effects);
    }

    protected void Decide(TimeSpan now, Decision decision, string? reason, Effects effects, string? informed = null)
    {
        SetDecision(decision, reason);
        Deliver(now, Transaction.Participants.Where(p => p != informed), effects);
        foreach (var asker in _askers)
            effects.Send(asker, new Decide(Transaction, decision));
    }

    /// <summary>
    /// Acceptors forget a transaction only after an abort, or when every participant has acknowledged the commit. So the transaction has
    /// ended, or its votes came too late for acceptors that never had any; in that case participants in doubt abort. If no participant
    /// knows the transaction, nobody is left to tell. A silent participant may never return. So once a majority of acceptors has forgotten
    /// the transaction, nobody needs a decision, and the search ends after a time limit.
    /// </summary>
    private void OnUnknown(TimeSpan now, RoleAddress from, Effects effects)
    {
        if (from == InitialLeader)
            IsForgotten = true; // the coordinator has already asked the others
        else if (from.Role == Role.CommitAcceptor && Transaction.Acceptors.Contains(from.Node))
            OnAcceptorForgot(now, from.Node);
        else if (from.Role == Role.Participant && Transaction.Participants.Contains(from.Name))
            _participantsThatForgot.Add(from.Name);

        // Entities forget sooner than acceptors, which can still tell the client of an abort, so that it tries again.
        if (_participantsThatForgot.Count == Transaction.Participants.Length && (_acceptorsThatForgot.Count > 0 || IsStuck(now)))
        {
            GiveUp(effects);
        }
        else if (_attempt is null && !IsForgotten)
        {
            Deadline = now;
            if (MayTakeOver(now))
                TakeOver(now, effects);
        }
    }

    private void OnAcceptorForgot(TimeSpan now, NodeId acceptor)
    {
        _acceptorsThatForgot.Add(acceptor);
        if (_acceptorsThatForgot.Count > Transaction.Acceptors.Length / 2)
            _searchingSince ??= now;
    }

    private void GiveUp(Effects effects)
    {
        IsForgotten = true;
        Clear(decision: null, effects);
        foreach (var asker in _askers)
            effects.Send(asker, new Unknown(Transaction));
    }

    protected override void End(Effects effects)
    {
        Clear(Decision, effects);
        base.End(effects);
    }

    /// <summary>Whether the acceptors may forget the votes when this leader says so.</summary>
    protected virtual bool MayClear => Transaction.Coordinator == self || IsCoordinatorRemoved;

    protected virtual void Clear(Decision? decision, Effects effects)
    {
        if (MayClear)
            SendToAcceptors(new ForgetVotes(Transaction, decision, Reason), effects);
    }

    private void SendToAcceptors(IMessage message, Effects effects)
    {
        foreach (var acceptor in default(AcceptorSet).Others(Transaction))
            effects.SendWhenDurable(acceptor, message);
    }
}
