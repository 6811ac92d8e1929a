using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Core.Replica;

/// <summary>Asks the learner of a node for a piece of a snapshot that includes an index.</summary>
internal sealed record FetchBackup(ClientId Client, long Number, NodeId Node, LogIndex AtLeast, FetchSnapshot Piece)
    : OperatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && Node.IsSound && Command.IsInRange(AtLeast.Value) && Command.IsInRange(Piece.Index.Value)
        && Piece.Offset is >= 0 and <= 1 << 30;
}

/// <summary>The answer to <see cref="FetchBackup"/>.</summary>
internal sealed record BackupChunk(long Number, SnapshotChunk Chunk) : IReply;

/// <summary>From a job: the snapshot for a backup is ready.</summary>
internal sealed record BackupAssembled(Snapshot Snapshot) : IMessage;

/// <summary>Takes a snapshot for a backup, and keeps it while an operator fetches it. Not thread-safe.</summary>
internal sealed class BackupSource(NodeId self, GroupSettings settings, Learner learner, MachineKeeper? machines)
{
    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(30);

    private Snapshot? _snapshot;
    private TimeSpan _askedAt;
    private bool _isAssembling;

    /// <summary>Answers a request, unless this node has not applied enough yet. The client repeats it.</summary>
    public void Serve(TimeSpan now, FetchBackup fetch, Effects effects)
    {
        if (!fetch.IsPermittedBy(settings.OperatorSecret))
            effects.Send(RoleAddress.Client(fetch.Client), new Forbidden(fetch.Number));
        else if (fetch.Node == self && learner.Applied >= fetch.AtLeast && Answer(now, fetch, effects) is { } answer)
            effects.Send(RoleAddress.Client(fetch.Client), answer);
    }

    /// <summary>Takes the result of the job.</summary>
    public void Receive(BackupAssembled assembled) => (_snapshot, _isAssembling) = (assembled.Snapshot, false);

    /// <summary>Drops a snapshot that nobody fetches.</summary>
    public void Tick(TimeSpan now)
    {
        if (now - _askedAt >= Retention)
            _snapshot = null;
    }

    private IReply? Answer(TimeSpan now, FetchBackup fetch, Effects effects)
    {
        _askedAt = now;
        if (machines?.FindDiffering() is { } name)
            return new RequestRefused(fetch.Number, $"The state machine '{name}' on {self} differs from the majority's. Repair it first.");
        try
        {
            if (!_isAssembling && (_snapshot is null || _snapshot.Index < fetch.AtLeast))
            {
                _snapshot = learner.CaptureForBackup(large => new BackupAssembled(large), effects);
                _isAssembling = _snapshot is null;
            }

            return _snapshot is null
                ? null
                : new BackupChunk(fetch.Number, SnapshotTransfer.ChunkOf(_snapshot, fetch.Piece, settings.MaxBatchBytes));
        }
        catch (NotSavedException) when (machines?.AwaitsFirstSave(now) == true)
        {
            return null; // this passes soon after an upgrade or a restore, and the client asks again
        }
        catch (NotSavedException)
        {
            return new RequestRefused(fetch.Number, $"A state machine on {self} cannot write its snapshot. See that node's log.");
        }
    }
}
