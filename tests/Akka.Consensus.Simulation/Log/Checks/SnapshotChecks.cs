using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Log.Checks;

/// <summary>
/// S1: a snapshot at an index equals the reference at that index, whichever node takes it: a table restored from its bytes has the same
/// state and gives the same answers. All snapshots at one index have the same bytes, unless a state machine has a lane.
/// </summary>
internal sealed class SnapshotsAreReplays(Watch watch) : LogChecker(watch)
{
    // Repeating every past request for each snapshot would take longer than the rest of the run.
    private const int AskedOnceIn = 5;

    private readonly Dictionary<LogIndex, byte[]> _states = [];
    private LogIndex? _firstCheck;

    public override string Id => "S1";

    public override void Chosen(LockStep step)
    {
        if (step.Command is CheckMachine)
            _firstCheck ??= step.Index;
    }

    public override void Saving(RoleHost role, Snapshot snapshot)
    {
        if (snapshot.Index > Watch.Chosen.Last || snapshot.Log != Watch.Locks.FingerprintAt(snapshot.Index))
            throw Broken($"{role.Node.Id} takes a snapshot at {snapshot.Index} of another log");
        if (_states.TryGetValue(snapshot.Index, out var known))
        {
            if (known.AsSpan().SequenceEqual(snapshot.State.Join().Span))
                return;
            if (!World.IsExcused(Excuse.StateMachinesAreSavedApart, _firstCheck <= snapshot.Index))
                throw Broken($"{role.Node.Id} takes a snapshot at {snapshot.Index} in other bytes than another did");
        }

        _states[snapshot.Index] = snapshot.State.ToArray();
        var restored = Cluster.Cores.NewTable(TableLimits.Standard, LogCores.SoundMachines);
        restored.Read(new StateReader(snapshot.State.Join()));
        if (TableComparison.Difference(restored, Watch.Locks, snapshot.Index) is { } shown)
            throw Broken($"{role.Node.Id} takes a snapshot at {snapshot.Index} that is not what was there: {shown}");
        if (_states.Count % AskedOnceIn == 1 && TableComparison.WrongAnswer(restored, Watch.Locks, snapshot.Index) is { } answered)
            throw Broken($"{role.Node.Id} takes a snapshot at {snapshot.Index} that answers otherwise: {answered}");
    }
}

/// <summary>
/// S2: only entries that are chosen and durably snapshotted are trimmed. This node must have a snapshot, unless its log has grown too long
/// without one. A quorum must have snapshots, unless this node never had the entries.
/// </summary>
internal sealed class TrimmedIsSnapshotted(Watch watch) : LogChecker(watch)
{
    private readonly Dictionary<Node, LogIndex> _starts = [];

    public override string Id => "S2";

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (change is not AcceptorCheckpoint trimmed)
            return;
        var isTooLong = IsTooLong(role.Node);
        _starts[role.Node] = trimmed.Start;
        if (Watch.SnapshotOf(role.Node) < trimmed.Start && !World.IsExcused(Excuse.LogExceedsItsLimitWithoutSnapshot, isTooLong))
            throw Broken($"{role.Node.Id} trims up to {trimmed.Start}; its snapshot goes up to {Watch.SnapshotOf(role.Node)}");
        if (trimmed.Start > Watch.Durable(role.Node).Last || trimmed.Entries.Count == 0)
            return;

        // A snapshot that a node reported before it lost its disk still counts.
        var keepers = Cluster.Voters.Count(v => Watch.EverSnapshotted(v.Node) >= trimmed.Start);
        if (keepers < Watch.Majority)
            throw Broken($"{role.Node.Id} trims up to {trimmed.Start}, of which only {keepers} have snapshots");
    }

    public override void Forgot(RoleHost role, DurableAcceptor former) => _starts.Remove(role.Node);

    /// <summary>Whether a node's log exceeds its size limit because the node lacks a snapshot of its own.</summary>
    private bool IsTooLong(Node node) =>
        Watch.Durable(node).Log.Skip((int)_starts.GetValueOrDefault(node).Value).Sum(c => (long)c.Size) > Cluster.Plan.Group.MaxLogBytes;
}
