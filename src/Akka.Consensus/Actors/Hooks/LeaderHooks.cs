using Akka.Actor;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>
/// The hooks of a proposer: passes on the suspicions of the cluster's failure detector, hands over leadership before the node stops, and
/// logs changes of the leader and the quorum.
/// </summary>
internal sealed class LeaderHooks(AdministeredLeader role, Consensus consensus, Router router, ILoggingAdapter log,
    QuorumLog quorum) : RoleHooks
{
    private readonly LeaderRole _proposer = role.Leader;
    private readonly RoleMeter _meter = new(consensus.Settings, RolePaths.NameOf(Role.Proposer));
    private readonly OtherGroupWatch _otherGroups = new(consensus, router, log);
    private Ballot _leader = Ballot.Zero;
    private (Ballot Leader, bool IsServing) _reported;
    private IActorRef? _leaving;
    private bool _isShuttingDown;

    public override bool Receive(TimeSpan now, object message, IActorRef sender, Effects effects)
    {
        switch (message)
        {
            case Suspected suspected:
                role.Suspect(now, suspected.Node, effects);
                return true;
            case Downed downed:
                role.Downed(now, downed.Node);
                return true;
            case HandOverLeadership when consensus.Setup.KeepsLeadership(_proposer.Membership):
                _isShuttingDown = true;
                sender.Tell(LeadershipHandedOver.Instance);
                return true;
            case HandOverLeadership:
                if (_proposer.IsEstablished)
                    log.Info("This node is shutting down and is transferring its leadership.");
                (_leaving, _isShuttingDown) = (sender, true);

                // The other voters must not count on this one when they are drained or stopped.
                _proposer.Election.IsDrained = true;
                WatchQuorum(role.Clock.Read(now));
                _proposer.Leave(role.Clock.Read(now), effects);
                return true;
            default:
                return false;
        }
    }

    public override void Refused(Packet packet, IActorRef sender) => _otherGroups.Refused(packet, sender);

    public override void AfterStep()
    {
        if (_reported != (_proposer.Leader, _proposer.IsServing))
        {
            _reported = (_proposer.Leader, _proposer.IsServing);
            router.ReportLeaderChange(leads: _proposer.IsServing);
        }

        consensus.View.Leads = _proposer.IsServing;
        consensus.View.Latency.Observe(Clock.Now, _proposer is { IsServing: true, Proposer: var own }
            ? new LeaderProgress(own.Last + own.Pending.Count, own.Last, own.Written, own.Committed, _proposer.Applied)
            : null);

        // The shutdown waits until another node leads, or none is able to.
        if (_leaving is null || !_proposer.HasLeft)
            return;
        _leaving.Tell(LeadershipHandedOver.Instance);
        _leaving = null;
    }

    public override void Ticked(TimeSpan now)
    {
        if (consensus.View.IsStopping)
            role.BeginStop(now);
        consensus.View.StopAdvice = role.StopAdvice;
        consensus.View.LongestSession = _proposer.LongestSession;
        now = role.Clock.Read(now);
        if (role.Roster.IsStandingBy && consensus.Peers.StandByFor is null)
            consensus.Setup.MarkStandBy();
        consensus.Peers.StandByFor = role.Roster.IsStandingBy ? role.Roster.Contacts(now) : null;
        router.ForgetSilentClients();
        WatchQuorum(now);
        if (_proposer.Election.Health is { Verdicts: [_, ..] verdicts })
        {
            consensus.View.ToleratedFailures =
                HealthMonitor.ToleratedFailures([.. verdicts.Where(v => _proposer.Membership.IsVoter(v.Member)).Select(v => v.Health)]);
        }

        if (role.Roster.Voters > 0 && !_proposer.Membership.IsKnown)
        {
            role.Roster.Bootstrap.Search = consensus.Peers.Discovery.Search;
            quorum.WatchWait(now, consensus.View.Waits = role.Roster.DescribeWait(now));
        }

        if (_proposer.Leader == _leader || _proposer.Leader == Ballot.Zero)
            return;
        _leader = _proposer.Leader;
        _meter.LeaderChanged();
        if (_leader == _proposer.Proposer.Ballot && _proposer.HandedOverBy is { } from)
            log.Info("{0} is the leader with ballot {1}, after a transfer from {2}.", _leader.Node, _leader, from.Node);
        else
            log.Info("{0} is the leader with ballot {1}.", _leader.Node, _leader);
    }

    public override void Stopped() => consensus.View.Leads = false;

    private void WatchQuorum(TimeSpan now)
    {
        // A node that is not admitted logs what it waits for instead.
        if (!_proposer.IsAdmitted || _proposer.Membership.Find(consensus.Settings.NodeId) is null || consensus.Peers.Routes.IsSilent)
            return;
        var (voters, election) = (_proposer.Membership.Voters, _proposer.Election);
        var view =
            new QuorumView(voters, voters.RemoveAll(id => election.Hears(now, id)), _proposer.HasLeader ? election.Leader.Node : null)
            {
                // A shutdown can be over before the next heartbeat, but no member leaves the cluster before the others have seen that.
                Stopped = voters.RemoveAll(id => !election.WasDrained(id) && !consensus.Peers.Departures.ContainsKey(id)),
                HasExited = consensus.Peers.HasExited,
                Former = _proposer.Membership.Former,
                HasLearners = _proposer.Membership.Members.Length > voters.Length,
            };
        consensus.View.LacksQuorum = view.Leader is null && view.Reachable < view.Majority;
        _otherGroups.Observe(now, hasQuorum: !consensus.View.LacksQuorum);
        if (_isShuttingDown)
            quorum.WatchShutdown(now, view, staying: voters.Count(id => election.IsAliveAndUndrained(now, id)));
        else if (!consensus.Setup.ExpectsMissingQuorum(consensus.View))
            quorum.Watch(now, view);
    }
}
