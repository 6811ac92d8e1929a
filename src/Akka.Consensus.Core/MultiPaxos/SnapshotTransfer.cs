namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Fetches a snapshot from another learner, piece by piece. If a piece is lost, damaged or out of order, the transfer continues from where
/// it was. It can continue from another node that has the same snapshot. Not thread-safe.
/// </summary>
internal class SnapshotTransfer
{
    private SnapshotChunk? _first;
    private byte[] _bytes = [];
    private int _received;

    /// <summary>The node that is asked for the pieces; null if there is no transfer.</summary>
    public NodeId? Source { get; private set; }

    /// <summary>Whether a piece has arrived since this was last reset.</summary>
    public bool HasProgressed { get; set; }

    /// <summary>The request for the next piece.</summary>
    public FetchSnapshot Next => new(_first?.Index ?? LogIndex.Zero, _received);

    /// <summary>The piece that answers a request. If that is about another snapshot, it is the first piece.</summary>
    public static SnapshotChunk ChunkOf(Snapshot snapshot, FetchSnapshot fetch, int maxBytes)
    {
        var offset = fetch.Index == snapshot.Index && fetch.Offset >= 0 && fetch.Offset < snapshot.State.Length ? fetch.Offset : 0;
        var piece = snapshot.State.Copy(offset, Math.Min(maxBytes, snapshot.State.Length - offset));
        return new SnapshotChunk(snapshot.Index, snapshot.Log, snapshot.State.Length, snapshot.Checksum, offset, piece,
            Snapshot.ChecksumOf(piece));
    }

    /// <summary>Starts a transfer, or continues it from another node.</summary>
    public void FetchFrom(NodeId source, Effects effects)
    {
        Source = source;
        Ask(effects);
    }

    /// <summary>Asks for the next piece.</summary>
    public void Ask(Effects effects)
    {
        if (Source is { } source)
            effects.Send(RoleAddress.Learner(source), Next);
    }

    /// <summary>Handles a piece.</summary>
    /// <returns>The snapshot, if it is now complete and intact; otherwise null.</returns>
    public Snapshot? Take(SnapshotChunk chunk, Effects effects)
    {
        if (Source is null || chunk.Length < 0)
            return null;
        if (!IsSameSnapshot(chunk))
        {
            // Two nodes may write the same state as different bytes. Then the other node's snapshot is needed from its beginning.
            if (chunk.Offset != 0 && chunk.Index == _first?.Index)
            {
                (_first, _bytes, _received) = (null, [], 0);
                Ask(effects);
            }

            // A node without this snapshot answers with the beginning of another one. An older one is good enough, because the node with
            // the newer one may never return.
            if (chunk.Offset != 0)
                return null;
            _first = chunk;
            _bytes = [];
            _received = 0;
        }

        if (chunk.Offset == _received && chunk.Bytes.Length <= chunk.Length - _received
            && Core.Snapshot.ChecksumOf(chunk.Bytes) == chunk.Checksum)
        {
            AppendChunk(chunk.Bytes, chunk.Length);
            HasProgressed = true;
        }
        else if (chunk.Offset < _received)
        {
            return null; // a duplicate or late piece: the next one is already requested
        }

        if (!IsComplete(_received, chunk.Length))
        {
            Ask(effects);
            return null;
        }

        var snapshot = new Snapshot(_first!.Index, _first.Log, new ReadOnlyMemory<byte>(_bytes, 0, _received), _first.Whole);
        Stop();
        return IsSound(snapshot) ? snapshot : null;
    }

    /// <summary>Ends the transfer.</summary>
    public void Stop()
    {
        Source = null;
        _first = null;
        _bytes = [];
        _received = 0;
    }

    /// <summary>Whether the whole snapshot has arrived.</summary>
    protected virtual bool IsComplete(int received, int length) => received == length;

    /// <summary>Whether the snapshot is intact.</summary>
    protected virtual bool IsSound(Snapshot snapshot) => snapshot.IsWhole;

    /// <summary>Grows the buffer only as data arrives, because the length given in the first piece may be wrong.</summary>
    private void AppendChunk(byte[] piece, int length)
    {
        var needed = _received + piece.Length;
        if (needed > _bytes.Length)
            Array.Resize(ref _bytes, (int)Math.Min(length, Math.Max(needed, 2L * _bytes.Length)));
        piece.CopyTo(_bytes, _received);
        _received = needed;
    }

    private bool IsSameSnapshot(SnapshotChunk chunk) =>
        _first is { } first && first.Index == chunk.Index && first.Whole == chunk.Whole && first.Length == chunk.Length;
}
