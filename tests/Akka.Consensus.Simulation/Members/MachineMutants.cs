using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The learner goes on calling the state machines itself, as in format 2.</summary>
internal sealed class MachinesInTheLearner : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        new Format2Supervisor(self, settings, isOver: () => false);
}

/// <summary>A leader admits commands however far behind their state machine is.</summary>
internal sealed class LagIgnored : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        new(self, settings, "") { Admission = new Wrong(settings) };

    private sealed class Wrong(GroupSettings settings) : CommandAdmission(settings)
    {
        protected override bool IsTooLate(TimeSpan lag) => false;
    }
}

/// <summary>A leader limits neither a state nor the commands that the voters keep.</summary>
internal sealed class MachineBytesIgnored : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        base.NewSupervisor(self, settings with { MachineBytes = int.MaxValue });
}

/// <summary>The digests are judged by another rule.</summary>
internal sealed class DigestsMisjudged(Func<VoterReports, StateMachineCondition?> judge) : MembersCores
{
    /// <summary>They are never compared.</summary>
    public static DigestsMisjudged Never { get; } = new(_ => null);

    /// <summary>Those of different checks are compared.</summary>
    public static DigestsMisjudged AcrossChecks { get; } =
        new(all => (all with { OfVoters = [.. all.OfVoters.Select(r => r with { Checked = all.Own.Checked })] }).Judge());

    /// <summary>Those of voters that lack the locale count like any other.</summary>
    public static DigestsMisjudged WithoutLocales { get; } = new(all => (all with
    {
        Own = all.Own with { LacksLocale = false },
        OfVoters = [.. all.OfVoters.Select(r => r with { LacksLocale = false })],
    }).Judge());

    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) => new Wrong(self, settings, judge);

    private sealed class Wrong(NodeId self, GroupSettings settings, Func<VoterReports, StateMachineCondition?> judge)
        : MachineSupervisor(self, settings, "")
    {
        protected override StateMachineCondition? Judge(VoterReports reports) => judge(reports);
    }
}

/// <summary>A node that lacks the locale saves its state as any other does.</summary>
internal sealed class LocaleIgnored : MembersCores
{
    public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        base.NewMachines(locks, machines with { Registered = [.. machines.Registered.Select(Unaware)] });

    private static RegisteredStateMachine Unaware(RegisteredStateMachine machine) => machine with { FindLocaleProblem = _ => null };
}

/// <summary>A copy that is known to differ goes on answering.</summary>
internal sealed class DifferingCopyAnswers : MembersCores
{
    public override MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new Wrong(self, settings, learner, table);

    private sealed class Wrong(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table)
        : MachineKeeper(self, settings, learner, table)
    {
        protected override bool MayAnswer(InstalledMachine machine) => true;
    }
}

/// <summary>Only the voters get reports, so a learner has nothing to compare its digests with.</summary>
internal sealed class LearnersNotCompared : MembersCores
{
    public override MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new Wrong(self, settings, learner, table);

    private sealed class Wrong(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table)
        : MachineKeeper(self, settings, learner, table)
    {
        private readonly Learner _learner = learner;

        protected override IEnumerable<NodeId> FindRecipients() => base.FindRecipients().Where(_learner.Voters.Contains);
    }
}

/// <summary>A node is ready while its state machines replay their commands.</summary>
internal sealed class ReadyWhileReplaying : MembersCores
{
    public override MachineKeeper NewKeeper(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table) =>
        new Wrong(self, settings, learner, table);

    private sealed class Wrong(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table)
        : MachineKeeper(self, settings, learner, table)
    {
        protected override bool HasCaughtUp(MachineLane lane) => true;
    }
}

/// <summary>A version takes effect when one voter has it.</summary>
internal sealed class VersionOfOneVoter : MembersCores
{
    public override MachineSupervisor NewSupervisor(NodeId self, GroupSettings settings) =>
        new(self, settings, "") { Checks = new Wrong(settings) };

    private sealed class Wrong(GroupSettings settings) : CheckPlanner(settings, "")
    {
        protected override int VersionOf(VoterReports reports) => reports.OfVoters.Append(reports.Own).Max(r => r.Version);
    }
}

/// <summary>A command is applied before the version that it needs is in effect.</summary>
internal sealed class VersionNotAwaited : MembersCores
{
    public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        new Wrong(locks, machines) { Settings = machines.Settings };

    private sealed class Wrong(IRequestStateMachine locks, NodeMachines machines)
        : StateMachineTable(locks, machines.Registered, (_, _) => { })
    {
        protected override bool IsInEffect(int version, MachineTerms terms) => true;
    }
}

/// <summary>A state machine does not hear that a session has ended, so its keys stay.</summary>
internal sealed class KeysOutliveTheirSession : MembersCores
{
    public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        new Wrong(locks, machines) { Settings = machines.Settings };

    private sealed class Wrong(IRequestStateMachine locks, NodeMachines machines)
        : StateMachineTable(locks, machines.Registered, (_, _) => { }), IRequestStateMachine
    {
        void IRequestStateMachine.Ended(LogIndex index, SessionView session, SessionEnd how, string? by) =>
            Inner.Ended(index, session, how, by);
    }
}

/// <summary>A replica ignores the entries that skip a command, repair a state machine or retire it.</summary>
internal sealed class OperatorIgnored : MembersCores
{
    public override StateMachineTable NewMachines(IRequestStateMachine locks, NodeMachines machines) =>
        new Wrong(locks, machines) { Settings = machines.Settings };

    private sealed class Wrong(IRequestStateMachine locks, NodeMachines machines)
        : StateMachineTable(locks, machines.Registered, (_, _) => { }), IRequestStateMachine
    {
        void IRequestStateMachine.Apply(LogIndex index, Command command)
        {
            if (command is not (SkipCommand or RepairMachine or RetireMachine))
                Apply(index, command);
        }
    }
}
