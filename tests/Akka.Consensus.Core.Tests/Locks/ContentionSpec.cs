using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>What the table keeps only for display is bounded, and changes nothing else.</summary>
public sealed class ContentionSpec
{
    private static readonly Caller Longest = new(new string('語', Caller.MaxLabelLength), new string('f', 32), new string('語', 128));

    [Theory]
    [InlineData("orders/42/lines", "orders/")]
    [InlineData("job-17", "job-")]
    [InlineData("/user/a", "/user/")]
    [InlineData("nightly", "nightly")]
    [InlineData("42", "4")]
    public void A_prefix_should_end_at_a_separator_or_before_a_digit(string name, string prefix) =>
        Assert.Equal(prefix, PrefixCounts.PrefixOf(name).ToString());

    [Fact]
    public void Prefixes_beyond_the_limit_should_be_counted_together()
    {
        var counts = new PrefixCounts();
        for (var i = 0; i < 1000; i++)
            counts.Add(TimeSpan.Zero, $"{(char)('語' + i)}", default(PrefixCount) with { Acquires = 1 });

        var read = counts.Read(TimeSpan.Zero).Counts.ToList();

        Assert.Equal((PrefixCounts.MaxPrefixes + 1, 1000), (read.Count, read.Sum(c => c.Acquires)));
    }

    [Fact]
    public void Of_too_many_callers_the_oldest_and_the_newest_should_be_kept()
    {
        var callers = new Callers(most: 4);
        var claims = Enumerable.Range(1, 100).Select(i => new RequestId(new SessionId(1), i)).ToList();
        claims.ForEach(claim => callers.Add(claim, Longest));

        Assert.Equal([1, 2, 3, 4, 97, 98, 99, 100], claims.Where(claim => callers.Of(claim)?.Label is not null)
            .Select(claim => claim.Sequence));
    }

    [Fact]
    public void Callers_should_change_neither_the_snapshot_nor_the_packing()
    {
        var (with, without) = (new TableOfLocks(), new TableOfLocks());
        for (var i = 0; i < TableLimits.Standard.RecentLocks + 10; i++)
        {
            with.Hold(1, Whole($"{i}") with { Caller = Longest });
            without.Hold(1, Whole($"{i}"));
        }

        Assert.Equal(SnapshotOf(without.Table), SnapshotOf(with.Table));
        Assert.Equal(10, with.Table.CountPacked().Count);
    }

    [Fact]
    public void The_largest_answer_should_fit_into_a_frame_and_a_restored_table_should_know_its_contended_locks()
    {
        var table = new TableOfLocks();
        foreach (var name in Enumerable.Range(100, 300).Select(i => $"{i}{new string('語', 169)}"))
        {
            for (var holder = 1; holder <= 9; holder++)
                table.Hold(holder, Part(name) with { Caller = Longest });
            table.Wait(10, Whole(name) with { Caller = Longest });
        }

        var restored = new LockTable(TableLimits.Standard);
        restored.Read(table.Last, new StateReader(SnapshotOf(table.Table)));

        var bytes = MessageCodec.Write(new Packet(RoleAddress.Learner(new NodeId("a")), Ask(table.Table)));
        Assert.InRange(bytes.Length, 50_000, 120_000);
        Assert.Equal(Longest, ((ContentionAnswer)MessageCodec.ReadPacket(bytes).Message).Locks[0].First.Caller);
        Assert.Equal(300, Ask(restored).Count);
    }

    private static ContentionAnswer Ask(LockTable table) =>
        (ContentionAnswer)table.Answer(TimeSpan.Zero, default, new ContentionQuery(default, 1, IsLinearizable: true));

    private static byte[] SnapshotOf(LockTable table)
    {
        var writer = new StateWriter();
        table.Write(writer);
        return writer.ToArray();
    }
}
