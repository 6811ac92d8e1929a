using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Driver;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Actors;

/// <summary>The messages that a role drops when it is overloaded.</summary>
public sealed class BacklogSpec
{
    private static readonly NodeId Self = new("node-1");
    private static readonly ClientId Client = new("client");
    private static readonly Packet FromClient = new(RoleAddress.Client(Client), new StatusQuery(Client, 1));
    private static readonly Packet FromOtherNode = new(RoleAddress.Proposer(new NodeId("node-2")), new Heartbeat());
    private static readonly Packet FromClientInOwnName = new(RoleAddress.Proposer(Self), new StatusQuery(Client, 1));
    private static readonly Packet FromParticipant = new(new RoleAddress(Role.Participant, "akka://shop/user/account"),
        new Waiting(new TransactionId("x")));
    private static readonly Packet FromOwnNode = new(RoleAddress.Learner(Self), new Subscribe());

    private readonly Backlog _backlog;
    private int _waiting;

    public BacklogSpec() => _backlog = new Backlog(Self, limit: 2, () => _waiting);

    [Fact(DisplayName = "A full mailbox should drop only messages from clients and participants")]
    public void A_full_mailbox_should_cost_clients_their_messages()
    {
        _waiting = 1;
        Assert.False(ShouldDrop(FromClient));

        _waiting = 2;
        Assert.True(ShouldDrop(FromClient));
        Assert.True(ShouldDrop(FromClientInOwnName));
        Assert.True(ShouldDrop(FromParticipant));
        Assert.False(ShouldDrop(FromOtherNode));
        Assert.False(ShouldDrop(FromOwnNode));
    }

    [Fact(DisplayName = "A stalled journal should cause messages from clients and other nodes to be dropped until a write completes")]
    public void A_journal_that_hangs_should_cost_others_their_messages()
    {
        _backlog.Defer();
        Assert.False(ShouldDrop(FromOtherNode));

        _backlog.Defer();
        Assert.True(ShouldDrop(FromOtherNode));
        Assert.True(ShouldDrop(FromClient));
        Assert.False(ShouldDrop(FromOwnNode));

        _backlog.Done();
        Assert.False(ShouldDrop(FromOtherNode));
    }

    [Fact(DisplayName = "A recovering role should keep messages up to the limit and drop the rest")]
    public void A_role_that_recovers_should_keep_so_many_messages()
    {
        Assert.Equal([false, false, true, true],
            new[] { FromClient, FromOwnNode, FromOtherNode, FromOwnNode }.Select(p => ShouldDrop(p, isRecovering: true)));
    }

    [Fact]
    public void Heartbeats_that_wait_for_the_journal_should_be_limited_without_stopping_the_role()
    {
        var reply = new HeartbeatReply(Ballot.Zero, Ballot.Zero, IsContent: false);

        Assert.Equal([true, true, false], Enumerable.Repeat(reply, 3).Select(_backlog.TryDefer).ToList());
        Assert.False(_backlog.IsJournalBehind);
        _backlog.Done(reply);
        Assert.True(_backlog.TryDefer(reply));
    }

    private bool ShouldDrop(Packet packet, bool isRecovering = false) => _backlog.ShouldDrop(packet.From, packet.Message, isRecovering);
}
