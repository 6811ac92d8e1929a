using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;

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

/// <summary>Empty nodes take no notice of a member's answer.</summary>
internal sealed class FoundsBesideAMember : MembersCores
{
    public override Roster NewRoster(NodeId self, int voters, TimeSpan timeout) => new Wrong(self, voters, timeout);

    private sealed class Wrong(NodeId self, int voters, TimeSpan timeout) : Roster(self, voters, timeout)
    {
        protected override bool HasMetMember => false;
    }
}

/// <summary>A node founds a group without waiting for the others.</summary>
internal sealed class FoundsAlone : MembersCores
{
    public override Roster NewRoster(NodeId self, int voters, TimeSpan timeout) => new Wrong(self, voters, timeout);

    private sealed class Wrong(NodeId self, int voters, TimeSpan timeout) : Roster(self, voters, timeout)
    {
        protected override int Needed => 1;
    }
}

/// <summary>Any learner takes a silent voter's place, or none does.</summary>
internal sealed class NamesIgnored(bool succeeds) : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, TimeSpan timeout) => new Wrong(roster, timeout, succeeds);

    private sealed class Wrong(Roster roster, TimeSpan timeout, bool succeeds) : Autopilot(roster, timeout)
    {
        protected override bool Succeeds(NodeId learner, NodeId voter) => succeeds;
    }
}

/// <summary>Each leader makes its own number of voters come true.</summary>
internal sealed class LeadersNumberCounts : MembersCores
{
    public override Autopilot NewAutopilot(Roster roster, TimeSpan timeout) => new Wrong(roster, timeout);

    private sealed class Wrong(Roster roster, TimeSpan timeout) : Autopilot(roster, timeout)
    {
        protected override bool IsAgreed(TimeSpan now, Membership present, MemberMonitor monitor) => true;
    }
}
