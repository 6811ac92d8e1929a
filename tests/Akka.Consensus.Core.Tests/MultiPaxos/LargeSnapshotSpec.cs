using Akka.Consensus.Core.MultiPaxos;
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

    [Theory(DisplayName = "A snapshot should be due when the log is as large as the state, or has 48 MiB and is half as large")]
    [InlineData(10, 10)]
    [InlineData(60, 48)]
    [InlineData(200, 100)]
    public void A_larger_state_should_be_written_less_often(int stateMiB, int logMiB)
    {
        var mebibyte = new ReadOnlyMemory<byte>(new byte[1 << 20]);
        var snapshots = new LearnerSnapshots(new NodeId("a"), new GroupSettings { SnapshotInterval = 1 });
        snapshots.Recover(new Snapshot(new LogIndex(1), default, new Rope([.. Enumerable.Repeat(mebibyte, stateMiB)]), default));

        snapshots.Count(new Entry(logMiB * mebibyte.Length - 1));
        Assert.False(snapshots.IsDue(new LogIndex(1), new LogIndex(2)));
        snapshots.Count(new Entry(1));
        Assert.True(snapshots.IsDue(new LogIndex(2), new LogIndex(3)));
    }

    private sealed record Entry(int Bytes) : Command
    {
        public override int Size => Bytes;

        public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(Bytes);
    }
}
