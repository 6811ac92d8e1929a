using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

public sealed class OverloadSpec
{
    private static readonly NodeId First = LeaderRoleOfThree.Members[0];
    private static readonly NodeId Second = LeaderRoleOfThree.Members[1];
    private static readonly RoleAddress OwnLearner = RoleAddress.Learner(First);
    private static readonly RoleAddress Client = RoleAddress.Client(LeaderRoleOfThree.Client);

    private readonly LeaderRoleOfThree _node = new(new GroupSettings { MaxPendingEntries = 3, MaxPendingBytes = 400, MaxQuestions = 2 });

    public OverloadSpec() => _node.Establish();

    [Fact]
    public void A_client_should_be_told_once_when_the_queue_is_full_and_what_came_before_be_done()
    {
        _node.Ask(Request(1));

        var effects = _node.Ask(Request(2), Request(3), Request(4), Request(5), Request(6));

        Assert.Equal((Client, (IMessage)new Overloaded(Taken: 3)), Assert.Single(effects.Select(e => (e.To, e.Message!))));
        _node.Accept(First, 1);
        Assert.Equal([2, 3, 4], Proposed(_node.Accept(Second, 1)));
    }

    [Fact]
    public void Commands_that_may_be_slow_should_be_admitted_only_as_fast_as_they_are_applied()
    {
        static Command Slow(int sequence) => Request(sequence) with { Body = new Acquire("x", Waits: true) { OwnerId = 1 } };
        var node = new LeaderRoleOfThree();
        node.Establish();
        node.Ask([.. Enumerable.Range(1, ProposalDeduplicator.MaxSlow).Select(Slow)]);
        node.Accept(First, 2);
        node.Accept(Second, 2);

        Assert.Contains(new Overloaded(Taken: 1), node.Ask(Request(1000), Slow(1001)).Select(e => e.Message));
        node.Receive(OwnLearner, new Applied(new LogIndex(2), IsWhole: false, []));
        Assert.Contains(new Overloaded(Taken: 2), node.Ask(Slow(1001), Slow(1002), Slow(1003)).Select(e => e.Message));
    }

    [Fact]
    public void A_queue_should_be_full_by_its_bytes_too_but_take_one_command_of_any_size()
    {
        var large = Request(2) with { Body = new Acquire(new string('x', 400), Waits: true) };
        _node.Ask(Request(1));

        Assert.Empty(_node.Ask(large));
        Assert.Equal(new Overloaded(Taken: 0), Assert.Single(_node.Ask(Request(3))).Message);
    }

    [Fact]
    public void A_request_that_is_pending_or_in_flight_should_not_be_proposed_again()
    {
        _node.Ask(Request(1));
        _node.Ask(Request(2));

        Assert.Empty(_node.Ask(Request(1, acknowledged: 0), Request(2)));
        Assert.Equal(2, _node.Role.Requests.Count);
        _node.Accept(First, 1);
        Assert.Equal([2], Proposed(_node.Accept(Second, 1)));
    }

    [Fact]
    public void A_request_that_is_asked_again_after_it_was_chosen_should_be_proposed_again_to_be_answered()
    {
        _node.Ask(Request(1));
        _node.Accept(First, 1);
        _node.Accept(Second, 1);

        Assert.Equal([1], Proposed(_node.Ask(Request(1))));
        Assert.Equal(1, _node.Role.Requests.Count);
    }

    [Fact]
    public void A_request_that_an_earlier_ballot_proposed_should_be_proposed_again()
    {
        _node.Ask(Request(1));
        _node.Receive(RoleAddress.Acceptor(Second), new Reject(_node.Ballot, new Ballot(_node.Ballot.Round + 1, Second)));
        _node.Tick(20, () => _node.Hear(Ballot.Zero, isContent: false));
        _node.Establish();

        Assert.Equal([1], Proposed(_node.Ask(Request(1))));
    }

    [Fact]
    public void Another_attempt_to_open_a_session_should_wait_for_the_first()
    {
        _node.Ask(Open(1));

        Assert.Empty(_node.Ask(Open(2)));
        _node.Accept(First, 1);
        _node.Accept(Second, 1);
        Assert.NotEmpty(_node.Ask(Open(3)));
    }

    [Fact]
    public void A_question_beyond_the_limit_should_be_refused()
    {
        _node.Receive(Client, Query(1));
        _node.Receive(Client, Query(2));

        Assert.Equal((Client, (IMessage)new Overloaded(Taken: 0)),
            Assert.Single(_node.Receive(Client, Query(3)).Select(e => (e.To, e.Message!))));
    }

    [Fact]
    public void A_query_that_any_node_may_answer_should_be_refused_too_when_the_learner_has_too_many()
    {
        Assert.All(Enumerable.Range(1, 2), id => Assert.Single(_node.Receive(Client, Eventual(id)), e => e.Message is AnswerClient));

        Assert.Equal((Client, (IMessage)new Overloaded(Taken: 0)),
            Assert.Single(_node.Receive(Client, Eventual(3)).Select(e => (e.To, e.Message!))));

        _node.Receive(OwnLearner, new LearnerDone(1));
        Assert.IsType<AnswerClient>(Assert.Single(_node.Receive(Client, Eventual(4))).Message);
        Assert.IsType<Overloaded>(Assert.Single(_node.Receive(Client, Eventual(5))).Message);
    }

