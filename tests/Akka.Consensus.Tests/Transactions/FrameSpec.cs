using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A frame gives its items no more authority than they have alone, and fits into the transport's.</summary>
public sealed class FrameSpec
{
    private const string Own = "akka.tcp://bank@a:1/user/ada";
    private const string Foreign = "akka.tcp://bank@a:11/user/bob";
    private const string Entity = "entity:account/cy";

    private static readonly Transaction Transfer = new(new(new string('ü', 128)), long.MaxValue, CommitProtocol.PaxosCommit, new("n1"),
        [Own, Foreign, Entity], [new("n1")], Serial: 1L << 60);

    [Fact]
    public void An_item_in_the_name_of_another_participant_should_be_dropped_alone()
    {
        var yes = new Voted(Transfer, Vote.Yes, Reason: null);
        var frame = new Frame([new(Foreign, yes), new(Own, yes), new("entity:account/outsider", yes), new(Entity, yes),
            new(Own, new Frame([new(Foreign, yes)]))]);

        var items = CoordinatorFrames.AuthenticItems(frame, Address.Parse("akka.tcp://bank@a:1"), isSealed: false);

        Assert.Equal([new(Own, yes), new(Entity, yes)], items);
    }

    [Fact]
    public void No_item_should_be_larger_than_its_estimate()
    {
        var (number, id) = (1L << 60, Transfer.Id);
        var operation = new Operation(-1, new string('ü', 512), new Value(new byte[20_000])) { Members = new Value(new byte[256]) };
        long[] barriers = [.. Enumerable.Repeat(number, 64)];
        var request = new RequestTag(UInt128.MaxValue, 1, number, true, true) { Barriers = barriers, LongId = id };
        IMessage[] largest =
        [
            new Prepare(Transfer, operation, request) { Forgotten = [.. Enumerable.Repeat(id, 32)], TraceParent = new string('0', 55) },
            new Voted(Transfer, Vote.No, new string('ü', 256), new(2, AbortCause.Conflict, operation, number) { Barrier = number })
            {
                After = Transfer,
            },
            new Decide(Transfer, Decision.Abort), new Acknowledged(Transfer, Decision.Abort), new Forget(id),
            new ReceiptQuery(new ClientId(id.Value), number, UInt128.MaxValue, IsFenced: true, number),
        ];

        Assert.All(largest.Select(message => new FrameItem(Own, message)), item =>
            Assert.InRange(MessageCodec.Write(new Packet(new(Role.Coordinator, "n1"), new Frame([item]))).Length, 1, item.Size!.Value));
    }
}
