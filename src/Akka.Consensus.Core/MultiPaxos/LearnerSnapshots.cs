using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// A learner's snapshots on their way to the disk: captured, assembled in a job if large, and stored. Not thread-safe.
/// </summary>
/// <remarks>
/// More frequent snapshots do not speed up a restart with a million locks, and neither does delaying the election while the snapshot loads.
/// </remarks>
internal sealed class LearnerSnapshots(NodeId self, GroupSettings settings)
{
    private const int LongLogBytes = 48 * 1024 * 1024;

    private readonly Turn _turn = new(settings);

    // A large snapshot that is captured, and waits for this node's turn.
    private (LogIndex Index, Fingerprint Log, StateWriter State)? _captured;

    // True from the capture of a large snapshot until its job ends.
    private bool _isAssembling;
    private Snapshot? _saving;
    private Snapshotted? _stored;
    private long _bytesSince;

    /// <summary>
    /// The newest snapshot; null before the first. If this node's disk could not store it, it is not durable, but other nodes can still use
    /// it.
    /// </summary>
    public Snapshot? Newest { get; private set; }

    /// <summary>The index of the snapshot on this node's disk; zero if there is none.</summary>
    public LogIndex DurableUpTo => _stored?.Index ?? LogIndex.Zero;

    /// <summary>Whether the last attempt to take or store a snapshot has failed.</summary>
    public bool HasFailed { get; set; }

    /// <summary>Whether a snapshot is on its way. No other may be taken meanwhile.</summary>
    public bool IsBusy => _saving is not null || _isAssembling;

    /// <summary>Takes the snapshot that the disk had at the start.</summary>
    public void Recover(Snapshot snapshot) => (Newest, _stored) = (snapshot, Describe(snapshot));

    /// <summary>Counts an applied entry towards the next snapshot.</summary>
    public void Count(Command entry) => _bytesSince += entry.Size;

    /// <summary>The entries so far no longer count towards the next snapshot.</summary>
    public void ResetCount() => _bytesSince = 0;

    /// <summary>
    /// Whether a snapshot is due after the entries between two indexes. All replicas take one at about the same indexes, so that a transfer
    /// can continue from another node. A large state is written less often, so that snapshots do not write more than the log does.
    /// They may write twice as much to cut a long log, which takes memory and makes a restart slow.
    /// </summary>
    public bool IsDue(LogIndex before, LogIndex applied)
    {
        var hasPassedInterval = before.Value / settings.SnapshotInterval < applied.Value / settings.SnapshotInterval;
        var size = Newest?.State.Length ?? 0;
        return (hasPassedInterval || _bytesSince >= settings.SnapshotBytes) && _bytesSince >= Math.Clamp(LongLogBytes, size / 2, size);
    }

    /// <summary>Stores a small snapshot. A large one is only captured.</summary>
    public void Take(LogIndex index, Fingerprint log, StateWriter state, Effects effects)
    {
        Invariant.Require(!IsBusy, "a snapshot is taken while another is on its way");
        if (state.Length > settings.InlineSnapshotBytes)
            (_captured, _isAssembling) = ((index, log, state), true);
        else
            Store(Snapshot.Of(index, log, state.ToArray()), effects);
    }

    /// <summary>Assembles the captured snapshot when it is the turn of this node, which has a place among the voters.</summary>
    public void AssembleInTurn(TimeSpan now, Quorum voters, Effects effects)
    {
        if (_captured is { State.Length: var bytes } && _turn.HasCome(now, voters.Members.IndexOf(self), bytes))
            Assemble(effects);
    }

    /// <summary>Assembles the captured snapshot, if there is one.</summary>
    public void Assemble(Effects effects)
    {
        if (_captured is not var (index, log, writer))
            return;
        _captured = null;
        _turn.Reset();
        effects.Offload(() => new SnapshotAssembled(Snapshot.Of(index, log, writer.ToRope())));
    }

    /// <summary>Gives a snapshot to the disk.</summary>
    public void Store(Snapshot snapshot, Effects effects)
    {
        _saving = snapshot;
        effects.Save(snapshot);
    }

    /// <summary>A job has completed a snapshot. One from another node may have overtaken it.</summary>
    public void Receive(SnapshotAssembled assembled, Effects effects)
    {
        _isAssembling = false;
        if (_saving is null && assembled.Snapshot.Index >= (Newest?.Index ?? LogIndex.Zero))
            Store(assembled.Snapshot, effects);
    }

    /// <summary>The disk has stored the snapshot, or has failed to.</summary>
    public void Receive(SnapshotSaved saved, Effects effects)
    {
        if (_saving is not { } saving || saving.Index != saved.Index)
            return;
        (_saving, Newest, HasFailed) = (null, saving, !saved.IsDurable);
        if (!saved.IsDurable)
            return;
        _stored = Describe(saving);
        Report(effects);
    }

    /// <summary>Sends a piece of the newest snapshot.</summary>
    public void Receive(RoleAddress from, FetchSnapshot fetch, Effects effects)
    {
        if (Newest is { } snapshot)
            effects.Send(from, SnapshotTransfer.ChunkOf(snapshot, fetch, settings.MaxBatchBytes));
    }

    /// <summary>Notifies the acceptor of the stored snapshot, so that it can drop entries.</summary>
    public void Report(Effects effects)
    {
        if (_stored is { } stored)
            effects.Send(RoleAddress.Acceptor(self), stored);
    }

    private static Snapshotted Describe(Snapshot snapshot) =>
        new(snapshot.Index, snapshot.Log) { Membership = MembershipCodec.Read(new StateReader(snapshot.State.Head)) };
}