    [Fact]
    public void Queries_that_any_node_may_answer_should_not_keep_a_leader_from_what_only_it_can_do()
    {
        _node.Receive(Client, Eventual(1));
        _node.Receive(Client, Eventual(2));

        Assert.DoesNotContain(_node.Receive(Client, Query(3)), e => e.Message is Overloaded);
        _node.Accept(First, 0);
        Assert.Contains(_node.Accept(Second, 0), e => e.Message is AnswerClient { Asked: Query { Id: 3 } });
    }

    [Fact]
    public void What_a_learner_was_asked_before_it_started_again_should_take_no_room()
    {
        _node.Receive(Client, Eventual(1));
        _node.Receive(Client, Eventual(2));

        _node.Receive(OwnLearner, new LearnerStarted());

        Assert.IsType<AnswerClient>(Assert.Single(_node.Receive(Client, Eventual(3))).Message);
    }

    [Fact]
    public void A_learner_should_say_when_it_has_done_what_it_was_asked()
    {
        var table = new SessionTable(new LockTable(TableLimits.Standard));
        var members = Quorum.Majority(LeaderRoleOfThree.Members);
        var settings = new GroupSettings();
        var learner = new ReplicaRole(First, settings, new Learner(First, members, settings, table, new SnapshotTransfer()), table);
        var effects = new Effects();
        var alive = new KeepAlive(LeaderRoleOfThree.Client, new SessionId(1), 1, []);

        learner.Receive(TimeSpan.Zero, RoleAddress.Proposer(First), new AnswerClient(LogIndex.Zero, Eventual(1), 7), effects);
        learner.Receive(TimeSpan.Zero, RoleAddress.Proposer(First), new AnswerClient(new LogIndex(1), Eventual(2), 8), effects);
        learner.Receive(TimeSpan.Zero, RoleAddress.Proposer(First), new AnswerClient(LogIndex.Zero, alive, 9), effects);

        Assert.Equal([7, 9], effects.Items.Select(e => e.Message).OfType<LearnerDone>().Select(d => d.Number));
        learner.Receive(TimeSpan.Zero, RoleAddress.Acceptor(First), new Chosen(LogIndex.Zero, Fingerprint.Empty, [Open(1)]), effects);
        Assert.Equal([7, 9, 8], effects.Items.Select(e => e.Message).OfType<LearnerDone>().Select(d => d.Number));
    }

    [Fact]
    public void A_vote_for_more_than_was_proposed_should_not_count_nor_end_the_leader()
    {
        _node.Ask(Request(1));

        Assert.Empty(_node.Accept(Second, 7));
        Assert.True(_node.Role.IsEstablished);
        Assert.NotEmpty(_node.Accept(First, 1).Concat(_node.Accept(Second, 1)));
    }

    public static TheoryData<object> Unsound
    {
        get
        {
            var (client, stranger, longName) = (LeaderRoleOfThree.Client, new ClientId("stranger"), new string('x', 513));
            return
            [
                new ClientCommands(client, [new ExpireSession(new SessionId(5))]),
                new ClientCommands(client, [new OpenSession(stranger, 1, TimeSpan.FromSeconds(1))]),
                new ClientCommands(client, [new CloseSession(stranger, new SessionId(5))]),
                new ClientCommands(client, [Request(1) with { Body = new Acquire(longName, Waits: true) }]),
                new ClientCommands(new ClientId(new string('c', 129)), [Request(1)]),
                new KeepAlive(client, new SessionId(5), 1, [.. Enumerable.Range(0, 1025).Select(i => (long)i)]),
                new LockQuery(client, 1, longName, "", IsLinearizable: true),
                new LockQuery(client, 1, null, longName, IsLinearizable: false),
                new StatusQuery(new ClientId(""), 1),
            ];
        }
    }

    [Theory]
    [MemberData(nameof(Unsound))]
    public void What_no_sound_client_sends_should_be_dropped(object message)
    {
        Assert.Empty(_node.Receive(Client, (ClientMessage)message));
        Assert.Equal((0, 0), (_node.Role.Requests.Count, _node.Role.WaitingQuestions));
    }

    private static SessionRequest Request(long sequence, long acknowledged = 0) => LeaderRoleOfThree.Request(sequence, acknowledged);

    private static OpenSession Open(long nonce) => new(LeaderRoleOfThree.Client, nonce, TimeSpan.FromSeconds(1));

    private static LockQuery Query(long id) => new(LeaderRoleOfThree.Client, id, null, "", IsLinearizable: true);

    private static LockQuery Eventual(long id) => Query(id) with { IsLinearizable = false };

    /// <summary>The sequence numbers of the requests that the second member is asked to accept.</summary>
    private static IEnumerable<int> Proposed(IEnumerable<Effect> effects) => effects.Where(e => e.To == RoleAddress.Acceptor(Second))
        .Select(e => e.Message).OfType<Accept>().SelectMany(a => a.Entries).OfType<SessionRequest>().Select(r => (int)r.Sequence);
}
