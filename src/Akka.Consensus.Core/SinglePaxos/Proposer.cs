using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// Proposes values until they are chosen, for the learner on its node. Several proposers may run at once, even in the same instances. A
/// refused proposer retries with a higher ballot after a random back-off. The limit of the back-off doubles with each refusal, so that two
/// proposers do not outbid each other for ever.
/// </summary>
/// <remarks>
/// Lamport, "Paxos Made Simple" (2001), §2.2 and §2.4. There is no leader: a leader only serves progress, and the random back-off does that
/// here. Requests that arrive while ballots are in progress share the next ballot, its messages and its rows in the acceptors' journals.
/// The proposer uses ballots only while the acceptor of the node's log may vote: after the loss of its journal it would reuse ballots.
/// </remarks>
internal class Proposer(NodeId self, Quorum quorum, RegisterLimits limits, BallotGenerator rounds, ulong seed) : IRole
{
    private readonly SeededRandom _random = new(seed);
    private readonly SortedDictionary<InstanceId, PendingProposal> _proposals = [];
    private readonly List<PendingProposal> _waiting = [];
    private readonly List<Attempt> _attempts = [];
    private readonly SortedDictionary<InstanceId, long> _questions = [];
    private QuorumRead? _read;
    private long _reads;
    private Ballot _seen = Ballot.Zero;
    private bool _isAdmitted;

    /// <summary>A proposer with an empty journal.</summary>
    public Proposer(NodeId self, Quorum quorum, RegisterLimits limits, ulong seed)
        : this(self, quorum, limits, new BallotGenerator(self), seed)
    {
    }

    /// <summary>The number of instances with a pending proposal.</summary>
    public int PendingProposals => _proposals.Count;

    /// <summary>The number of instances that wait for a quorum read.</summary>
    public int Questions => _questions.Count;

    /// <summary>The ballots in progress.</summary>
    public IReadOnlyList<Attempt> Attempts => _attempts;

    public void Recover(IEvent stored) => rounds.Recover((RoundsReserved)stored);

    public void Start(TimeSpan now, Effects effects)
    {
        // Reports to a quorum read from before the restart must not match a new one.
        _reads = now.Ticks;
        GetVotingStatus(effects);
    }

    public virtual Pace Pace =>
        _isAdmitted && _attempts.Count == 0 && _read is null && _proposals.Count == 0 && _questions.Count == 0 ? Pace.Idle : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        if (!_isAdmitted)
            GetVotingStatus(effects);
        foreach (var attempt in _attempts.Where(a => now - a.SentAt >= limits.RetryInterval))
            Send(now, attempt, effects);
        if (_read is not null && now - _read.SentAt >= limits.RetryInterval)
            SendRead(now, _read, effects);
        Begin(now, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        switch (message)
        {
            case VotingStatus standing when from == RoleAddress.Acceptor(self):
                _isAdmitted = standing.IsAdmitted;
                if (standing.Membership.Supersedes(quorum))
                    Reconfigure(standing.Membership.ToQuorum());
                break;
            case Propose propose when from == LearnerOf(self) && MayPropose && HasRoom(_proposals, propose.Instance):
                GetOrAddProposal(propose.Instance).Own ??= propose.Value;
                break;
            case Find find when from == LearnerOf(self) && HasRoom(_questions, find.Instance):
                _questions[find.Instance] = Math.Max(find.Number, _questions.GetValueOrDefault(find.Instance));
                break;
            case Promise promise when AttemptOf(promise.Ballot) is { } attempt:
                Continue(now, attempt, attempt.Receive(from.Node, promise), effects);
                break;
            case Accepted accepted when AttemptOf(accepted.Ballot) is { } attempt:
                attempt.Receive(from.Node, accepted);
                Continue(now, attempt, begins: false, effects);
                break;
            case Reject reject when AttemptOf(reject.Ballot) is { } attempt:
                OnReject(now, attempt, reject, effects);
                break;
            case Report report when _read is not null:
                OnReport(now, from.Node, report, effects);
                break;
        }

        Begin(now, effects);
    }

