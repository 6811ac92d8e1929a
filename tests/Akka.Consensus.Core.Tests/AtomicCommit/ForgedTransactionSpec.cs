using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Members;
using Xunit;
using Ask = Akka.Consensus.Core.AtomicCommit.Ask;
using NeedDecision = Akka.Consensus.Core.AtomicCommit.NeedDecision;
using Prepare = Akka.Consensus.Core.AtomicCommit.Prepare;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>
/// An attacker who knows the id and nonce of a transaction adds itself to the participant list. Only the real participants may send
/// messages about a transaction.
/// </summary>
public sealed class ForgedTransactionSpec
{
    private static readonly NodeId Node = new("n1");
    private static readonly RoleAddress Coordinator = new(Role.Coordinator, "n1");
    private static readonly Operation Operation = new(1, "o", Value.Of("do it"));
    private static readonly CommitSettings Settings = new();
    private static readonly RoleAddress Stranger = new(Role.Participant, "stranger");

    private readonly Effects _effects = new();

    public static TheoryData<CommitProtocol> Protocols => [.. Enum.GetValues<CommitProtocol>()];

    [Theory(DisplayName = "A participant in doubt should ignore messages with a forged participant list: ")]
    [MemberData(nameof(Protocols))]
    public void A_participant_should_believe_nobody_who_has_put_himself_in(CommitProtocol protocol)
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        var transaction = New(protocol);
        Receive(role, Coordinator, new Prepare(transaction, Operation));
        role.Answer(TimeSpan.Zero, transaction.Id, Vote.Yes, null, _effects);
        _effects.Clear();

        Receive(role, Stranger, new Decide(Forged(protocol), Decision.Commit));
        Receive(role, Stranger, new Unknown(Forged(protocol)));
        Receive(role, Stranger, new NeedDecision(Forged(protocol)));

