using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Maps;
using Akka.Consensus.Simulation.Kit;
using Refusal = Akka.Consensus.Core.StateMachines.Refusal;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>Counts the situations of <see cref="MachineProbe"/> and <see cref="OperatedMachineProbe"/>.</summary>
internal sealed class MachineProbes(World world) : Observer
{
    /// <summary>A command for the map was answered.</summary>
    public void Note(MapResult result)
    {
        Hit(OperatedMachineProbe.MapWasFull, result.Failure == MapResult.Types.Failure.Full);
        Hit(MachineProbe.KeyWasRemoved, result.Removed > 0);
        Hit(MachineProbe.NumberWasIncremented, result.Number != 0);
    }

    /// <summary>A query of the map was answered.</summary>
    public void Note(MapQuery query, MapAnswer answer)
    {
        var isWatch = query.Kind > MapQuery.Types.Kind.List;
        Hit(MachineProbe.ListHadAnotherPage, !isWatch && answer.Page is { IsLast: false });
        Hit(MachineProbe.WatchGotChanges, isWatch && answer.Page is { Entries.Count: > 0 });
        Hit(MachineProbe.WatchCameTooLate, isWatch && answer.Page is null);
    }

    public override void Delivered(RoleHost role, LogIndex index, Command command)
    {
        Hit(MachineProbe.LaneTookOverFromTheLearner,
            command is CheckMachine check && TableOf(role).Machines.GetValueOrDefault(check.Name)?.Inline is not null);
        Hit(OperatedMachineProbe.CopyWasRepaired, command is RepairMachine);
        Hit(OperatedMachineProbe.HoldEndedWithoutASkip, command is ResumeMachine);
        Hit(OperatedMachineProbe.OperatorSkippedACommand, command is SkipCommand);
        Hit(OperatedMachineProbe.StateMachineWasRetired, command is RetireMachine);
        Hit(OperatedMachineProbe.NameWasFreed, command is ForgetMachine);
    }

    public override void Received(RoleHost to, RoleAddress from, IMessage message) =>
        Hit(MachineProbe.SnapshotWasAssembledInAJob, message is SnapshotAssembled);

    public override void Saving(RoleHost role, Snapshot snapshot) =>
        Hit(MachineProbe.SnapshotHadStepsToDo, TableOf(role).Machines.Values.Any(m => m.Lane?.Copy.Steps.Count > 0));

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        foreach (var refused in (message as SessionAnswers)?.Items.Select(a => a.Answer).OfType<NoSuchStateMachine>() ?? [])
        {
            Hit(MachineProbe.CommandWasRefusedAsBusy, refused.Reason == Refusal.Busy);
            Hit(OperatedMachineProbe.CommandWasRefusedAsStopped, refused.Reason == Refusal.Stopped);
            Hit(MachineProbe.CommandWasRefusedForItsVersion, refused.Reason == Refusal.Version);
            Hit(OperatedMachineProbe.CommandWasRefusedAsFull, refused.Reason == Refusal.Full);
        }

        foreach (var report in (message as MachineReports)?.Reports ?? [])
        {
            var condition = report.Condition;
            Hit(OperatedMachineProbe.StateMachineWasCatchingUp, report.IsCatchingUp);
            Hit(MachineProbe.StateCouldNotBeSaved, condition == StateMachineCondition.NotSaved);
            Hit(MachineProbe.CommandFailedInAProcess, condition == StateMachineCondition.Failed);
            Hit(OperatedMachineProbe.CallStalled, condition == StateMachineCondition.Stalled);
            Hit(OperatedMachineProbe.StateMachineWasMissing, condition == StateMachineCondition.Missing);
            Hit(OperatedMachineProbe.CodeWasOutdated, condition == StateMachineCondition.Outdated);
            Hit(OperatedMachineProbe.CopyWasFoundToDiffer, condition == StateMachineCondition.Differs);
        }
    }

    private static StateMachineTable TableOf(RoleHost role) => ((ReplicaRole)role.Core!).Table.Machines;

    private void Hit(Enum probe, bool isHit)
    {
        if (isHit)
            world.Probes.Hit(probe);
    }
}