    /// <summary>Whether this proposer may use ballots. The learner repeats the requests that are dropped here.</summary>
    protected virtual bool MayPropose => _isAdmitted;

    /// <summary>The attempt that an answer belongs to; null if it is over.</summary>
    protected virtual Attempt? AttemptOf(Ballot ballot) => _attempts.Find(a => a.Ballot == ballot);

    /// <summary>Creates the attempt for a new ballot.</summary>
    protected virtual Attempt NewAttempt(Ballot ballot) => new(ballot, quorum);

    /// <summary>The back-off after a refusal.</summary>
    protected virtual TimeSpan Wait(int refusals) =>
        ExponentialBackoff.After(refusals, limits.MinBackoff, limits.MaxBackoff) * _random.NextFraction();

    /// <summary>
    /// Whether there is room for this instance. Without a majority nothing completes while clients keep asking, so the number is limited.
    /// The learner repeats the requests that are dropped.
    /// </summary>
    protected virtual bool HasRoom<T>(SortedDictionary<InstanceId, T> asked, InstanceId instance) =>
        asked.Count < limits.Waiting || asked.ContainsKey(instance);

    /// <summary>The former acceptors freeze, so ballots begin again. The learner repeats the questions of a read.</summary>
    private void Reconfigure(Quorum next)
    {
        (quorum, _read) = (next, null);
        _attempts.Clear();
        foreach (var pending in _proposals.Values.Where(p => !p.IsWaiting))
            Await(pending);
    }

    private PendingProposal GetOrAddProposal(InstanceId instance)
    {
        if (!_proposals.TryGetValue(instance, out var pending))
        {
            pending = new PendingProposal(instance);
            _proposals.Add(instance, pending);
            Await(pending);
        }

        return pending;
    }

    /// <summary>
    /// The pending proposal of an instance, if this attempt carries it. Another ballot may have completed it, and a newer proposal may have
    /// taken its place.
    /// </summary>
    private PendingProposal? ProposalOf(InstanceId instance, Attempt attempt) =>
        _proposals.TryGetValue(instance, out var pending) && pending.Attempt == attempt ? pending : null;

    private void Await(PendingProposal pending)
    {
        pending.Attempt = null;
        _waiting.Add(pending);
    }

    /// <summary>Starts a quorum read and new ballots, as far as the limits allow.</summary>
    private void Begin(TimeSpan now, Effects effects)
    {
        BeginRead(now, effects);
        while (_attempts.Count < limits.Attempts && TakeWaiting(now) is [_, ..] taken)
        {
            var attempt = NewAttempt(rounds.Next(_seen, effects) with { Configuration = quorum.Configuration });
            foreach (var pending in taken)
            {
                attempt.Add(pending.Instance, pending.Own);
                pending.Attempt = attempt;
            }

            _waiting.RemoveAll(w => !w.IsWaiting);
            _attempts.Add(attempt);
            Send(now, attempt, effects);
        }
    }

    private List<PendingProposal> TakeWaiting(TimeSpan now)
    {
        var taken = new List<PendingProposal>();
        var bytes = 0;
        foreach (var pending in _waiting.Where(w => w.NotBefore <= now))
        {
            bytes += pending.Size;
            if (taken.Count == limits.BatchSize || (taken.Count > 0 && bytes > RegisterLimits.BatchBytes))
                break;
            taken.Add(pending);
        }

        return taken;
    }

    /// <summary>Starts a quorum read for the waiting questions. A read answers only questions that were asked before it began.</summary>
    private void BeginRead(TimeSpan now, Effects effects)
    {
        if (_read is not null || _questions.Count == 0)
            return;
        _read = new QuorumRead(++_reads, quorum);
        foreach (var (instance, question) in _questions.Take(limits.BatchSize).ToList())
        {
            _read.Add(instance, question);
            _questions.Remove(instance);
        }

        SendRead(now, _read, effects);
    }

