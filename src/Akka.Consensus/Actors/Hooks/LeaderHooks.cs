using Akka.Actor;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Actors.Hooks;

/// <summary>
/// The hooks of a proposer: passes on the suspicions of the cluster's failure detector, hands over leadership before the node stops, and
/// logs changes of the leader and the quorum.
/// </summary>
internal sealed class LeaderHooks(LeaderRole proposer, Roster roster, Consensus consensus, Router router, ILoggingAdapter log,
    QuorumLog quorum) : RoleHooks
{
    private readonly RoleMeter _meter = new(consensus.Settings, RolePaths.NameOf(Role.Proposer));
    private readonly WaitLog _wait = new(log);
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
                proposer.Suspect(now, suspected.Node, effects);
                return true;
            case HandOverLeadership:
                if (proposer.IsEstablished)
                    log.Info("This node is shutting down and is transferring its leadership.");
                (_leaving, _isShuttingDown) = (sender, true);

                // The other voters must not count on this one when they are drained or stopped.
                proposer.Election.IsDrained = true;
                WatchQuorum(now);
                proposer.Leave(now, effects);
                return true;
            default:
                return false;
        }
    }

    public override void Refused(Packet packet, IActorRef sender) => _otherGroups.Refused(packet, sender);

    public override void AfterStep()
    {
        if (_reported != (proposer.Leader, proposer.IsServing))
        {
            _reported = (proposer.Leader, proposer.IsServing);
            router.ReportLeaderChange(leads: proposer.IsServing);
        }

        consensus.View.Leads = proposer.IsServing;
        consensus.View.Latency.Observe(Clock.Now, proposer is { IsServing: true, Proposer: var own }
            ? new LeaderProgress(own.Last + own.Pending.Count, own.Last, own.Written, own.Committed, proposer.Applied)
            : null);

        // The shutdown waits until another node leads, or none is able to.
        if (_leaving is null || !proposer.HasLeft)
            return;
        _leaving.Tell(LeadershipHandedOver.Instance);
        _leaving = null;
    }

    public override void Ticked(TimeSpan now)
    {
        router.ForgetSilentClients();
        WatchQuorum(now);
        if (proposer.Election.Health is { Verdicts: [_, ..] verdicts })
        {
            consensus.View.ToleratedFailures =
                HealthMonitor.ToleratedFailures([.. verdicts.Where(v => proposer.Membership.IsVoter(v.Member)).Select(v => v.Health)]);
        }

        if (roster.Voters > 0 && !proposer.Membership.IsKnown)
        {
            roster.Bootstrap.Search = consensus.Peers.Discovery.Search;
            _wait.Watch(now, consensus.View.Waits = roster.DescribeWait(now));
        }

        if (proposer.Leader == _leader || proposer.Leader == Ballot.Zero)
            return;
        _leader = proposer.Leader;
        _meter.LeaderChanged();
        if (_leader == proposer.Proposer.Ballot && proposer.HandedOverBy is { } from)
            log.Info("{0} is the leader with ballot {1}, after a transfer from {2}.", _leader.Node, _leader, from.Node);
        else
            log.Info("{0} is the leader with ballot {1}.", _leader.Node, _leader);
    }

    public override void Stopped() => consensus.View.Leads = false;

    private void WatchQuorum(TimeSpan now)
    {
        // A node that is not admitted logs what it waits for instead.
        if (!proposer.IsAdmitted || proposer.Membership.Find(consensus.Settings.NodeId) is null || consensus.Peers.Routes.IsSilent)
            return;
        var (voters, election) = (proposer.Membership.Voters, proposer.Election);
        var view =
            new QuorumView(voters, voters.RemoveAll(id => election.Hears(now, id)), proposer.HasLeader ? election.Leader.Node : null)
            {
                Stopped = voters.RemoveAll(id => !election.WasDrained(id)),
                Former = proposer.Membership.Former,
                HasLearners = proposer.Membership.Members.Length > voters.Length,
            };
        if (_isShuttingDown)
            quorum.WatchShutdown(view, staying: voters.Count(id => election.IsAliveAndUndrained(now, id)));
        else
            quorum.Watch(now, view);
    }
}
