using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Leader;

/// <summary>
/// The proposer of a node, with all other duties of a leader: the election, the watches of the state machine, and the requests of clients.
/// </summary>
internal class LeaderRole(NodeId self, Quorum quorum, GroupSettings settings, BallotLeaderElection election, Proposer proposer,
    ProposalDeduplicator requests, IReadOnlyList<ILeaderWatch> watches, HandOver handOver, ReadIndexQueue questions) : IRole
{
    private readonly UnresponsiveLeaderDetector _unresponsive = new(settings.ElectionTimeout);

    // Clients that were told that there is no leader while a change of leader was expected. They are redirected when one is known.
    private readonly WaitingClients _waiting = new();
    private readonly LeaderChanges _changes = new();
    private readonly ClusterLockGuard _guard = new();

    // Never decreases, and is never above what the local learner has reported. Zero until _hasFullState.
    private LogIndex _applied;

    // Whether the watches have seen the learner's full state. Never reset.
    private bool _hasFullState;

    // True only after the watches were told of this ballot's election. Reset by a new ballot or configuration, and once the proposer
    // is idle. No question is answered as leader while it is false.
    private bool _wasEstablished;

    // The local acceptor's last report. While it is false, this node answers no heartbeat of its configuration and starts no ballot.
    private bool _isAdmitted;

    // Until then, clients are sent to the first leader of a new configuration. At most half an election timeout ahead.
    private TimeSpan _deferUntil = TimeSpan.MinValue;
    private TimeSpan? _hadLeaderAt;

    // Null unless this node has seen its configuration begin, with another node as the first leader.
    private FirstLeaderPrecedence? _precedence;

    // The leader under which the learner got the first query that may still wait there; null if there is no such query.
    private Ballot? _heldUnder;

    private bool _hasMetOlderNode;

    // The last ballot for which RaiseTokens has run.
    private Ballot _raisedIn = Ballot.Zero;

    /// <summary>The membership that is durable on this node.</summary>
    public Membership Membership { get; private set; } = Membership.Unknown;

    /// <summary>The watch of the application's state machines; null if there is none.</summary>
    public MachineSupervisor? Machines { get; } = watches.OfType<MachineSupervisor>().FirstOrDefault();

    /// <inheritdoc cref="SessionMonitor.LongestTimeToLive"/>
    public TimeSpan LongestSession => watches.OfType<SessionMonitor>().FirstOrDefault()?.LongestTimeToLive ?? TimeSpan.Zero;

    /// <summary>Keeps sessions alive while the log makes no progress.</summary>
    public SessionFallback Fallback { get; init; } = new(settings);

    /// <summary>If set, a sole voter begins its first ballot with a <see cref="BeginEpoch"/> that has this floor.</summary>
    public long? ResetFloor { private get; set; }

    /// <summary>
    /// If set, each client's commands follow a <see cref="Members.RaiseTokens"/> with this Unix time. The tokens of separate groups on one
    /// host then rise together, as those of parallel tests on one database must.
    /// </summary>
    public Func<TimeSpan>? TokenClock { private get; set; }

    /// <summary>Returns the Unix time, from which the tokens get their floor; null for no floor.</summary>
    public Func<TimeSpan>? WallClock { private get; set; }

    /// <summary>The format of a log without a <c>Reconfigurer</c>, whose membership never changes; otherwise null.</summary>
    public int? FixedFormat { private get; set; }

    /// <summary>
    /// Whether the group's format must rise before this node takes commands or operators' requests, or lets its watches propose. That is
    /// so in a new group with fixed ids, which begins at format 1, and in a group whose data has an old format.
    /// </summary>
    /// <remarks>
    /// The membership comes from chosen entries, and its format never falls. So whatever this node proposes after the wait follows the
    /// raise in the log, and no proposal needs a check of its own. Entries before the raise, including those of another leader, are
    /// applied by the rules of their format, which depend only on the log.
    /// <para>The raise needs only a quorum, because every node that is not refused supports <see cref="Versions.Oldest"/>. Keep-alives and
    /// queries do not wait: they mean the same in every format. No session expires during the wait.</para>
    /// <para>A group with seats waits for format 7 too, which <see cref="Members.Reconfigure.RaisesTokens"/>. Its database may be the
    /// restored dump of an earlier format, whose tokens are below those that were granted since. An older node that runs shows a rollout
    /// instead, in which the tokens have not moved yet.</para>
    /// </remarks>
    public bool AwaitsFormat => Membership.IsKnown
        && (Format < Versions.Oldest || (Membership.HasSeats && Format < Versions.Seventh && !_hasMetOlderNode));

    /// <summary>Whether the group has registered this node's journal.</summary>
    public bool IsAdmitted => _isAdmitted;

    /// <summary>Whether this node knows a working leader, which may be itself.</summary>
    public bool HasLeader => election.IsContent && (election.Leader.Node != self || proposer.IsEstablished);

    /// <summary>The election.</summary>
    public BallotLeaderElection Election => election;

    /// <summary>Whether this node was asked to give up its leadership.</summary>
    public bool IsLeaving => handOver.IsLeaving;

    /// <summary>The highest ballot that is known to have a leader.</summary>
    public Ballot Leader => election.Leader;

    /// <summary>The proposer.</summary>
    public Proposer Proposer => proposer;

    /// <summary>Passes commands to the proposer, without duplicates.</summary>
    public ProposalDeduplicator Requests => requests;

    /// <summary>How many keep-alives and queries wait until this leader has confirmed that it still leads.</summary>
    public int WaitingQuestions => questions.Count;

    /// <summary>The last entry that the learner of this node is known to have applied.</summary>
    public LogIndex Applied => _applied;

    /// <summary>Whether this node leads and has every chosen entry.</summary>
    public bool IsEstablished => proposer.IsEstablished;

    /// <summary>Whether this node leads, has applied every entry chosen before its ballot, and so answers clients.</summary>
    public bool IsServing => CanAnswer();

    /// <summary>The ballot of the leader that handed over to this node; null if this node did not take over.</summary>
    public Ballot? HandedOverBy { get; private set; }

    /// <summary>
    /// Whether this node was asked to leave and no longer leads. Either another node leads, or no successor was found in time.
    /// </summary>
    public bool HasLeft => handOver.IsOver;

    private int Format => FixedFormat ?? Membership.Level;

    public void Recover(IEvent stored)
    {
        if (stored is not ProposerCheckpoint reserved)
            return;
        proposer.Recover(reserved);
        election.Recover(proposer.ReservedRound);
    }

    public void Start(TimeSpan now, Effects effects) => effects.Send(RoleAddress.Learner(self), new Subscribe());

    /// <summary>An external failure detector, such as that of the cluster, reports that a node has failed.</summary>
    public void Suspect(TimeSpan now, NodeId node, Effects effects) => election.Suspect(now, node, effects);

    /// <summary>Another node of the group runs an older version. See <see cref="AwaitsFormat"/>.</summary>
    public void MeetOlderNode(Effects effects)
    {
        var hasAwaitedFormat = AwaitsFormat;
        _hasMetOlderNode = true;
        EndFormatWait(hasAwaitedFormat, effects);
    }

    /// <summary>Hands over the leadership: to the wanted node, or to any because this node is about to stop.</summary>
    public void Leave(TimeSpan now, Effects effects, NodeId? wanted = null)
    {
        handOver.Drawbacks = node => Machines?.CountStopped(now, node) ?? 0;
        handOver.Begin(now, proposer.IsEstablished, wanted);
        HandOver(now, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is KeepAlive alive && IsAcceptable(alive) && Fallback.TryAdd(now, alive))
            Hear(now, alive);
        if (message is Heartbeat or HeartbeatReply)
            _precedence?.Hear(now, from.Node);
        switch (message)
        {
            case VotingStatus standing:
                _isAdmitted = standing.IsAdmitted;
                Reconfigure(now, standing.Membership, effects);
                break;
            case RegisterJournal when quorum.Members.IsEmpty:
                break; // a node without a group may be a founder that has lost its journal, and with it what it knew of the others'
            case RegisterJournal introduce:
                proposer.Receive(from, introduce, effects);
                break;
            case Heartbeat beat when beat.Configuration < quorum.Configuration:
                effects.Send(RoleAddress.Acceptor(from.Node), Membership.NoticeFor(from.Node));
                break;
            case Heartbeat beat when beat.Configuration > quorum.Configuration:
                effects.Send(from, new Heartbeat(quorum.Configuration)); // answered as in the case above
                break;
            case Heartbeat when !Votes:
                break; // a node that may not vote must not count towards a quorum
            case Heartbeat or HeartbeatReply:
                var known = election.Leader;
                election.Receive(now, from.Node, message, effects);
                if (election.Leader != known)
                    _waiting.Redirect(election.Leader.Node, effects);
                if (Votes && !handOver.IsLeaving && election.Reconsider(now) is { } ballot)
                    Lead(ballot, handedOverBy: null, effects);
                break;
            case TakeOver request:
                TakeOver(now, from, request.Ballot, effects);
                break;
            case TakeOverRefused refused:
                handOver.Refused(from.Node, refused.Ballot, proposer.Ballot);
                HandOver(now, effects);
                break;
            case AcceptedBallot report:
                foreach (var confirmed in Fallback.Receive(now, from.Node, report, proposer, _applied))
                    _ = watches.Any(watch => watch.Answer(confirmed, propose: _ => false, effects));
                break;
            case LearnerStarted:
                questions.Learner.Clear();
                break;
            case LearnerDone done:
                questions.Learner.Done(done.Number);
                break;
            case MachineReports reports:
                Machines?.Receive(now, from.Node, reports, effects);
                break;
            case Applied applied:
                OnApplied(now, applied);
                proposer.Applied(applied.UpTo, applied.IsWhole, effects);
                AnswerConfirmed(now, effects);
                break;
            case ClientMessage asked when !IsAcceptable(asked):
                break;
            case StatusQuery query:
                effects.Send(RoleAddress.Client(query.Client), Status(now, query.Id));
                break;
            case Query { IsLinearizable: false } query when _applied >= FloorOf(query) && !quorum.Members.IsEmpty:
                Ask(FloorOf(query), _changes.AddTo(now, query), questions.HasRoomAtLearner(isForLeader: false), effects);
                break;
            case ClientMessage ask when proposer.Phase is not Phase.Leading || IsSealed:
                ForwardOrRedirect(now, ask, effects);
                break;
            case ClientCommands ask when handOver.IsUnderWay || AwaitsReset || AwaitsFormat:
                ForwardOrRedirect(now, ask, effects);
                break;
            case ClientCommands commands:
                Propose(now, commands, effects);
                break;
            case ClientMessage ask:
                Hear(now, ask);
                questions.Add(ask, proposer, effects);
                break;
            default:
                if (proposer.Receive(from.Node, message, effects) is { } higher)
                    election.ObserveBallot(higher);
                AnswerConfirmed(now, effects);
                HandOver(now, effects);
                break;
        }
    }

    public Pace Pace =>
        _isAdmitted && election.IsContent && !election.SuspectsLeader && proposer.IsSettled && !handOver.IsUnderWay ? Pace.Slow : Pace.Busy;

    public void Tick(TimeSpan now, Effects effects)
    {
        if (HasLeader)
            _hadLeaderAt = now;
        if (!_isAdmitted)
            effects.Send(RoleAddress.Acceptor(self), new GetVotingStatus());
        if (election.IsContent && election.Leader.Node != self)
            _changes.Observe(now, election.Leader);
        handOver.Tick(now, election.IsContent);
        var defers = proposer.Phase is Phase.Idle && _precedence?.Applies(now, election) == true;
        var isSlow = proposer.IsStalled(now, node => election.Hears(now, node));
        var isStalled = !Votes || defers || isSlow || IsUnresponsive(now) || handOver.IsOver;
        election.IsStartingBallot = proposer.AwaitsFirstPromise;
        if (election.Tick(now, isStalled, effects, Votes) is { } ballot)
        {
            Lead(ballot, handedOverBy: null, effects);
        }
        else
        {
            if (election.Leader > proposer.Ballot && proposer.Phase is not Phase.Idle)
                proposer.Resign();
            proposer.Tick(now, effects);
        }

        if (_heldUnder is { } former && (former != Leader || !HasLeader))
        {
            _heldUnder = null;
            effects.Send(RoleAddress.Learner(self), new ReleaseQueries());
        }

        AnswerConfirmed(now, effects);
        Fallback.Tick(now, proposer, effects);
        HandOver(now, effects);
        if (CanAnswer() && !handOver.IsUnderWay && !AwaitsFormat)
        {
            foreach (var watch in watches)
                watch.Propose(now, settings.ElectionTimeout, requests.Propose);
            if (Machines?.FindBetterLeader(now, node => election.Hears(now, node)) is { } better)
                Leave(now, effects, better);
        }

        proposer.Flush(effects);
    }

    /// <summary>
    /// Whether the message respects the limits for clients. A client in this process does not use the serializer, which would refuse other
    /// messages.
    /// </summary>
    protected virtual bool IsAcceptable(ClientMessage message) => message.IsSound;

    /// <summary>
    /// The log index that the answer of any replica must include. If this node has not applied it, the query needs a linearizable answer:
    /// that includes whatever a client can have seen.
    /// </summary>
    protected virtual LogIndex FloorOf(Query query) => query.AtLeast;

    /// <summary>Whether the next configuration may have begun. A quorum round of this one would not show that.</summary>
    protected virtual bool IsSealed => proposer.IsSealed;

    /// <summary>The quorums of a membership. Learners are in none.</summary>
    protected virtual Quorum QuorumOf(Membership membership) => membership.ToQuorum();

    /// <summary>A session that was opened now would be closed with those of the last run.</summary>
    private bool AwaitsReset => ResetFloor is not null;

    private bool Votes => _isAdmitted && quorum.Members.Contains(self);

    private void EndFormatWait(bool hasAwaited, Effects effects)
    {
        if (hasAwaited && !AwaitsFormat && proposer.IsEstablished)
            _waiting.Redirect(self, effects);
    }

    /// <summary>To sessions and clients, a new configuration is a change of leader.</summary>
    private void Reconfigure(TimeSpan now, Membership membership, Effects effects)
    {
        var hasJustBegun = Membership.IsKnown && !membership.Former.IsEmpty;
        var hasAwaitedFormat = AwaitsFormat;
        Membership = membership;
        EndFormatWait(hasAwaitedFormat, effects);
        Machines?.Membership = membership;
        proposer.Journals.Add(membership);
        if (!membership.Supersedes(quorum))
            return;
        quorum = QuorumOf(membership);
        election.Reconfigure(quorum);
        proposer.Reconfigure(quorum);
        ClearLeaderState();
        _precedence = null;
        if (!hasJustBegun || membership.FirstLeader is not { } first)
            return;
        _deferUntil = now + settings.ElectionTimeout / 2;
        if (first != self)
        {
            _precedence = new FirstLeaderPrecedence(first, now, isNewVoter: !membership.Former.Contains(self), settings.ElectionTimeout);
            _waiting.Redirect(first, effects);
        }
        else if (Votes && !handOver.IsLeaving)
        {
            Lead(election.Lead(), handedOverBy: null, effects);
        }

        election.Ask(effects);
    }

    /// <summary>A leader answers no client before it has applied everything that phase 1 adopted (M5).</summary>
    private bool CanAnswer() => proposer.IsEstablished && _applied >= proposer.Adopted && _wasEstablished && !IsSealed;

    private bool IsUnresponsive(TimeSpan now) => _unresponsive.Observe(now, proposer, questions, _applied, CanAnswer());

    private void Lead(Ballot ballot, Ballot? handedOverBy, Effects effects)
    {
        Invariant.Require(Votes, "Only an admitted voter starts a ballot.");
        Invariant.Require(ballot.Node == self, "A node leads only with its own ballot.");
        ClearLeaderState();
        HandedOverBy = handedOverBy;
        proposer.Lead(ballot, effects);
        effects.Send(RoleAddress.Learner(self), new Subscribe());
    }

    /// <summary>Takes over from another leader. A repeated request gets no answer, because any answer means a refusal.</summary>
    private void TakeOver(TimeSpan now, RoleAddress from, Ballot handing, Effects effects)
    {
        if (handing == HandedOverBy)
            return;
        if (Votes && !handOver.IsLeaving && election.TakeOver(now, handing) is { } ballot)
            Lead(ballot, handing, effects);
        else
            effects.Send(from, new TakeOverRefused(handing));
    }

    private void HandOver(TimeSpan now, Effects effects)
    {
        handOver.Proceed(now, proposer, node => election.Hears(now, node), effects);
        if (!handOver.IsOver || proposer.Phase is Phase.Idle)
            return;
        proposer.Resign();
        election.Resign();
        ClearLeaderState();
    }

    /// <summary>This runs in the step in which phase 2 begins, so no other proposal of the ballot can come first.</summary>
    /// <remarks>
    /// A log of at most one entry has granted no lock, so <see cref="BeginEpoch"/> takes none away. A longer log has that entry already,
    /// unless it is from before 2.0. Groups on disks cannot use <see cref="Members.RaiseTokens"/>, which format 4 lacks.
    /// </remarks>
    private void RaiseTokens(Effects effects)
    {
        if (WallClock is null || proposer.Phase is not Phase.Leading || _raisedIn == proposer.Ballot)
            return;
        _raisedIn = proposer.Ballot;
        var isNewGroup = proposer.Adopted <= LogIndex.Zero.Next;
        if (!isNewGroup && !settings.HasSeats)
            return;
        var floor = BeginEpoch.FloorAt(WallClock());
        var isProposed = requests.Propose(settings.HasSeats ? new RaiseTokens(floor) : new BeginEpoch(BeginEpoch.Usual) { Floor = floor });
        Invariant.Require(proposer.IsSealed || (isProposed && requests.Count == 1), "A ballot raises the tokens before anything else.");
        proposer.Flush(effects);
    }

    private void AnswerConfirmed(TimeSpan now, Effects effects)
    {
        RaiseTokens(effects);
        if (!proposer.IsEstablished)
        {
            if (proposer.Phase is Phase.Idle)
                ClearLeaderState();
            return;
        }

        if (!_wasEstablished)
        {
            _wasEstablished = election.IsBallotStored = true;
            Fallback.End();
            _changes.Observe(now, proposer.Ballot);
            foreach (var watch in watches)
                watch.Elected(now);
            if (ResetFloor is { } floor && quorum.Members.Length == 1)
                requests.Propose(new BeginEpoch(Membership.Epoch) { Floor = floor });
            ResetFloor = null;
            election.Announce(now, effects);
            _waiting.Redirect(self, effects);
        }

        if (!CanAnswer())
            return;
        Fallback.Serving(now, proposer, quorum);
        questions.AnswerConfirmed(proposer, _applied, (at, message) => AnswerQuestion(now, at, message, effects), effects);
    }

    private void Hear(TimeSpan now, ClientMessage message)
    {
        foreach (var watch in watches)
            watch.Hear(now, message);
    }

    /// <summary>The learner has applied entries. Changes are of no use before the full state to which they apply.</summary>
    private void OnApplied(TimeSpan now, Applied applied)
    {
        foreach (var watch in watches)
            watch.Observe(now, applied);
        _guard.Observe(applied);
        requests.Applied(applied.UpTo);
        _hasFullState |= applied.IsWhole;
        if (_hasFullState)
            _applied = LogIndex.Max(_applied, applied.UpTo);
    }

    private void ClearLeaderState()
    {
        _wasEstablished = false;
        questions.Clear();
    }

    private void AnswerQuestion(TimeSpan now, LogIndex at, ClientMessage message, Effects effects)
    {
        Invariant.Require(_wasEstablished && proposer.IsEstablished, "Only an established leader answers a question.");
        Invariant.Require(proposer.Adopted <= _applied && at <= _applied, "A leader answers only from what it has applied.");
        var hasRoom = questions.HasRoomAtLearner(isForLeader: true);
        if (message is Query query)
            Ask(at, _changes.AddTo(now, query), hasRoom, effects);
        else if (message is ClientCommands doubted)
            _guard.Refuse(doubted, effects);
        else if (watches.Any(w => w.Answer(message, requests.Propose, effects)) && hasRoom)
            effects.Send(RoleAddress.Learner(self), new AnswerClient(at, message, questions.Learner.Begin()));
        proposer.Flush(effects);
    }

    private void Ask(LogIndex at, Query query, bool hasRoom, Effects effects)
    {
        // A node without a leader learns of no changes.
        var canHold = query.MayWait && HasLeader;
        if (canHold)
            _heldUnder ??= Leader;
        else if (query.MayWait)
            query = query with { MayWait = false };
        if (hasRoom)
            effects.Send(RoleAddress.Learner(self), new AnswerClient(at, query, questions.Learner.Begin()));
        else
            effects.Send(RoleAddress.Client(query.Client), new Overloaded(Taken: 0));
    }

    private void Propose(TimeSpan now, ClientCommands commands, Effects effects)
    {
        Invariant.Require(proposer.Phase is Phase.Leading && !handOver.IsUnderWay, "Only a leader that stays takes commands.");
        Invariant.Require(!AwaitsFormat, "No command enters the log before the raise of an old format.");
        var isOperators = settings.OperatorSecret.Permits(commands.Operator);
        if (TokenClock is not null && Format >= Versions.Fifth)
            requests.Propose(new RaiseTokens(BeginEpoch.FloorAt(TokenClock())));
        var taken = 0;
        foreach (var command in commands.Commands)
        {
            if (!isOperators && command.FindRefusal() is { } refusal)
                effects.Send(RoleAddress.Client(commands.Client), refusal);
            else if (!_guard.Admit(command, isOperators))
                questions.Add(commands with { Commands = [command] }, proposer, effects);
            else if (command.AskedBy(isOperators).InFormat(Format) is var entry && !requests.Propose(Machines?.Admit(now, entry) ?? entry))
                break;
            taken++;
        }

        if (taken < commands.Commands.Count)
            effects.Send(RoleAddress.Client(commands.Client), new Overloaded(taken));

        proposer.Flush(effects);
    }

    /// <summary>Forwards a client's message to the leader, or tells the client that there is none.</summary>
    public void ForwardOrRedirect(TimeSpan now, ClientMessage ask, Effects effects)
    {
        var leader = election.Leader.Node;
        var knowsLeader = leader != self && election.Leader > Ballot.Zero && election.Hears(now, leader) && !election.SuspectsLeader;
        if (now < _deferUntil && election.Leader == Ballot.Zero && Membership.FirstLeader is { } first)
            (leader, knowsLeader) = (first, first != self);

        // While nodes disagree about the configuration, a client may be redirected twice. It ignores the second time, and waits long.
        knowsLeader &= !(ask.IsForwarded && now < _deferUntil);
        if (knowsLeader)
            _waiting.Clear();
        else if (election.SuspectsLeader || IsSealed || handOver.IsLeaving || AwaitsReset || AwaitsFormat || now < _deferUntil)
            _waiting.Add(ask.Client);
        if (knowsLeader && !ask.IsForwarded)
            effects.Send(RoleAddress.Proposer(leader), ask with { IsForwarded = true });
        else
            effects.Send(RoleAddress.Client(ask.Client), new Unavailable(knowsLeader ? leader : null));
    }

    /// <summary>What this node knows about the voters and their leader.</summary>
    public StatusAnswer Status(TimeSpan now, long id)
    {
        var voters = quorum.Members.Select(m => new VoterStatus(m, m == self ? _isAdmitted : election.Hears(now, m), null, IsMember: false))
            .ToList();
        return new StatusAnswer(id, self, election.Leader, HasLeader, voters)
        {
            LeaderlessFor = HasLeader ? null : now - _hadLeaderAt,
            Level = Membership.Level,
            HasSeats = Membership.HasSeats,
            Machines = Machines?.Describe(now) ?? [],
        };
    }
}
