using System.Collections.Immutable;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Authorization;

/// <summary>Which messages are accepted from which senders.</summary>
public sealed class SenderCheckSpec
{
    private const string OtherParticipant = "akka.tcp://shop@10.0.0.1:4053/user/account";

    private static readonly NodeId Node = new("node-2");
    private static readonly Transaction Transfer = new(new TransactionId("transfer"), 7, CommitProtocol.TwoPhase, Node, [OtherParticipant],
        [], Serial: 1);

    /// <summary>Every message that a core can receive, except client messages.</summary>
    public static TheoryData<Type> MessagesOfVoters =>
        [.. typeof(IMessage).Assembly.GetTypes()
            .Where(t => t.IsAssignableTo(typeof(IMessage)) && t is { IsAbstract: false, IsInterface: false }
            && !t.IsAssignableTo(typeof(ClientMessage)))];

    [Theory]
    [MemberData(nameof(MessagesOfVoters))]
    public void What_voters_say_should_be_taken_only_from_where_the_voter_lives(Type type)
    {
        var message = (IMessage)System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(type);
        foreach (var role in Enum.GetValues<Role>().Except([Role.Client, Role.Participant]))
        {
            var from = new RoleAddress(role, Node.Value);
            Assert.False(SenderCheck.Passes(from, Origin.Elsewhere, message));
            Assert.False(SenderCheck.Passes(from, Origin.ItsParticipant, message));
            Assert.True(SenderCheck.Passes(from, Origin.ItsVoter, message));
            Assert.True(SenderCheck.Passes(from, Origin.OwnNode, message));
        }

        foreach (var origin in Enum.GetValues<Origin>())
            Assert.False(SenderCheck.Passes(new RoleAddress(Role.Client, "a client"), origin, message));
    }

    [Fact]
    public void What_clients_ask_should_be_taken_from_anywhere_if_the_name_is_their_own()
    {
        var secret = new ClientSecret(1, 2);
        var own = new StatusQuery(ClientId.Of("host/1", secret), 1) { Secret = secret };

        foreach (var origin in Enum.GetValues<Origin>())
        {
            Assert.True(SenderCheck.Passes(RoleAddress.Acceptor(Node), origin, own));
            Assert.False(SenderCheck.Passes(RoleAddress.Acceptor(Node), origin, own with { Secret = new ClientSecret(1, 3) }));
        }
    }

    [Fact]
    public void Transactions_should_be_asked_for_by_members_only_if_the_name_is_their_own()
    {
        var secret = new ClientSecret(1, 2);
        var client = ClientId.Of("host/1", secret);
        CoordinatorRequest[] requests =
            [new TakeSerial(client, 1), new Run(client, 2, Transfer, [], TimeSpan.Zero), new Ask(client, 3, Transfer)];

        Assert.All(requests.Select(r => r with { Secret = secret }), own =>
        {
            var passing = Enum.GetValues<Origin>().Where(origin => SenderCheck.Passes(RoleAddress.Client(client), origin, own));
            Assert.Equal([Origin.OwnNode, Origin.AMember], passing);
            Assert.False(SenderCheck.Passes(RoleAddress.Client(client), Origin.AMember, own with { Secret = new ClientSecret(1, 3) }));
        });
    }

    [Fact]
    public void A_participant_should_speak_of_its_own_transactions_only_and_from_where_it_lives()
    {
        var from = new RoleAddress(Role.Participant, OtherParticipant);
        Assert.True(SenderCheck.Passes(from, Origin.ItsParticipant, new Voted(Transfer, Vote.Yes, null)));
        Assert.False(SenderCheck.Passes(from, Origin.Elsewhere, new Voted(Transfer, Vote.Yes, null)));
        Assert.False(SenderCheck.Passes(from, Origin.ItsVoter, new Decide(Transfer, Decision.Commit)));

        var anothers = Transfer with { Participants = ["akka.tcp://shop@10.0.0.1:4053/user/other"] };
        Assert.False(SenderCheck.Passes(from, Origin.ItsParticipant, new Decide(anothers, Decision.Commit)));
    }

    [Fact]
    public void A_participant_should_not_say_what_only_voters_say()
    {
        var from = new RoleAddress(Role.Participant, OtherParticipant);

        IMessage[] messages =
        [
            new Collected(Transfer, []), new ForgetVotes(Transfer, Decision.Commit,
                null), new Forget(Transfer.Id), new Concluded("transfer", Decision.Commit, null),
            new Accepted(Ballot.Zero, new LogIndex(9), 1, default, default), new Core.SinglePaxos.Accepted(Ballot.Zero,
                ImmutableArray<Core.SinglePaxos.InstanceId>.Empty),
        ];

        Assert.All(messages, m => Assert.False(SenderCheck.Passes(from, Origin.ItsParticipant, m)));
    }
}
