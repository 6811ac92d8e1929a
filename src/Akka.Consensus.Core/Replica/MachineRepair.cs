using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Replica;

/// <summary>
/// Carries out <see cref="RepairMachine"/>: fetches the snapshot that the source took after that entry, and takes one state machine from
/// it. The learner goes on meanwhile. Not thread-safe.
/// </summary>
internal sealed class MachineRepair(NodeId self, GroupSettings settings, Learner learner, StateMachineTable table)
{
    // In election timeouts. Afterwards the digests show the difference again, and the operator can name another source.
    private const int TimeoutsToGiveUp = 30;

    private SnapshotTransfer _transfer = new();
    private (InstalledMachine Machine, NodeId Source, LogIndex Index)? _task;
    private Snapshot? _fetched;
    private TimeSpan _progressAt;

    public void Tick(TimeSpan now, Effects effects)
    {
        var machine = table.Machines.Values.FirstOrDefault(m => m.Repair is not null);
        (InstalledMachine, NodeId, LogIndex)? due = machine?.Repair is var (source, index) ? (machine, source, index) : null;
        if (due != _task)
            (_task, _transfer, _fetched, _progressAt) = (due, new SnapshotTransfer(), null, now);
        if (_task is not { } task)
            return;
        if (task.Source == self)
            (task.Machine.Repair, task.Machine.Verdict) = (null, StateMachineCondition.Running);
        else if (_fetched is not null)
            Finish(task.Machine, _fetched);
        else if (now - _progressAt >= TimeoutsToGiveUp * settings.ElectionTimeout)
            task.Machine.Repair = null;
        else if (!learner.IsFetching)
            _transfer.FetchFrom(task.Source, effects);
    }

    public void Receive(TimeSpan now, SnapshotChunk chunk, Effects effects)
    {
        if (_task is not { } task || chunk.Index < task.Index || learner.IsFetching)
            return;
        _progressAt = now;
        _fetched ??= _transfer.Take(chunk, effects);
    }

    private void Finish(InstalledMachine machine, Snapshot snapshot)
    {
        Invariant.Require(snapshot.Index >= _task?.Index, "a repair takes a snapshot from before its entry");
        if (snapshot.Index > learner.Applied)
            return;
        machine.Repair = null;
        if (machine.Lane is not { } lane || StateMachineTable.FindCopy(snapshot, machine.Name) is not { } copy)
            return;
        lane.Adopt(copy, snapshot.Index);
        (machine.Verdict, table.NeedsSnapshot) = (StateMachineCondition.Running, true);
    }
}