    private void Send(TimeSpan now, Attempt attempt, Effects effects)
    {
        attempt.SentAt = now;
        foreach (var message in attempt.Messages())
            SendToAcceptors(message, effects);
    }

    private void SendRead(TimeSpan now, QuorumRead read, Effects effects)
    {
        read.SentAt = now;
        foreach (var message in read.Messages())
            SendToAcceptors(message, effects);
    }

    // Sent when durable: the reservation of a ballot is stored before any acceptor sees the ballot (P3).
    private void SendToAcceptors(IMessage message, Effects effects)
    {
        foreach (var member in quorum.Members)
            effects.SendWhenDurable(new RoleAddress(Role.RegisterAcceptor, member.Value), message);
    }

    private void Continue(TimeSpan now, Attempt attempt, bool begins, Effects effects)
    {
        if (begins)
            Send(now, attempt, effects);
        foreach (var instance in attempt.TakeOpen())
            OnOpen(instance, attempt, effects);
        BroadcastChosen(attempt.TakeChosen(), effects);
        if (attempt.IsOver)
            _attempts.Remove(attempt);
    }

    private void OnReject(TimeSpan now, Attempt attempt, Reject reject, Effects effects)
    {
        foreach (var (instance, promised) in reject.Instances)
        {
            _seen = promised > _seen ? promised : _seen;
            if (!attempt.Drop(instance) || ProposalOf(instance, attempt) is not { } pending)
                continue;
            pending.NotBefore = now + Wait(pending.Refusals++);
            Await(pending);
        }

        Continue(now, attempt, attempt.TryPropose(), effects);
    }

    /// <summary>
    /// A phase-1 quorum has accepted nothing in this instance, and the attempt had no value to propose. A value may have arrived meanwhile.
    /// </summary>
    private void OnOpen(InstanceId instance, Attempt attempt, Effects effects)
    {
        if (ProposalOf(instance, attempt) is not { } pending)
            return;
        if (pending.Own is not null)
        {
            Await(pending);
            return;
        }

        _proposals.Remove(instance);
        effects.Send(LearnerOf(self), new Open(instance, pending.Question));
    }

    private void OnReport(TimeSpan now, NodeId from, Report report, Effects effects)
    {
        var chosen = new List<Proposal>();
        foreach (var finding in _read!.Receive(from, report))
        {
            switch (finding.Result)
            {
                case QuorumRead.Result.Open:
                    effects.Send(LearnerOf(self), new Open(finding.Instance, finding.Question));
                    break;
                case QuorumRead.Result.Chosen:
                    chosen.Add(new Proposal(finding.Instance, finding.Value!));
                    break;
                case QuorumRead.Result.Unclear when MayPropose && HasRoom(_proposals, finding.Instance):
                    SettleWithBallot(finding);
                    break;
            }
        }

        BroadcastChosen(chosen, effects);
        if (_read.IsOver)
            _read = null;
    }

    /// <summary>
    /// Settles an unclear instance with a ballot. A ballot that is already in progress may have begun before the question was asked, so it
    /// cannot prove that nothing was chosen then. If it yields no value, the learner asks again.
    /// </summary>
    private void SettleWithBallot(QuorumRead.Finding finding)
    {
        var pending = GetOrAddProposal(finding.Instance);
        if (pending.IsWaiting)
            pending.Question = finding.Question;
    }

    private void BroadcastChosen(IReadOnlyList<Proposal> chosen, Effects effects)
    {
        foreach (var (instance, _) in chosen)
        {
            if (_proposals.Remove(instance, out var pending) && pending.IsWaiting)
                _waiting.Remove(pending);
        }

        foreach (var part in MessageBatch.Split(chosen))
        {
            foreach (var member in quorum.Members.Union([self]))
                effects.Send(LearnerOf(member), new Chosen(part));
        }
    }

    private void GetVotingStatus(Effects effects) => effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());

    private static RoleAddress LearnerOf(NodeId node) => new(Role.RegisterLearner, node.Value);
}
