using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Snapshots;

/// <summary>A snapshot in pieces.</summary>
public sealed class RopeSpec
{
    private static readonly byte[] Bytes = [1, 2, 3, 4, 5, 6];
    private static readonly Rope InPieces = new([Bytes.AsMemory(..2), default, Bytes.AsMemory(2..3), Bytes.AsMemory(3..)]);

    [Fact]
    public void Every_range_should_be_copied_across_pieces()
    {
        for (var start = 0; start <= Bytes.Length; start++)
        {
            for (var end = start; end <= Bytes.Length; end++)
                Assert.Equal(Bytes[start..end], InPieces.Copy(start, end - start));
        }
    }

    [Fact]
    public void The_checksum_should_not_depend_on_the_pieces() =>
        Assert.Equal(Snapshot.Of(default, default, Bytes).Checksum, Snapshot.Of(default, default, InPieces).Checksum);

    [Fact]
    public void A_writer_should_join_its_head_and_share_large_bytes()
    {
        var (writer, large) = (new StateWriter(), new ReadOnlyMemory<byte>(new byte[StateWriter.MinShared]));
        for (var i = 0; i < 1000; i++)
            writer.Write(i);
        var head = writer.ToArray();

        writer.EndHead();
        writer.Share(large);
        writer.Share(InPieces);
        writer.Write(7);

        var rope = writer.ToRope();
        Assert.Equal(head, rope.Head.ToArray());
        Assert.Contains(rope.Pieces, piece => piece.Equals(large));
        var reader = new StateReader(rope.Join()[head.Length..]);
        Assert.Equal(large.Length, reader.ReadBytes().Length);
        Assert.Equal(Bytes, reader.ReadBytes().ToArray());
        Assert.Equal(7, reader.ReadNumber());
    }
}
