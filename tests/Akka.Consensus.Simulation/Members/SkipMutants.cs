using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Proposes a hold for every request. That is safe, and leaves the decision to the confirmations alone.</summary>
internal class EagerSkips(GroupSettings settings) : SkipCoordinator(settings)
{
    protected override string? FindObjection(LogIndex command, VoterReports reports, Membership membership) => null;
}

/// <summary>A leader skips a command without waiting for the members' confirmations.</summary>
internal sealed class SkipsWithoutConfirmations : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        new(self, settings, "") { Skips = new Wrong(settings) };

    private sealed class Wrong(GroupSettings settings) : EagerSkips(settings)
    {
        protected override bool Confirms(MachineReport report, HoldCommand hold) => true;
    }
}

/// <summary>A leader asks only the voters before a skip.</summary>
internal sealed class SkipsWithoutLearners : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        new(self, settings, "") { Skips = new Wrong(settings) };

    private sealed class Wrong(GroupSettings settings) : SkipCoordinator(settings)
    {
        protected override IEnumerable<NodeId> WitnessesOf(Membership membership) => membership.Voters;
    }
}

/// <summary>A process confirms a hold although an earlier process of its node may have completed the command.</summary>
internal sealed class EarlierProcessesForgotten : MembersCores
{
    public override MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new(self, settings, learner, table) { Witness = new Wrong(self, learner, table) };

    private sealed class Wrong(NodeId self, Learner learner, StateMachineTable table) : MachineWitness(self, learner, table)
    {
        protected override LogIndex FindUnknownUpTo(InstalledMachine machine) => LogIndex.Zero;
    }
}
