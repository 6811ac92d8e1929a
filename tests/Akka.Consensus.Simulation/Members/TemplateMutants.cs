using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>A client takes the answers of any group that is not in an earlier epoch.</summary>
internal sealed class OnlyEpochsCompared : MembersCores
{
    public override KnownGroup NewKnownGroup() => new Wrong();

    private sealed class Wrong : KnownGroup
    {
        protected override Kinship Judge(Stamp own, Stamp other) => other.Epoch < own.Epoch ? Kinship.Outdated : Kinship.Own;
    }
}

/// <summary>A <see cref="Bootstrap"/> with one of its rules broken.</summary>
internal sealed class WrongBootstrap(WrongBootstrap.Flaw flaw) : MembersCores
{
    public enum Flaw
    {
        MembersIgnored,
        ListIgnored,
        EmptyListAllowsAll,
        CompleteAlone,
        VoidForAnyHigherPledge,
        NeverVoid,
    }

    public override Bootstrap NewBootstrap(NodeId self, Template template, TimeSpan timeout)
    {
        var allowsAll = flaw == Flaw.ListIgnored || (flaw == Flaw.EmptyListAllowsAll && template.BootstrapNodes.IsEmpty);
        var names = allowsAll ? Template.FirstNames(Membership.MaxMembers) : template.BootstrapNodes;
        return new Wrong(self, template.Voters, timeout, flaw) { Names = names };
    }

    private sealed class Wrong(NodeId self, int voters, TimeSpan timeout, Flaw flaw) : Bootstrap(self, voters, timeout)
    {
        protected override bool HasMetMember => flaw != Flaw.MembersIgnored && base.HasMetMember;

        protected override bool IsComplete(Membership pledge, IReadOnlyList<Greeting> heard) =>
            flaw == Flaw.CompleteAlone || base.IsComplete(pledge, heard);

        protected override bool IsVoid(Membership pledge, IReadOnlyList<Greeting> heard) => flaw switch
        {
            Flaw.NeverVoid => false,
            Flaw.VoidForAnyHigherPledge => base.IsVoid(pledge, heard) || heard.Any(g => g.Hello.Pledge?.Revision > pledge.Revision),
            _ => base.IsVoid(pledge, heard),
        };
    }
}

/// <summary>A new group's tokens do not depend on the time.</summary>
internal sealed class StoppedWallClock : MembersCores
{
    public override TimeSpan WallClock(World world) => TimeSpan.Zero;
}

/// <summary>A newcomer that was removed is not told so.</summary>
internal sealed class RemovalNotTold : MembersCores
{
    public override Acceptor NewAcceptor(NodeId self, Quorum quorum, GroupSettings settings, long incarnation) =>
        new Wrong(self, settings, new AcceptorState(self, quorum, incarnation));

    private sealed class Wrong(NodeId self, GroupSettings settings, AcceptorState state) : Acceptor(self, settings, state)
    {
        protected override void Handle(RoleAddress from, IMessage message, Effects effects) =>
            base.Handle(from, message is MembershipNotice notice ? notice with { IsRetired = false } : message, effects);
    }
}

/// <summary>Any learner takes a silent voter's place, or none does.</summary>
internal sealed class NamesIgnored(bool succeeds) : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) => new Wrong(roster, settings, succeeds);

    private sealed class Wrong(Roster roster, GroupSettings settings, bool succeeds) : Autopilot(roster, settings)
    {
        protected override bool Succeeds(NodeId learner, NodeId voter) => succeeds;
    }
}

/// <summary>Each leader makes its own number of voters come true.</summary>
internal sealed class LeadersNumberCounts : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) => new Wrong(roster, settings);

    private sealed class Wrong(Roster roster, GroupSettings settings) : Autopilot(roster, settings)
    {
        protected override bool IsAgreed(TimeSpan now, Membership present, MemberMonitor monitor) => true;
    }
}

/// <summary>An unresponsive voter is replaced after another time, or learners are ready before that.</summary>
internal sealed class WrongSwap(int? afterSeconds = null, bool isAlwaysReady = false) : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, GroupSettings settings) =>
        new Wrong(roster, settings, afterSeconds, isAlwaysReady);

    private sealed class Wrong(Roster roster, GroupSettings settings, int? afterSeconds, bool isAlwaysReady) : Autopilot(roster, settings)
    {
        protected override VoterTimes Times =>
            afterSeconds is { } seconds ? base.Times with { Swap = TimeSpan.FromSeconds(seconds) } : base.Times;

        public override bool AwaitsReplacement(NodeId node, bool isNew, Membership present, IReadOnlyList<HealthVerdict> verdicts) =>
            !isAlwaysReady && base.AwaitsReplacement(node, isNew, present, verdicts);
    }
}
