using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Administration;

/// <summary>
/// A <see cref="LeaderRole"/> that also serves operators: it changes members, transfers the leadership, drains its node, and
/// reports health.
/// </summary>
internal sealed class AdministeredLeader(NodeId self, GroupSettings settings, LeaderRole leader, Reconfigurer reconfigurer) : IRole
{
    // Only operators and observers ask, and an answer can be large.
    private const int MaxRequests = 256;

    private readonly ReadIndexQueue _requests = new(settings with { MaxQuestions = MaxRequests });
    private readonly HealthMonitor _health = new(self, settings, leader, reconfigurer);
    private TwinWatch? _twin;
    private Ballot _ballot = Ballot.Zero;
    private TimeSpan _drainedAt;
    private bool _mayStop;
    private bool _isShuttingDown;
    private int _forwarded;
    private StartStep _started;

    private enum StartStep
    {
        None,
        JournalRead,
        Pledged,
        Admitted,
    }

    /// <summary>The role that serves all other clients.</summary>
    public LeaderRole Leader => leader;

    /// <summary>The nodes that share this one's configuration.</summary>
    public Roster Roster { get; init; } = Roster.OfFixedIds(self, settings.ElectionTimeout);

    /// <summary>The clock of <see cref="Leader"/> and <see cref="Roster"/>. The methods of this class take the real time.</summary>
    public RunningClock Clock { get; init; } = new(settings.ElectionTimeout);

    /// <summary>Whether a node that is shutting down should still wait.</summary>
    public Advice StopAdvice { get; private set; } = Advice.Wait;

    public Pace Pace =>
        (leader.IsEstablished && reconfigurer.IsBusy) || (_isShuttingDown && StopAdvice == Advice.Wait) ? Pace.Busy : leader.Pace;

    private VoteHandOver Vote => field ??= new VoteHandOver(leader, Roster, settings.HasSeats);

    /// <summary>This node is shutting down. It should keep running while <see cref="StopAdvice"/> says so.</summary>
    public void BeginStop(TimeSpan now)
    {
        now = Clock.Read(now);
        _isShuttingDown = true;
        Vote.Begin(now);
        StopAdvice = Vote.StateAt(now);
    }

    /// <inheritdoc cref="Autopilot.Downed"/>
    public void Downed(TimeSpan now, NodeId node) => reconfigurer.Autopilot.Downed(Clock.Read(now), node);

    /// <summary>A failure detector reports a node. Just after a pause of this process, it reports healthy ones too.</summary>
    public void Suspect(TimeSpan now, NodeId node, Effects effects)
    {
        now = Clock.Read(now);
        if (now >= Clock.LastPause.End + settings.ElectionTimeout)
            leader.Suspect(now, node, effects);
    }

    public void Recover(IEvent stored) => leader.Recover(stored);

    public void Start(TimeSpan now, Effects effects)
    {
        _twin = new TwinWatch(self, settings.ElectionTimeout, startedAt: now);
        leader.Start(Clock.Read(now), effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        now = Clock.Read(now);
        if (Clock.LastPause.Length >= Roster.Times.Stopped && now < Clock.LastPause.End + settings.ElectionTimeout)
            Roster.BeginProbation(now);
        leader.Election.Health = _health.Tick(now) with { Zone = Roster.Zone };
        leader.Tick(now, effects);
        Roster.Tick(now, leader.IsServing, effects);
        Roster.ForgetStops(node => leader.Election.Hears(now, node));
        if (leader.IsServing)
            reconfigurer.Tick(now, effects);
        TickStop(now);
        AnswerConfirmed(now, effects);
    }

    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        if (message is RunsElsewhere report)
            _twin?.Receive(now, from.Node, report, leader.Membership);
        else
            Handle(Clock.Read(now), from, message, effects);

        // A founder or a sole voter on a seat waits for no other node, so each step of its start would only wait for a tick.
        if (settings.HasSeats && message is VotingStatus status && StepOf(status) > _started)
        {
            _started = StepOf(status);
            Tick(now, effects);
        }
    }

    private static StartStep StepOf(VotingStatus status) => status.IsAdmitted ? StartStep.Admitted
        : status.NewJournal?.Pledge is null ? StartStep.JournalRead
        : StartStep.Pledged;

    private void TickStop(TimeSpan now)
    {
        Vote.Tick(now);
        if (Roster.StoppingSince is null)
            return;
        if (Roster.Find(now, self) is { } own)
            Vote.Receive(self, reconfigurer.Advise(now, new Greeting(self, own)));
        StopAdvice = Vote.StateAt(now);
    }

