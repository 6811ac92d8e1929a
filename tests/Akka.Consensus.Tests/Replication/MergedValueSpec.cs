using Akka.Consensus.Replication.Masters;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

public sealed class MergedValueSpec
{
    private static readonly DateTimeOffset Start = new(2026, 12, 21, 0, 0, 0, TimeSpan.Zero);

    [Fact(DisplayName = "Merging copies should be commutative, associative and idempotent")]
    public void The_order_should_not_matter()
    {
        var random = new Random(1);
        for (var run = 0; run < 1000; run++)
        {
            var copies = new MergedValue[3];
            Array.Fill(copies, MergedValue.Of("key"));
            for (var i = 0; i < 12; i++)
            {
                var (one, other) = (random.Next(3), random.Next(3));
                copies[one] = random.Next(2) == 0
                    ? copies[one].Merge(copies[other])
                    : copies[one].Write(ByteString.CopyFrom(new byte[random.Next(2000)]), one, Start.AddMilliseconds(random.Next(5)));
            }

            var (a, b, c) = (copies[0], copies[1], copies[2]);
            Assert.Equal(a.Merge(b), b.Merge(a));
            Assert.Equal(a.Merge(b).Merge(c), a.Merge(b.Merge(c)));
            Assert.Equal(a.Merge(b), a.Merge(b).Merge(b).Merge(a));
        }
    }

    [Fact(DisplayName = "A write should replace a write that it has seen, and discard a concurrent one")]
    public void Only_concurrent_writes_should_be_discarded()
    {
        var first = MergedValue.Of("key").Write(ByteString.CopyFromUtf8("first"), node: 0, Start);
        var second = first.Write(ByteString.CopyFromUtf8("second"), node: 1, Start.AddHours(-1)); // with a clock that is behind
        var apart = first.Write(ByteString.CopyFromUtf8("apart"), node: 2, Start.AddHours(1));

        Assert.Equal("second", ByteString.CopyFrom(first.Merge(second).Latest.Value.Span).ToStringUtf8());
        Assert.Empty(first.Merge(second).Discarded);
        Assert.Equal("apart", ByteString.CopyFrom(second.Merge(apart).Latest.Value.Span).ToStringUtf8());
        Assert.Equal(second.Latest.Version, Assert.Single(apart.Merge(second).Discarded).Version);
    }

    [Fact(DisplayName = "A removal should win against what it has seen, and lose against a later write like any other")]
    public void A_removal_should_be_a_write()
    {
        var first = MergedValue.Of("key").Write(ByteString.CopyFromUtf8("first"), node: 0, Start);
        var removed = first.Write(ByteString.Empty, node: 1, Start, isRemoval: true);
        var again = removed.Write(ByteString.CopyFromUtf8("again"), node: 0, Start.AddHours(-1)); // with a clock that is behind
        var apart = first.Write(ByteString.CopyFromUtf8("apart"), node: 2, Start.AddHours(1));

        Assert.Equal(0, first.Merge(removed).Latest.Version);
        Assert.True(again.Latest.Version > removed.Version);
        Assert.True(Assert.Single(removed.Merge(apart).Discarded).IsRemoved);
    }
}
