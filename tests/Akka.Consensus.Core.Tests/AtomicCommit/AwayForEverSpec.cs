using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Simulation.Transactions;
using Xunit;
using Ask = Akka.Consensus.Core.AtomicCommit.Ask;
using NeedDecision = Akka.Consensus.Core.AtomicCommit.NeedDecision;
using Prepare = Akka.Consensus.Core.AtomicCommit.Prepare;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>
/// One participant is permanently down. Transactions between the others continue: the limit is two active transactions, and those that wait
/// for the missing participant do not count against it.
/// </summary>
public sealed class AwayForEverSpec
{
    private static readonly NodeId Node = new("n1");
    private static readonly RoleAddress Coordinator = new(Role.Coordinator, "n1");
    private static readonly Operation Operation = new(1, "o", Value.Of("do it"));
    private static readonly CommitSettings Settings = new() { MaxActive = 2 };
    private static readonly NodeId[] Acceptors = [Node, new("n2"), new("n3")];

    private readonly Effects _effects = new();
    private long _requests;

    public static TheoryData<CommitProtocol> Protocols => [.. Enum.GetValues<CommitProtocol>()];

    [Theory(DisplayName = "Aborts caused by a participant that is down should leave bounded state and not block other transactions: ")]
    [MemberData(nameof(Protocols))]
    public void Aborts_should_leave_little_behind(CommitProtocol protocol)
    {
        var scene = new Scene(protocol, plan => plan with { Settings = Settings with { MaxAborts = 1 }, IsOneJournal = true }).Crash("p3");
        for (var i = 1; i <= 3; i++)
        {
            var aborted = scene.Bank.NewTransaction($"a{i}", i, Node, ["p1", "p2", "p3"]);
            scene.Bank.Run(scene.Bank.Clients[0], aborted, [Ledger.Move(2, 0), Ledger.Move(-1, 0), Ledger.Move(-1, 0)],
                TimeSpan.FromSeconds(1));
            scene.Pass(3);
        }

        scene.Bank.Run(scene.Bank.Clients[0], scene.Bank.NewTransaction("c", 9, Node, ["p1", "p2"]),
            [Ledger.Move(1, 0), Ledger.Move(-1, 0)], TimeSpan.FromSeconds(1));
        scene.Pass(3);

        Assert.Equal([Decision.Abort, Decision.Abort, Decision.Abort, Decision.Commit], scene.Bank.Answers.Select(a => a.Decision!.Value));
        Assert.Equal("a1", Assert.Single(((CoordinatorRole)scene.Bank.Coordinators(Node).Core!).Active).Transaction.Id.Value);
        scene.Restart("p3").Pass(10);
        Assert.All(["p1", "p2"], name => Assert.Empty(((ParticipantRole)scene.Bank.Participant(name).Core!).Branches));
        Assert.All(scene.Bank.Plan.Acceptors, node => Assert.Empty(((AcceptorRole)scene.Bank.Acceptor(node).Core!).Votes.Open));
    }

    [Theory(DisplayName = "Commits that wait for a participant that is down should not fill the coordinator, and should back off: ")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public void Commits_should_leave_room_at_the_coordinator(CommitProtocol protocol)
    {
        var role = NewCoordinators();
        for (var serial = 1; serial <= 3; serial++)
            CommitWithoutB(role, New(TakeSerial(role), protocol));
        Assert.Equal(3, role.Active.Count);
        Assert.All(role.Active, c => Assert.Equal(["b"], c.Awaited));

        _effects.Clear();
        for (var now = TimeSpan.Zero; now <= TimeSpan.FromMinutes(1); now += Settings.RetryInterval)
            role.Tick(now, _effects);

        Assert.InRange(_effects.Items.Count(e => e.Message is Decide), 3, 3 * 15); // 240 times each without backoff
        TakeSerial(role);
    }

    [Theory(DisplayName = "Finished commits should not fill a participant, and their acknowledgements should back off: ")]
    [MemberData(nameof(Protocols))]
    public void Commits_should_leave_room_at_a_participant(CommitProtocol protocol)
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        for (var serial = 1; serial <= 3; serial++)
        {
            Prepare(role, New(serial, protocol));
            Receive(role, Coordinator, new Decide(New(serial, protocol), Decision.Commit));
        }

        Assert.Equal(3, role.Branches.Count);
        _effects.Clear();
        for (var now = TimeSpan.Zero; now <= TimeSpan.FromMinutes(1); now += Settings.RetryInterval)
            role.Tick(now, _effects);
        Assert.InRange(_effects.Items.Count(e => e.Message is Acknowledged), 3, 3 * 15);

        Receive(role, Coordinator, new Prepare(New(9, protocol), Operation));

        Assert.IsType<PrepareBranch>(_effects.Items[^1].Outcome);
    }

