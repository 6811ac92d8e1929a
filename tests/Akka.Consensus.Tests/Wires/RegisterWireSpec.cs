using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Xunit;

namespace Akka.Consensus.Tests.Wires;

/// <summary>The messages and events of single-decree Paxos survive a serialization round trip.</summary>
public sealed class RegisterWireSpec(Wire wire) : IClassFixture<Wire>
{
    private static readonly Ballot Ballot = new(7, new NodeId("node-2"));
    private static readonly ClientId Client = new("host/1/ab");
    private static readonly Value Value = new([0, 1, 255]);
    private static readonly InstanceId[] Instances = [new("ä"), new("b", "part")];
    private static readonly AcceptedState[] AcceptedStates = [new(Instances[0], null), new(Instances[1], new Vote(Ballot, Value)),
        new(Instances[1], new Vote(Ballot.Zero, new Value([])))];
    private static readonly Proposal[] Proposals = [new(Instances[0], Value), new(Instances[1], new Value([]))];

    private static readonly IMessage[] Sent =
    [
        new Prepare(Ballot, Instances),
        new FetchVotes(3, "ä"),
        new VotesPage(new FetchVotes(3, ""), IsMerged: true, AcceptedStates),
        new ListVotes(Client, 4, Ballot.Node, new FetchVotes(3, "b")) { Operator = new ClientSecret(1, 2) },
        new VotesListed(4, AcceptedStates),
        new GetVotes(5, Instances, Configuration: 3),
        new Promise(Ballot, AcceptedStates),
        new Accept(Ballot, Proposals),
        new Accepted(Ballot, Instances),
        new Reject(Ballot, [new Refusal(Instances[0], Ballot.Zero), new Refusal(Instances[1], Ballot)]),
        new GetVotes(3, Instances),
        new Report(3, AcceptedStates),
        new Chosen(Proposals),
        new Decide(Client, 4, "ä", Value),
        new Read(Client, 5, "ä"),
        new Decided(4, Value),
        new Undecided(5),
        new NoMoreRegisters(6),
    ];

    private static readonly IEvent[] Stored =
    [
        new VotesCopied(AcceptedStates),
        new VotesMerged(3),
        new Promised(Ballot, Instances),
        new Voted(Ballot, Proposals),
        new Forgotten(Instances),
        new AcceptorCheckpoint([new InstanceState(Instances[0], Ballot, null),
            new InstanceState(Instances[1], Ballot, new Vote(Ballot.Zero, Value))]),
        new RoundsReserved(12),
        new Learned(Proposals),
    ];

    /// <summary>At least one sample of each type.</summary>
    public static IReadOnlyList<object> All => [.. Sent, .. Stored];

    public static TheoryData<string> Samples => Wire.Names(All);

    [Theory(DisplayName = "A single-decree Paxos message or event should round-trip unchanged")]
    [MemberData(nameof(Samples))]
    public void A_message_or_event_should_come_back(string sample) => wire.AssertComesBack(Find(sample));

    [Theory(DisplayName = "A single-decree Paxos message or event with a missing field should be rejected, or read as a different one")]
    [MemberData(nameof(Samples))]
    public void What_lacks_a_part_should_be_refused(string sample) => Assert.True(wire.CountRefusedParts(Find(sample)) > 0);

    [Fact(DisplayName = "Every message that leaves its node, and every event, should have a sample here")]
    public void Every_message_and_event_should_have_a_sample()
    {
        Assert.Empty(Wire.Missing("Akka.Consensus.Core.SinglePaxos", Sent, typeof(Propose), typeof(Find), typeof(Open),
            typeof(GetVotingStatus)));
        Assert.Empty(Wire.Missing("Akka.Consensus.Core.SinglePaxos", Stored));
    }

    private static object Find(string sample) => Sent.Concat<object>(Stored).Single(s => s.ToString() == sample);
}
