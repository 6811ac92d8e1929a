using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.MultiPaxos;

public sealed class LargeSnapshotSpec
{
    [Theory(DisplayName = "A saved state should share the snapshot's memory only if it is a large part of it")]
    [InlineData(100, false)]
    [InlineData(900, true)]
    public void Only_a_large_part_should_be_shared(int length, bool isShared)
    {
        var (writer, saved) = (new StateWriter(), Enumerable.Range(0, length).Select(i => (byte)i).ToArray());
        writer.Share((Rope)saved);
        writer.Share((Rope)new byte[1000 - length]);
        var snapshot = writer.ToArray();

        var read = new StateReader(snapshot).ReadBytesToKeep();

        Assert.Equal(saved, read.ToArray());
        Assert.Equal(isShared, read.Span.Overlaps(snapshot));
    }
}
