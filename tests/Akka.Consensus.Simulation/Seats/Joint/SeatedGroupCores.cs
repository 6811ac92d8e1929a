using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats.Joint;

internal enum GroupFlaw
{
    None,
    EverySeatBootstraps,
    TokensNotRaised,
    GrantsInFormat6,
    PolicyOfDisks,
    GrowsOneByOne,
    NeverGrows,
    ShrinksForACrash,
    LearnersWriteNoRows,
}

/// <summary>The cores of the nodes of a <see cref="JointRun"/>, possibly with a flaw.</summary>
internal sealed class SeatedGroupCores(GroupFlaw flaw = GroupFlaw.None) : MembersCores
{
    /// <summary>Whether the log begins in format 6, with tokens of epoch 0, as in the restored dump of an earlier release.</summary>
    public bool HasOldLog { get; init; }

    public override Bootstrap NewBootstrap(NodeId self, Template template, TimeSpan timeout) =>
        new SeatBootstrap(self, template.Voters, timeout, isFounder: template.IsFounder || flaw == GroupFlaw.EverySeatBootstraps)
        {
            Format = HasOldLog ? Versions.Sixth : Versions.Current,
        };

    /// <summary>The wall clocks differ by up to 2 s, which is less than a restore takes.</summary>
    public override Func<TimeSpan>? WallClockOf(NodeId self, Kit.World world) =>
        flaw == GroupFlaw.TokensNotRaised ? null : () => WallClock(world) + TimeSpan.FromSeconds(self.Value[^1] % 3);

    public override LeaderRole NewLeaderRole(NodeId self, Quorum quorum, GroupSettings settings, Proposer proposer,
        IReadOnlyList<ILeaderWatch> machines)
    {
        var role = base.NewLeaderRole(self, quorum, settings, proposer, machines);
        if (flaw == GroupFlaw.GrantsInFormat6)
            role.MeetOlderNode(new Effects());
        return role;
    }

    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) => flaw switch
    {
        GroupFlaw.PolicyOfDisks => new(roster, settings with { HasSeats = false }),
        GroupFlaw.None or GroupFlaw.LearnersWriteNoRows => new(roster, settings),
        _ => new(roster, settings) { Policy = new WrongPolicy(roster, flaw) },
    };

    public override AcceptorState NewAcceptorState(NodeId self, Quorum quorum, long incarnation) => flaw == GroupFlaw.LearnersWriteNoRows
        ? new LearnerWithoutRows(self, quorum, incarnation)
        : base.NewAcceptorState(self, quorum, incarnation);

    private sealed class LearnerWithoutRows(NodeId self, Quorum quorum, long incarnation) : AcceptorState(self, quorum, incarnation)
    {
        private readonly NodeId _self = self;

        public override bool StoreKept(Effects effects) => Membership.Find(_self)?.Role != MemberRole.Learner && base.StoreKept(effects);
    }

    private sealed class WrongPolicy(Roster roster, GroupFlaw flaw) : SeatVoterPolicy(roster.Self, roster.Voters, roster.Voters)
    {
        public override ImmutableArray<NodeId>? Replace(List<Candidate> voters, List<Candidate> spares) =>
            flaw == GroupFlaw.ShrinksForACrash && voters.Exists(voter => voter.Availability == Availability.Lost)
                ? [roster.Self]
                : base.Replace(voters, spares);

        protected override int StepTowards(int wanted, int voters, int spares) => flaw switch
        {
            GroupFlaw.GrowsOneByOne => voters + 1,
            GroupFlaw.NeverGrows => voters,
            _ => base.StepTowards(wanted, voters, spares),
        };
    }
}
