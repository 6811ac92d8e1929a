using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Members;
using Xunit;
using Ask = Akka.Consensus.Core.AtomicCommit.Ask;
using NeedDecision = Akka.Consensus.Core.AtomicCommit.NeedDecision;
using Prepare = Akka.Consensus.Core.AtomicCommit.Prepare;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>No role guesses the outcome of a transaction that it may have forgotten. These tests retain two outcomes.</summary>
public sealed class ForgottenTransactionSpec
{
    private static readonly NodeId Node = new("n1");
    private static readonly RoleAddress Coordinator = new(Role.Coordinator, "n1");
    private static readonly Operation Operation = new(1, "o", Value.Of("do it"));
    private static readonly CommitSettings Settings = new() { MaxOutcomes = 2, MaxOutcomeWaiters = 3 };

    private readonly Effects _effects = new();
    private long _requests;

    [Theory(DisplayName = "A participant should neither execute nor refuse a transaction that it may have forgotten: ")]
    [InlineData(Vote.Yes)]
    [InlineData(Vote.No)]
    [InlineData(Vote.ReadOnly)]
    public void A_participant_should_not_carry_out_or_refuse_what_it_may_have_forgotten(Vote vote)
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        for (var serial = 1; serial <= 4; serial++)
            Execute(role, New(serial), vote);
        var again = new ParticipantRole("a", Settings, isOneJournal: true);
        again.Recover(role.CreateCheckpoint());

        foreach (var participant in new[] { role, again })
        {
            Assert.IsType<Unknown>(AnswerTo(participant, new Prepare(New(1), Operation)));
            Assert.IsType<Unknown>(AnswerTo(participant, new NeedDecision(New(1))));
        }

