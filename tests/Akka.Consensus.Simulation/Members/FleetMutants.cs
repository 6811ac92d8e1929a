using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Members;

internal enum FleetFlaw
{
    StopDoesNotWait,
    StoppingLearnerPromoted,
    NeverShrinks,
    NeverGrows,
    NoProbation,
    ZonesIgnored,
    DowningIgnored,
    EveryNodeLearns,
    DrillAdopts,
    KeepAlivesWaitForTheDisk,
    KeepAlivesNeedNoQuorum,
    OwnPausesCount,
    RoundsStartAgain,
    SlowLeaderAlwaysGivesWay,
    FixedPatience,
    ShrinksForARestart,
    KeepAlivesWaitBehindAStopSign,
    NextVotersNotAsked,
}

/// <summary>Cores that lack one of the rules that a <see cref="FleetRun"/> checks.</summary>
internal sealed class WrongFleet(FleetFlaw flaw) : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) =>
        new WrongAutopilot(roster, settings, flaw) { Policy = new WrongPolicy(roster.Voters, roster.Voters + roster.ExtraVoters, flaw) };

    public override SessionFallback NewFallback(GroupSettings settings) => new WrongFallback(settings, flaw);

    public override RunningClock NewClock(GroupSettings settings) =>
        flaw == FleetFlaw.OwnPausesCount ? new RunningClock(TimeSpan.MaxValue) : base.NewClock(settings);

    public override Proposer NewProposer(NodeId self, Quorum quorum, GroupSettings settings) => new(self, quorum, settings)
    {
        Disks = new WrongDisks(self, settings.ElectionTimeout, flaw),
        Patience = new WrongPatience(settings, flaw),
    };

    private sealed class WrongDisks(NodeId self, TimeSpan timeout, FleetFlaw flaw) : DiskMonitor(self, timeout)
    {
        protected override bool MayOthersBeFast(TimeSpan now, int quorum, Func<NodeId, bool> isReachable) =>
            flaw == FleetFlaw.SlowLeaderAlwaysGivesWay || base.MayOthersBeFast(now, quorum, isReachable);
    }

    private sealed class WrongPatience(GroupSettings settings, FleetFlaw flaw) : BallotPatience(settings.ElectionTimeout)
    {
        protected override TimeSpan Limit => flaw == FleetFlaw.FixedPatience ? settings.ElectionTimeout : base.Limit;
    }

    private sealed class WrongFallback(GroupSettings settings, FleetFlaw flaw) : SessionFallback(settings)
    {
        private bool _isOff = flaw == FleetFlaw.KeepAlivesWaitForTheDisk;

        public override bool TryAdd(TimeSpan now, KeepAlive message) => !_isOff && base.TryAdd(now, message);

        protected override Quorum? NextVoters(Ballot ballot, Proposer proposer)
        {
            var next = base.NextVoters(ballot, proposer);
            _isOff |= flaw == FleetFlaw.KeepAlivesWaitBehindAStopSign && next is not null;
            return flaw == FleetFlaw.NextVotersNotAsked ? null : next;
        }

        protected override bool MayBeginTerm(Ballot ballot) => flaw == FleetFlaw.RoundsStartAgain || base.MayBeginTerm(ballot);

        protected override bool IsConfirmed(QuorumRounds rounds, long round) =>
            flaw == FleetFlaw.KeepAlivesNeedNoQuorum || base.IsConfirmed(rounds, round);
    }

    private sealed class WrongPolicy(int fewest, int most, FleetFlaw flaw) : VoterPolicy(fewest, most)
    {
        protected override bool KeepsAPlace(List<Candidate> voters) => flaw != FleetFlaw.ShrinksForARestart && base.KeepsAPlace(voters);

        protected override bool IsProven(Candidate spare) => flaw == FleetFlaw.NoProbation || base.IsProven(spare);

        protected override int SizeFor(int nodes) => base.SizeFor(flaw == FleetFlaw.NeverGrows ? 0 : nodes);

        protected override IEnumerable<int> SizesFrom(int usual) => flaw == FleetFlaw.NeverShrinks ? [usual] : base.SizesFrom(usual);

        protected override int InZoneOf(Candidate node, IEnumerable<Candidate> voters) =>
            flaw == FleetFlaw.ZonesIgnored ? 0 : base.InZoneOf(node, voters);
    }

    private sealed class WrongAutopilot(Roster roster, GroupSettings settings, FleetFlaw flaw) : Autopilot(roster, settings)
    {
        public override void Downed(TimeSpan now, NodeId node)
        {
            if (flaw != FleetFlaw.DowningIgnored)
                base.Downed(now, node);
        }

        public override Advice AdviseStop(TimeSpan now, NodeId node, Membership present, MemberMonitor monitor) =>
            flaw == FleetFlaw.StopDoesNotWait ? Advice.Released : base.AdviseStop(now, node, present, monitor);

        protected override bool MayPromote(TimeSpan now, NodeId learner) =>
            flaw == FleetFlaw.StoppingLearnerPromoted || base.MayPromote(now, learner);

        protected override bool MayAdopt(Hello newcomer, Membership present) =>
            flaw == FleetFlaw.DrillAdopts || base.MayAdopt(newcomer, present);

        protected override bool IsNeeded(TimeSpan now, NodeId node, List<NodeId> added, Membership present, MemberMonitor monitor) =>
            flaw == FleetFlaw.EveryNodeLearns || base.IsNeeded(now, node, added, present, monitor);
    }
}