        Assert.True(role.Find(transaction.Id)!.IsInDoubt);
        Assert.Empty(_effects.Items);
    }

    [Theory(DisplayName = "A coordinator should ignore messages with a forged participant list: ")]
    [MemberData(nameof(Protocols))]
    public void A_coordinator_should_believe_nobody_who_has_put_himself_in(CommitProtocol protocol)
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        Receive(role, RoleAddress.Client(new ClientId("c")), new TakeSerial(new ClientId("c"), 1));
        Receive(role, RoleAddress.Client(new ClientId("c")),
            new Run(new ClientId("c"), 2, New(protocol), [Operation, Operation], TimeSpan.FromSeconds(5)));
        _effects.Clear();

        Receive(role, Stranger, new Decide(Forged(protocol), Decision.Commit));
        Receive(role, Stranger, new Acknowledged(Forged(protocol), Decision.Abort));
        Receive(role, Stranger, new Unknown(Forged(protocol)));

        Assert.Null(Assert.Single(role.Active).Decision);
        Assert.Empty(_effects.Items);
    }

    [Fact(DisplayName = "An acceptor should not count votes with a forged participant list")]
    public void An_acceptor_should_count_no_votes_of_a_forged_transaction()
    {
        var role = new AcceptorRole(Node, Settings);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        foreach (var participant in new[] { "a", "b" })
            Receive(role, new RoleAddress(Role.Participant, participant), new ProposeVote(New(CommitProtocol.PaxosCommit), Vote.Yes, null));
        _effects.Clear();

        Receive(role, Stranger, new ProposeVote(Forged(CommitProtocol.PaxosCommit), Vote.No, null));

        Assert.Empty(_effects.Items);
        Assert.Equal(New(CommitProtocol.PaxosCommit), Assert.Single(role.Votes.Open));
    }

    [Theory(DisplayName = "Serial numbers that a coordinator never issued should not affect the transactions that it begins: ")]
    [MemberData(nameof(Protocols))]
    public void Invented_numbers_should_change_nothing(CommitProtocol protocol)
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        var invented = Forged(protocol) with { Serial = 1L << 60 };
        foreach (var nonce in new[] { 8, 9 })
        {
            Receive(role, Stranger, new NeedDecision(invented with { Nonce = nonce }));
            Receive(role, Stranger, new Voted(invented with { Nonce = nonce }, Vote.Yes, null));
            Receive(role, RoleAddress.Client(new ClientId("d")), new Ask(new ClientId("d"), nonce, invented with { Nonce = nonce }));
        }

        Assert.DoesNotContain(_effects.Items, e => e.Kind == EffectKind.Persist);
        Receive(role, RoleAddress.Client(new ClientId("c")), new TakeSerial(new ClientId("c"), 1));
        Receive(role, RoleAddress.Client(new ClientId("c")),
            new Run(new ClientId("c"), 2, New(protocol), [Operation, Operation], TimeSpan.FromSeconds(5)));

        Assert.Equal(New(protocol), Assert.Single(role.Active).Transaction);
        Assert.Contains(_effects.Items, e => e.Message is Prepare or PrepareVotes);
    }

    [Fact(DisplayName = "An acceptor should drop votes with a serial number that was never issued, and mark nothing as forgotten")]
    public void An_acceptor_should_drop_votes_of_an_invented_transaction()
    {
        var role = new AcceptorRole(Node, Settings);
        var coordinators = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        Receive(coordinators, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        var invented = New(CommitProtocol.PaxosCommit) with { Participants = ["stranger"], Serial = 1L << 60 };
        Receive(role, Stranger, new ProposeVote(invented, Vote.Yes, null));
        _effects.Clear();
        role.Tick(Settings.MaxVoteAge, _effects);
        var asked = Assert.Single(_effects.Items);
        Assert.Equal((Coordinator, new NeedDecision(invented)), (asked.To, asked.Message));
        _effects.Clear();

        Receive(coordinators, new RoleAddress(Role.CommitAcceptor, "n1"), asked.Message!);
        Receive(role, Coordinator, Assert.Single(_effects.Items).Message!);

        Assert.Empty(role.Votes.Open);
        Assert.False(role.Votes.MayHaveForgotten(New(CommitProtocol.PaxosCommit)));
    }

    [Theory(DisplayName = "An acknowledgement of an unknown transaction should not be answered with a decision: ")]
    [InlineData(Decision.Commit, 1)]
    [InlineData(Decision.Abort, 0)]
    public void An_acknowledgement_should_not_cause_the_next(Decision decision, int othersTold)
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        var unknown = New(CommitProtocol.PaxosCommit) with { Coordinator = new NodeId("n2"), Participants = ["a", "stranger"] };

        Receive(role, Stranger, new Acknowledged(unknown, decision));

        Assert.Equal(Enumerable.Repeat("a", othersTold), _effects.Items.Where(e => e.Message is Decide).Select(e => e.To.Name));
    }

    [Theory]
    [InlineData(100, 1, false)]
    [InlineData(100, 6, true)]
    [InlineData(0, 6, false)]
    public void Only_a_transaction_of_an_earlier_run_should_be_ended_after_a_wait(long floor, int seconds, bool isEnded)
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings) { SerialFloor = floor }, seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));

        foreach (var inquiry in Enumerable.Repeat(new NeedDecision(New(CommitProtocol.TwoPhase)), 2))
            role.Receive(TimeSpan.FromSeconds(seconds), new(Role.Participant, "a"), inquiry, _effects);

        Assert.Equal(isEnded, _effects.Items.Any(effect => effect.Message is Decide { Decision: Decision.Abort } or Unknown));
    }

    private static Transaction New(CommitProtocol protocol) =>
        new(new("t"), 7, protocol, Node, ["a", "b"], protocol == CommitProtocol.PaxosCommit ? [Node] : [], Serial: 1);

    private static Transaction Forged(CommitProtocol protocol) => New(protocol) with { Participants = ["a", "b", "stranger"] };

    private void Receive(IRole role, RoleAddress from, IMessage message) => role.Receive(TimeSpan.Zero, from, message, _effects);
}