        Assert.DoesNotContain(_effects.Items, e => e.Kind is EffectKind.Persist or EffectKind.Tell);
    }

    [Fact(DisplayName = "A participant that voted read-only should answer Unknown, so that it does not appear to be in doubt")]
    public void A_participant_that_has_left_should_not_be_taken_for_one_in_doubt()
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        Execute(role, New(1), Vote.ReadOnly);

        Assert.IsType<Unknown>(AnswerTo(role, new NeedDecision(New(1))));
    }

    [Fact(DisplayName = "A participant should accept a transaction that is newer than all forgotten ones")]
    public void A_participant_should_take_a_younger_transaction()
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        for (var serial = 1; serial <= 4; serial++)
            Execute(role, New(serial), Vote.Yes);

        role.Receive(TimeSpan.Zero, Coordinator, new Prepare(New(5), Operation), _effects);

        Assert.IsType<PrepareBranch>(Assert.Single(_effects.Items).Outcome);
    }

    [Theory(DisplayName =
        "A coordinator should not begin or abort a possibly forgotten transaction, but report it forgotten if all forgot it: ")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_coordinator_should_neither_begin_nor_call_aborted_what_it_may_have_forgotten(bool runs)
    {
        var role = NewCoordinators();
        for (var serial = 1; serial <= 4; serial++)
        {
            Receive(role, Client, new Run(Id, ++_requests, New(TakeSerial(role)), [Operation, Operation], TimeSpan.FromSeconds(5)));
            foreach (var participant in new[] { "a", "b" })
                Receive(role, At(participant), new Voted(New(serial), Vote.Yes, null));
            foreach (var participant in new[] { "a", "b" })
                Receive(role, At(participant), new Acknowledged(New(serial), Decision.Commit));
        }

        _effects.Clear();
        Receive(role, Client, runs ? new Run(Id, 99, New(1), [Operation, Operation], TimeSpan.FromSeconds(5)) : new Ask(Id, 99, New(1)));
        Assert.DoesNotContain(_effects.Items, e => e.Message is Prepare or Outcome);
        Receive(role, At("a"), new Waiting(New(1).Id));
        Receive(role, At("a"), new Unknown(New(1)));
        Assert.DoesNotContain(_effects.Items, e => e.Message is Outcome or OutcomeForgotten);
        Receive(role, At("b"), new Unknown(New(1)));

        Assert.Equal(99, Assert.Single(_effects.Items.Select(e => e.Message).OfType<OutcomeForgotten>()).Number);
    }

    [Fact(DisplayName = "A coordinator's checkpoint should record which transactions may have been forgotten")]
    public void A_coordinator_should_keep_what_it_may_have_forgotten()
    {
        var memory = new CoordinatorState(Node, Settings);
        for (var serial = 1; serial <= 20; serial++)
            memory.Close(TransactionResult.Of(New(serial), Decision.Abort), _effects);
        var again = new CoordinatorState(Node, Settings);

        again.Recover(_effects.Items.Select(e => e.Event).OfType<CoordinatorCheckpoint>().Last());

        Assert.True(again.MayHaveForgotten(New(1)));
        Assert.False(again.MayHaveForgotten(New(21)));
    }

    [Fact(DisplayName = "An acceptor's checkpoint should record which transactions may have been forgotten")]
    public void An_acceptor_should_keep_what_it_may_have_forgotten()
    {
        var memory = new VoteState(Settings);
        for (var serial = 1; serial <= 2000; serial++)
        {
            var transaction = NewPaxos(serial);
            memory.Begin(transaction);
            memory.Vote(Ballot.Zero, [new(VoteValue.InstanceOf(transaction, "a"), VoteValue.Of(Vote.Yes, null))], _effects);
            memory.End(transaction, new VotesEnded(VoteValue.NameOf(transaction), transaction.SerialNumber, Decision.Commit, null),
                _effects);
            memory.DropEnded(_effects);
        }

        var again = new VoteState(Settings);
        again.Recover(_effects.Items.Select(e => e.Event).OfType<VotesCheckpoint>().Last());

        Assert.True(again.MayHaveForgotten(NewPaxos(1)));
        Assert.False(again.MayHaveForgotten(NewPaxos(2001)));
    }

    [Fact(DisplayName = "Forgotten serial numbers of many coordinators should use bounded space and never appear new")]
    public void Marks_of_many_coordinators_should_be_few()
    {
        var forgotten = new ForgottenSerials();
        for (var i = 1; i <= 10 * ForgottenSerials.MaxCoordinators; i++)
            forgotten.Add(new SerialNumber(new NodeId($"x{i}"), i));

        Assert.InRange(forgotten.Items.Count, 1, ForgottenSerials.MaxCoordinators + 1);
        Assert.All(Enumerable.Range(1, 10 * ForgottenSerials.MaxCoordinators),
            i => Assert.True(forgotten.MayInclude(new SerialNumber(new NodeId($"x{i}"), i))));
        Assert.False(forgotten.MayInclude(new SerialNumber(new NodeId("x1"), 2)));
    }

    [Fact(DisplayName = "Two Paxos Commit leaders that preempt each other should back off for a random time")]
    public void Two_leaders_that_refuse_each_other_should_give_way()
    {
        var waits = Enumerable.Range(1, 2).Select(seed => WaitAfterRefusal((ulong)seed)).ToList();

        Assert.All(waits, w => Assert.True(w > TimeSpan.Zero));
        Assert.NotEqual(waits[0], waits[1]);
    }

    /// <summary>The time, to the millisecond, that a rejected leader waits before its next prepare.</summary>
    private TimeSpan WaitAfterRefusal(ulong seed)
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        var transaction = NewPaxos(TakeSerial(role));
        Receive(role, At("a"), new NeedDecision(transaction));
        var ballot = _effects.Items.Select(e => e.Message).OfType<PrepareVotes>().Last().Prepare.Ballot;
        Receive(role, new RoleAddress(Role.CommitAcceptor, "n1"),
            new Core.SinglePaxos.Reject(ballot,
                [new(VoteValue.InstanceOf(transaction, "a"), new Ballot(ballot.Round + 5, new NodeId("n2")))]));
        _effects.Clear();
        for (var now = TimeSpan.Zero; ; now += TimeSpan.FromMilliseconds(1))
        {
            role.Tick(now, _effects);
            if (_effects.Items.Any(e => e.Message is PrepareVotes))
                return now;
        }
    }

    [Fact(DisplayName = "A transaction that was never begun should be reported as aborted at once")]
    public void What_was_never_begun_should_be_called_aborted_at_once()
    {
        var role = NewCoordinators();
        Receive(role, Client, new Ask(Id, 99, New(TakeSerial(role))));

        Assert.Equal(Decision.Abort, Assert.Single(_effects.Items.Select(e => e.Message).OfType<Outcome>()).Decision);
    }

    [Fact(DisplayName = "A coordinator should limit the number of waiting requests and expire them")]
    public void A_coordinator_should_keep_no_more_requests_waiting_than_it_has_room_for()
    {
        var role = NewCoordinators();
        var transaction = New(TakeSerial(role));
        Receive(role, Client, new Run(Id, ++_requests, transaction, [Operation, Operation], TimeSpan.FromDays(1)));
        for (var i = 0; i < 100; i++)
            Receive(role, Client, new Ask(Id, ++_requests, transaction));
        Assert.Equal(Settings.MaxOutcomeWaiters, role.Waiting);

        role.Tick(Settings.Patience, _effects);

        Assert.Equal(0, role.Waiting);
    }

    [Fact(DisplayName = "An acceptor should not take part in a transaction that it may have forgotten")]
    public void An_acceptor_should_take_no_part_in_what_it_may_have_forgotten()
    {
        var role = NewAcceptor();
        for (var serial = 1; serial <= 4; serial++)
            Receive(role, Coordinator, new ForgetVotes(NewPaxos(serial), Decision.Commit, null));
        _effects.Clear();

        Receive(role, At("a"), new ProposeVote(NewPaxos(1), Vote.Yes, null));
        Receive(role, Coordinator, new PrepareVotes(NewPaxos(1), new(new Ballot(1, Node), [VoteValue.InstanceOf(NewPaxos(1), "a")])));

        Assert.All(_effects.Items, e => Assert.IsType<Unknown>(e.Message));
        Assert.Equal(2, _effects.Items.Count);
    }

    [Fact(DisplayName = "An acceptor that never receives ForgetVotes should ask the coordinator to finish the transaction")]
    public void An_acceptor_that_is_never_told_should_have_the_transaction_finished()
    {
        var role = NewAcceptor();
        foreach (var participant in new[] { "a", "b" })
            Receive(role, At(participant), new ProposeVote(NewPaxos(1), Vote.Yes, null));
        _effects.Clear();

        role.Tick(Settings.MaxVoteAge, _effects);

        Assert.Equal((Coordinator, new NeedDecision(NewPaxos(1))),
            Assert.Single(_effects.Items.Select(e => (e.To, e.Message as NeedDecision))));
    }

    [Fact(DisplayName = "A Paxos Commit participant in doubt should abort only when a majority of acceptors answers Unknown")]
    public void A_participant_in_doubt_should_abort_when_a_majority_does_not_know()
    {
        var role = new ParticipantRole("a", Settings, isOneJournal: true);
        var transaction = NewPaxos(1) with { Acceptors = [Node, new("n2"), new("n3")] };
        role.Receive(TimeSpan.Zero, Coordinator, new Prepare(transaction, Operation), _effects);
        role.Answer(TimeSpan.Zero, transaction.Id, Vote.Yes, null, _effects);

        role.Receive(TimeSpan.Zero, new RoleAddress(Role.CommitAcceptor, "n1"), new Unknown(transaction), _effects);
        role.Receive(TimeSpan.Zero, new RoleAddress(Role.CommitAcceptor, "n1"), new Unknown(transaction), _effects);
        Assert.True(role.Find(transaction.Id)!.IsInDoubt);
        role.Receive(TimeSpan.Zero, new RoleAddress(Role.CommitAcceptor, "n3"), new Unknown(transaction), _effects);

        Assert.Equal(Decision.Abort, Assert.Single(_effects.Items.Select(e => e.Outcome).OfType<FinishBranch>()).Decision);
    }

    [Fact(DisplayName = "A coordinator that reported a transaction as unknown should not begin it after a crash")]
    public void What_was_called_unknown_should_not_be_begun_after_a_crash()
    {
        var role = NewCoordinators();
        var late = New(TakeSerial(role));
        for (var i = 0; i <= Settings.MaxOutcomes; i++)
            role.State.End(TransactionResult.Of(NewPaxos(TakeSerial(role)), Decision.Commit, null), _effects);
        Receive(role, At("a"), new NeedDecision(late));
        Assert.IsType<Unknown>(_effects.Items[^1].Message);

        var again = NewCoordinators();
        foreach (var stored in _effects.Items.Select(e => e.Event).OfType<IEvent>())
            again.Recover(stored);
        Receive(again, Client, new Run(Id, 99, late, [Operation, Operation], TimeSpan.FromSeconds(1)));

        Assert.IsType<Resolver>(Assert.Single(again.Active));
    }

    [Fact]
    public void A_leader_should_ask_the_acceptors_if_only_the_participants_have_forgotten()
    {
        var role = NewCoordinators();
        var late = NewPaxos(TakeSerial(role));
        Receive(role, Client, new Run(Id, 99, late, [.. late.Participants.Select(_ => Operation)], TimeSpan.FromSeconds(1)));

        foreach (var participant in late.Participants)
            Receive(role, At(participant), new Unknown(late));

        Assert.False(Assert.Single(role.Active).IsForgotten);
    }

    [Fact(DisplayName = "A coordinator that only assigns serial numbers should compact its journal too")]
    public void Serial_numbers_alone_should_lead_to_a_checkpoint()
    {
        var state = new CoordinatorState(Node, Settings);

        var serials = Enumerable.Range(0, 4000).Select(_ => state.NextSerial(_effects)).ToList();

        Assert.Equal(serials[^1], Assert.IsType<CoordinatorCheckpoint>(_effects.Items[^1].Event).Round);
    }

    [Fact(DisplayName = "A Paxos Commit leader that cannot decide should stop sending Waiting")]
    public void A_leader_that_cannot_decide_should_stop_telling_others_to_wait()
    {
        var role = NewCoordinators();
        var need = new NeedDecision(NewPaxos(TakeSerial(role)));
        Receive(role, At("a"), need);
        Assert.IsType<Waiting>(_effects.Items[^1].Message);
        _effects.Clear();

        role.Receive(Settings.SuspicionTimeout, At("a"), need, _effects);

        Assert.Empty(_effects.Items);
    }

    [Fact(DisplayName = "A client should take its serial number from another node if the first stays overloaded")]
    public void A_client_should_take_its_serial_number_elsewhere()
    {
        var (settings, take, other) = (new ClientSettings(), new TakeSerial(Id, 1), Coordinator with { Name = "n2" });
        var client = new RequestClient(settings);
        client.Ask(TimeSpan.Zero, [new(Coordinator, take), new(other, take)], TimeSpan.FromHours(1), _effects);

        for (var retry = 1; retry <= 10; retry++)
        {
            client.Receive(Coordinator, new Overloaded(Taken: 0), _effects);
            client.Tick(retry * settings.RetryInterval, _effects);
        }

        Assert.Contains(other, _effects.Items.Select(e => e.To));
    }

    private static ClientId Id => new("c");

    private static RoleAddress Client => RoleAddress.Client(Id);

    private static RoleAddress At(string participant) => new(Role.Participant, participant);

    private static Transaction New(long serial) => new(new($"t{serial}"), serial, CommitProtocol.TwoPhase, Node, ["a", "b"], [], serial);

    private static Transaction NewPaxos(long serial) => New(serial) with { Protocol = CommitProtocol.PaxosCommit, Acceptors = [Node] };

    private CoordinatorRole NewCoordinators()
    {
        var role = new CoordinatorRole(Node, [Node], Settings, new CoordinatorState(Node, Settings), seed: 1);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        return role;
    }

    private AcceptorRole NewAcceptor()
    {
        var role = new AcceptorRole(Node, Settings);
        Receive(role, RoleAddress.Acceptor(Node), new VotingStatus(IsAdmitted: true));
        return role;
    }

    private long TakeSerial(CoordinatorRole role)
    {
        Receive(role, Client, new TakeSerial(Id, ++_requests));
        return _effects.Items.Select(e => e.Message).OfType<SerialTaken>().Last().Serial;
    }

    private static void Execute(ParticipantRole role, Transaction transaction, Vote vote)
    {
        var effects = new Effects();
        role.Receive(TimeSpan.Zero, Coordinator, new Prepare(transaction, Operation), effects);
        role.Answer(TimeSpan.Zero, transaction.Id, vote, "why", effects);
        if (vote != Vote.Yes)
            return;
        role.Receive(TimeSpan.Zero, Coordinator, new Decide(transaction, Decision.Commit), effects);
        role.Receive(TimeSpan.Zero, Coordinator, new Forget(transaction.Id), effects);
    }

    private static IMessage? AnswerTo(ParticipantRole role, IMessage message)
    {
        var effects = new Effects();
        role.Receive(TimeSpan.Zero, Coordinator, message, effects);
        return Assert.Single(effects.Items, e => e.Event is not Refused { Reason: Expiry.SealReason }).Message;
    }

    private void Receive(IRole role, RoleAddress from, IMessage message) => role.Receive(TimeSpan.Zero, from, message, _effects);
}