    private void Handle(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        // Only a newcomer's greeting has a version.
        if (message is HeartbeatReply { Version: < Versions.Current } or MemberReport { Version: < Versions.Current }
            or Hello { Version: > 0 and < Versions.Current })
            leader.MeetOlderNode(effects);
        switch (message)
        {
            case MembershipApplied or MemberReport or Ready:
                reconfigurer.Receive(now, from, message);
                break;
            case VotingStatus status:
                Roster.Observe(status);
                leader.Receive(now, from, message, effects);
                break;
            case Hello hello:
                Roster.Receive(now, from.Node, hello, effects, () => reconfigurer.Advise(now, new Greeting(from.Node, hello)));
                if (hello.IsReply)
                    Vote.Receive(from.Node, hello.Advice);

                // It may never have read the entry that added it, and so does not follow the log up to its removal.
                if (leader.Membership.Retired.Contains(from.Node))
                    effects.Send(RoleAddress.Acceptor(from.Node), leader.Membership.NoticeFor(from.Node));
                break;
            case ClientMessage { IsForwarded: false } stray when Roster.IsStandingBy && Roster.Contacts(now) is [_, ..] members:
                _forwarded = (_forwarded + 1) % members.Count;
                effects.Send(RoleAddress.Proposer(members[_forwarded]), stray with { IsForwarded = true });
                break;
            case LearnerHalted:
                _health.IsHalted = true;
                break;
            case SnapshotFailed:
                _health.CannotSnapshotUntil = now + settings.ElectionTimeout;
                break;
            case LearnerStarted:
                _health.IsHalted = false;
                leader.Receive(now, from, message, effects);
                break;
            case StatusQuery { IsSound: true } query:
                effects.Send(RoleAddress.Client(query.Client), _health.Status(now, query.Id));
                break;
            case OperatorRequest request:
                OnOperatorRequest(now, request, effects);
                break;
            case ClientCommands asked when leader.Election.IsDrained && leader.HasLeft && asked.Commands.Any(c => c is OpenSession):
                // A forwarded message is not forwarded again: its client is sent to the leader.
                leader.Receive(now, from, asked with { IsForwarded = true }, effects);
                break;
            default:
                leader.Receive(now, from, message, effects);
                break;
        }

        AnswerConfirmed(now, effects);
    }

    private void OnOperatorRequest(TimeSpan now, OperatorRequest request, Effects effects)
    {
        var client = RoleAddress.Client(request.Client);
        switch (request)
        {
            case { IsSound: false }:
                break;
            case not ChangeMembers { Change.IsEmpty: true } when !request.IsPermittedBy(settings.OperatorSecret):
                effects.Send(client, new Forbidden(request.Number));
                break;
            case Drain drain when drain.Node == self:
                effects.Send(client, Drain(now, drain.Number, effects));
                break;
            case Drain { IsForwarded: false } drain when leader.Membership.Find(drain.Node) is not null:
                effects.Send(RoleAddress.Proposer(drain.Node), drain with { IsForwarded = true });
                break;
            case ChangeMembers or TransferLeadership or ManageMachine when leader.IsServing && !leader.AwaitsFormat:
                _requests.Add(request, leader.Proposer, effects);
                break;
            case ChangeMembers or TransferLeadership or ManageMachine:
                leader.ForwardOrRedirect(now, request, effects);
                break;
        }
    }

    private void AnswerConfirmed(TimeSpan now, Effects effects)
    {
        if (!leader.IsServing || _ballot != leader.Proposer.Ballot)
            _requests.Clear();
        _ballot = leader.Proposer.Ballot;
        if (_requests.Count > 0)
            AnswerWaiting(now, effects);
    }

    private void AnswerWaiting(TimeSpan now, Effects effects) =>
        _requests.AnswerConfirmed(leader.Proposer, leader.Applied, (_, asked) => Answer(now, (OperatorRequest)asked, effects), effects);

    private void Answer(TimeSpan now, OperatorRequest request, Effects effects)
    {
        // The request before this one may have ended the ballot.
        if (!leader.IsServing)
            return;
        Invariant.Require(request is ChangeMembers { Change.IsEmpty: true } || request.IsPermittedBy(settings.OperatorSecret),
            "Changing the group requires the operator secret.");
        if (request is ManageMachine manage)
        {
            if (leader.Machines?.Manage(now, manage, leader.Requests.Propose) is { } reply)
                effects.Send(RoleAddress.Client(request.Client), reply);
            leader.Proposer.Flush(effects);
            return;
        }

        var refusal = request is ChangeMembers change
            ? reconfigurer.Begin(now, change.Change, effects)
            : Transfer(now, ((TransferLeadership)request).To, effects);
        effects.Send(RoleAddress.Client(request.Client),
            refusal is null ? _health.Describe(now, request.Number) : new RequestRefused(request.Number, refusal));
    }

    private string? Transfer(TimeSpan now, NodeId to, Effects effects)
    {
        if (!leader.Membership.IsVoter(to))
            return $"{to} is not a voter. The voters are {string.Join(", ", leader.Membership.Voters)}.";
        if (leader.Machines?.FindObjection(now, to) is { } objection)
            return objection;
        if (to != self && leader.Election.Hears(now, to))
            leader.Leave(now, effects, to);
        return null;
    }

    private IReply Drain(TimeSpan now, long number, Effects effects)
    {
        var (voters, election) = (leader.Membership.Voters, leader.Election);
        var others = voters.Where(id => election.IsAliveAndUndrained(now, id) && Roster.StopOf(now, id) is null).ToList();
        if (!election.IsContent || reconfigurer.Membership.IsChanging)
            return new DrainAnswer(number, MayStop: false);
        if (!VoterPolicy.KeepsQuorum(voters.Length, others) && voters.Contains(self))
        {
            // A learner may still take this node's vote.
            Vote.Begin(now);
            if (Vote.StateAt(now) is Advice.Wait or Advice.Released)
                return new DrainAnswer(number, MayStop: false);
            election.IsDrained = _mayStop;
            if (!_mayStop && !_isShuttingDown)
                Vote.Cancel();
            return new RequestRefused(number, DrainRefusal.Of(self, voters, others));
        }

        if (!election.IsDrained)
            (election.IsDrained, _drainedAt) = (true, now);
        Vote.Begin(now);
        leader.Leave(now, effects);

        // Another node may have been drained at the same moment. Its next heartbeats tell.
        _mayStop |= leader.HasLeft && leader.Leader.Node != self && now - _drainedAt >= settings.ElectionTimeout
            && Vote.StateAt(now) != Advice.Wait;
        return new DrainAnswer(number, _mayStop);
    }
}
