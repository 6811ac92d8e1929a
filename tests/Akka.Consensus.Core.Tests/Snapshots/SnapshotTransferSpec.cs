using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Snapshots;

public sealed class SnapshotTransferSpec
{
    private static readonly NodeId Source = new("n2");

    [Fact(DisplayName = "A first chunk that claims a 1 GiB snapshot should allocate memory only for the bytes received")]
    public void A_first_piece_should_take_no_more_memory_than_has_come()
    {
        var transfer = new SnapshotTransfer();
        var effects = new Effects();
        transfer.FetchFrom(Source, effects);
        byte[] piece = [1, 2, 3];
        var chunk = new SnapshotChunk(new LogIndex(9), Fingerprint.Empty, 1 << 30, Fingerprint.Empty, 0, piece, Snapshot.ChecksumOf(piece));

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Null(transfer.Take(chunk, effects));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Fact(DisplayName = "A snapshot should be assembled from chunks of different sizes")]
    public void A_snapshot_in_pieces_should_be_whole()
    {
        var state = Enumerable.Range(0, 1000).Select(i => (byte)i).ToArray();
        var whole = Snapshot.Of(new LogIndex(9), Fingerprint.Empty, state);
        var transfer = new SnapshotTransfer();
        var effects = new Effects();
        transfer.FetchFrom(Source, effects);
        Snapshot? taken = null;
        for (var (offset, length) = (0, 1); offset < state.Length; offset += length,
            length = Math.Min(2 * length + 1, state.Length - offset))
        {
            var piece = state[offset..(offset + length)];
            taken = transfer.Take(new SnapshotChunk(whole.Index, whole.Log, state.Length, whole.Checksum, offset, piece,
                Snapshot.ChecksumOf(piece)), effects);
        }

        Assert.Equal(state, taken!.State.ToArray());
    }

    [Fact]
    public void A_snapshot_with_the_same_index_but_other_bytes_should_be_fetched_from_its_beginning()
    {
        var begun = Snapshot.Of(new LogIndex(25), Fingerprint.Empty, [1, 2, 3, 4]);
        var other = Snapshot.Of(new LogIndex(25), Fingerprint.Empty, [3, 4, 1, 2]);
        var transfer = new SnapshotTransfer();
        var effects = new Effects();
        transfer.FetchFrom(Source, effects);
        transfer.Take(Piece(begun, 0, 2), effects);
        transfer.FetchFrom(new NodeId("n3"), effects);

        var taken = Enumerable.Range(0, 3).Select(_ => transfer.Take(SnapshotTransfer.ChunkOf(other, transfer.Next, 2), effects)).ToList();

        Assert.Equal(other.State, taken[^1]?.State);
    }

    [Fact(DisplayName = "An older snapshot should be accepted when the node with the newer one is unavailable")]
    public void An_older_snapshot_should_do()
    {
        var newer = Snapshot.Of(new LogIndex(25), Fingerprint.Empty, [1, 2, 3, 4]);
        var older = Snapshot.Of(new LogIndex(20), Fingerprint.Empty, [5, 6]);
        var transfer = new SnapshotTransfer();
        var effects = new Effects();
        transfer.FetchFrom(Source, effects);
        Assert.Null(transfer.Take(Piece(newer, 0, 2), effects));

        transfer.FetchFrom(new NodeId("n3"), effects);
        Assert.Null(transfer.Take(Piece(older, 0, 1), effects));
        Assert.Null(transfer.Take(Piece(newer, 2, 2), effects)); // a late chunk from the first node
        Assert.Equal(new FetchSnapshot(older.Index, 1), effects.Items[^1].Message);

        Assert.Equal(older.State, transfer.Take(Piece(older, 1, 1), effects)!.State);
    }

    private static SnapshotChunk Piece(Snapshot whole, int offset, int length)
    {
        var bytes = whole.State.Copy(offset, length);
        return new SnapshotChunk(whole.Index, whole.Log, whole.State.Length, whole.Checksum, offset, bytes, Snapshot.ChecksumOf(bytes));
    }
}