    [Fact(DisplayName = "A participant should drop finished aborts when it recovers an older checkpoint")]
    public void A_participant_should_keep_no_abort()
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);

        role.Recover(new ParticipantCheckpoint([new BranchSnapshot(New(1, CommitProtocol.PaxosCommit), Operation, BranchState.Done,
            Decision.Abort)],
            [], [], []));

        Assert.Empty(role.Branches);
    }

    [Fact(DisplayName = "An acceptor should answer a late vote with the abort, or with Unknown if it has forgotten the transaction")]
    public void An_acceptor_should_tell_of_an_abort()
    {
        var role = new AcceptorRole(Node, Settings with { MaxOutcomes = 1 });
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        foreach (var serial in new[] { 1, 2 })
            Receive(role, Coordinator, new ForgetVotes(New(serial, CommitProtocol.PaxosCommit), Decision.Abort, "why"));
        _effects.Clear();

        foreach (var serial in new[] { 1, 2 })
            Receive(role, At("a"), new ProposeVote(New(serial, CommitProtocol.PaxosCommit), Vote.Yes, null));

        Assert.Equal([new Unknown(New(1, CommitProtocol.PaxosCommit)), new Decide(New(2, CommitProtocol.PaxosCommit), Decision.Abort)],
            _effects.Items.Select(e => e.Message));
    }

    [Theory(DisplayName = "Resolving a transaction should stop when all nodes that answer have forgotten it: ")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public void The_search_for_what_is_forgotten_should_end(CommitProtocol protocol)
    {
        var role = NewCoordinators();
        var transaction = New(5, protocol) with { Coordinator = new NodeId("n2") };
        Receive(role, RoleAddress.Client(Id), new Ask(Id, ++_requests, transaction));
        for (var now = TimeSpan.Zero; now <= 2 * Settings.Patience; now += Settings.RetryInterval)
        {
            _effects.Clear();
            role.Tick(now, _effects);
            foreach (var asked in _effects.Items.Where(e => e.Message is NeedDecision or PrepareVotes && e.To != At("b")
                && e.To.Role != Role.Coordinator).ToList())
                role.Receive(now, asked.To, new Unknown(transaction), _effects);
        }

        Assert.Empty(role.Active);
    }

    [Theory(DisplayName = "A coordinator should resolve a transaction at an acceptor's request, even with a low MaxActive")]
    [InlineData(1)]
    [InlineData(2)]
    public void A_coordinator_should_take_up_what_an_acceptor_asks_for(int room)
    {
        var role = NewCoordinators(Settings with { MaxActive = room });
        var left = New(TakeSerial(role), CommitProtocol.PaxosCommit);

        Receive(role, new RoleAddress(Role.CommitAcceptor, "n2"), new NeedDecision(left));

        Assert.Equal([left], role.Active.Select(c => c.Transaction));
    }

    [Fact(DisplayName = "In-doubt transactions should stay at a participant and count against its limit while nobody answers")]
    public void A_participant_in_doubt_should_keep_a_transaction()
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        foreach (var serial in new[] { 1, 2 })
            Prepare(role, New(serial, CommitProtocol.PaxosCommit));

        Receive(role, Coordinator, new Prepare(New(3, CommitProtocol.PaxosCommit), Operation));

        Assert.Equal(2, role.Branches.Count);
        Assert.All(role.Branches, b => Assert.True(b.IsInDoubt));
    }

    private static ClientId Id => new("c");

    private static RoleAddress At(string participant) => new(Role.Participant, participant);

    private static Transaction New(long serial, CommitProtocol protocol) =>
        new(new($"t{serial}"), serial, protocol, Node, ["a", "b"], protocol == CommitProtocol.PaxosCommit ? [.. Acceptors] : [], serial);

    private CoordinatorRole NewCoordinators(CommitSettings? limits = null)
    {
        var settings = limits ?? Settings;
        var role = new CoordinatorRole(Node, [Node], settings, new CoordinatorState(Node, settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        return role;
    }

    private void CommitWithoutB(CoordinatorRole role, Transaction transaction)
    {
        Receive(role, RoleAddress.Client(Id), new Run(Id, ++_requests, transaction, [Operation, Operation], TimeSpan.FromSeconds(5)));
        foreach (var acceptor in transaction.Acceptors)
        {
            Receive(role, new RoleAddress(Role.CommitAcceptor, acceptor.Value), new Collected(transaction,
                [.. transaction.Participants.Select(p =>
                    new Core.SinglePaxos.Proposal(VoteValue.InstanceOf(transaction, p), VoteValue.Of(Vote.Yes, null)))]));
        }

        foreach (var participant in transaction.Participants)
            Receive(role, At(participant), new Voted(transaction, Vote.Yes, null));
        foreach (var participant in transaction.Participants)
            Receive(role, At(participant), new Core.AtomicCommit.ThreePhase.PreCommitAcknowledged(transaction));
        Receive(role, At("a"), new Acknowledged(transaction, Decision.Commit));
    }

    private long TakeSerial(CoordinatorRole role)
    {
        _effects.Clear();
        Receive(role, RoleAddress.Client(Id), new TakeSerial(Id, ++_requests));
        return Assert.Single(_effects.Items.Select(e => e.Message).OfType<SerialTaken>()).Serial;
    }

    private void Prepare(ParticipantRole role, Transaction transaction)
    {
        Receive(role, Coordinator, new Prepare(transaction, Operation));
        role.Answer(TimeSpan.Zero, transaction.Id, Vote.Yes, null, _effects);
    }

    private void Receive(IRole role, RoleAddress from, IMessage message) => role.Receive(TimeSpan.Zero, from, message, _effects);
}
