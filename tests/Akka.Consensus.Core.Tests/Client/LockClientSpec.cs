using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

public sealed partial class LockClientSpec
{
    private static readonly ClientSettings Settings = new()
    {
        SessionTimeToLive = TimeSpan.FromSeconds(10),
        ClockDrift = 0.01,
        MinBackoff = TimeSpan.FromMilliseconds(100),
        MaxOperations = 3,
        MaxQueries = 2,
    };

    private static readonly ClientId Self = new("c");
    private static readonly SessionId Session = new(7);
    private static readonly RoleAddress Node = RoleAddress.Learner(new NodeId("n1"));

    private readonly LockClient _client = new(Self, default, Settings, new Backoff(Settings, seed: 1));
    private readonly Effects _effects = new();
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Fact]
    public void A_session_should_be_opened_with_the_first_acquire()
    {
        Tick();
        Assert.Empty(_effects.Items);

        Acquire(1);

        Assert.IsType<OpenSession>(Assert.Single(Commands()));
    }

    [Fact]
    public void A_granted_lock_should_be_told_with_its_token()
    {
        Hold(1, sequence: 1, token: 30);

        Assert.Equal([new Acquired(1, new FencingToken(30), Session) { Sequence = 1 }], Told());
    }

    [Fact]
    public void What_was_seen_should_be_the_highest_index_of_any_answer_and_outlast_the_session()
    {
        Hold(1, sequence: 1, token: 30);
        Receive(Answer(2, new Released()) with { Applied = new LogIndex(40) });
        _client.Receive(_now, RoleAddress.Learner(new NodeId("n2")), new LockQueryAnswer(9, [], true) { Applied = new LogIndex(35) },
            _effects);

        Pass(10);

        Assert.Null(_client.Session);
        Assert.Equal(new LogIndex(40), _client.Seen);
    }

    [Fact]
    public void After_a_pause_beyond_the_deadline_the_first_word_should_be_that_the_lock_is_lost()
    {
        Hold(1, sequence: 1, token: 30);
        Acquire(2);
        Clear();

        Pass(10);
        Receive(Answer(2, new Granted(new FencingToken(31))));

        Assert.Equal([new Lost(1, LossReason.SessionEnded),
            new NotAcquired(2, AcquireFailure.SessionLost) { Unresolved = new RequestId(Session, 2) }], Told());
    }

    [Fact]
    public void A_grant_that_comes_after_the_deadline_should_not_be_believed()
    {
        Open();
        Acquire(1);
        Clear();

        Pass(9.81);
        Receive(Answer(1, new Granted(new FencingToken(30))));

        Assert.Equal([new NotAcquired(1, AcquireFailure.SessionLost) { Unresolved = new RequestId(Session, 1) }], Told());
    }

    [Fact]
    public void A_session_whose_opening_took_its_whole_time_should_count_for_nothing()
    {
        Acquire(1);
        var nonce = Assert.IsType<OpenSession>(Assert.Single(Commands())).Nonce;
        Pass(10);

        Receive(new SessionOpened(Session, nonce));

        Assert.Null(_client.Session);
    }

    [Fact]
    public void A_request_should_be_sent_until_it_is_answered()
    {
        Open();
        Acquire(1);
        var first = Assert.Single(Requests());
        Clear();

        Pass(0.41);
        Assert.Equal(first, Assert.Single(Requests()));
        Receive(Answer(1, new Queued(1)));
        Clear();

        Pass(0.41);
        Assert.Empty(Requests());
    }

    [Fact]
    public void A_cancelled_acquire_that_is_granted_all_the_same_should_be_released()
    {
        Open();
        Acquire(1);
        _client.Cancel(_now, 1, _effects);
        Clear();

        Receive(Answer(1, new Granted(new FencingToken(30))));

        Assert.Empty(Told());
        Assert.Equal(new Release("x", 1, new FencingToken(30)), Assert.Single(Requests(), r => r.Body is Release).Body);
    }

    [Fact]
    public void A_cancelled_acquire_should_be_unfinished_until_its_release_is_confirmed()
    {
        Open();
        Acquire(1);
        _client.Cancel(_now, 1, _effects);
        Assert.Equal((true, false), (_client.HasUnfinished("x"), _client.HasUnfinished("y")));

        Receive(Answer(1, new Granted(new FencingToken(30))));
        Assert.True(_client.HasUnfinished("x"));

        Receive(Answer(Requests().Single(r => r.Body is Release).Sequence, new Released()));
        Assert.False(_client.HasUnfinished("x"));
    }

    [Fact]
    public void A_wait_that_took_too_long_should_end_and_be_taken_back()
    {
        Open();
        _client.Acquire(_now, 1, new Acquire("x", Waits: true), new AcquireTerms { Timeout = TimeSpan.FromSeconds(1) }, _effects);
        Flush();
        Receive(Answer(1, new Queued(1)));
        Clear();

        Pass(1.01);

        Assert.Equal([new NotAcquired(1, AcquireFailure.TimedOut) { Unresolved = new RequestId(Session, 1) }], Told());
        Assert.IsType<CancelAcquire>(Assert.Single(Requests()).Body);
    }

    [Fact(DisplayName = "An acquire with a short timeout should wait for the group's first answer, even if that takes longer")]
    public void Who_does_not_want_to_wait_long_should_hear_whether_somebody_has_it()
    {
        Open();
        Acquire(1, waitFor: 0.05);
        Acquire(2, waitFor: 0.05);
        Clear();

        Pass(0.5);
        Assert.Empty(Told());
        Receive(Answer(1, new Queued(1)));
        Receive(Answer(2, new Granted(new FencingToken(30))));
        Tick();

        Assert.Equal(
            [
                new AcquireQueued(1, 1),
                new Acquired(2, new FencingToken(30), Session) { Sequence = 2 },
                new NotAcquired(1, AcquireFailure.TimedOut) { Unresolved = new RequestId(Session, 1) },
            ], Told());
    }

    [Fact(DisplayName = "An acquire should fail as Unavailable after AnswerWithin, however short its wait timeout is")]
    public void A_group_that_does_not_answer_should_be_unavailable()
    {
        Acquire(1, waitFor: 0.05);
        Clear();

        Pass(4.9);
        Assert.Empty(Told());
        Pass(0.1);

        Assert.Equal([new NotAcquired(1, AcquireFailure.Unavailable)], Told());
    }

    [Fact]
    public void Whoever_has_called_close_should_not_be_told_of_a_lock_any_more()
    {
        Open();
        Acquire(1);
        _client.Close(_now, _effects);
        Clear();

        Receive(Answer(1, new Granted(new FencingToken(30))));
        Receive(new SessionEnded(Session));

        Assert.Equal([new NotAcquired(1, AcquireFailure.SessionLost) { Unresolved = new RequestId(Session, 1) }, new Closed(true)], Told());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public void A_close_should_be_unconfirmed_if_the_session_only_expires_at_the_client(int secondsBefore)
    {
        Hold(1, sequence: 1, token: 30);
        Pass(secondsBefore);

        _client.Close(_now, _effects);
        Pass(10);

        Assert.Equal([new Closed(IsConfirmed: false)], Told().OfType<Closed>());
    }

    [Fact]
    public void A_holder_should_need_ticks_only_from_its_next_keep_alive_or_request()
    {
        Hold(1, sequence: 1, token: 30);
        Assert.Equal(Settings.KeepAliveInterval, _client.QuietFor(_now));

        Pass(Settings.KeepAliveInterval.TotalSeconds);
        Assert.Equal(TimeSpan.Zero, _client.QuietFor(_now));

        Receive(new KeepAliveAnswer(Session, 1));
        Assert.Equal(Settings.KeepAliveInterval, _client.QuietFor(_now));

        Acquire(2);
        Assert.Equal(TimeSpan.Zero, _client.QuietFor(_now));
    }

    [Fact]
    public void Answers_of_an_earlier_session_should_be_ignored()
    {
        Open();
        Acquire(1);
        Clear();

        Receive(new SessionAnswers([new SessionAnswer(new SessionId(3), 1, new Granted(new FencingToken(3)))]));

        Assert.Empty(Told());
    }

    [Fact]
    public void The_node_that_answered_should_be_asked_next()
    {
        Open();
        Clear();

        Acquire(1);

        Assert.Equal(RoleAddress.Proposer(Node.Node), _effects.Items.Single(e => e.Message is ClientCommands).To);
    }

    [Fact]
    public void When_nobody_leads_a_request_should_be_asked_again_soon_and_of_any_node()
    {
        Open();
        Acquire(1);
        Clear();

        Receive(new Unavailable(null));
        Pass(0.11);

        Assert.Equal(RoleAddress.Proposer(LockClient.AnyNode), Assert.Single(_effects.Items, e => e.Message is ClientCommands).To);
    }

    [Fact(DisplayName = "A session ended by an operator should report the operator, and the next acquire should open a new one")]
    public void Who_loses_a_session_to_an_operator_should_be_told()
    {
        Hold(1, sequence: 1, token: 30);
        Acquire(2);
        Clear();

        Receive(new SessionEnded(Session) { By = "on-call" });

        Assert.Equal(
            [
                new Lost(1, LossReason.SessionEnded) { By = "on-call" },
                new NotAcquired(2, AcquireFailure.SessionLost) { Detail = "on-call", Unresolved = new RequestId(Session, 2) },
            ], Told());
        Clear();
        Acquire(3);
        Assert.IsType<OpenSession>(Assert.Single(Commands()));
    }

    [Fact(DisplayName = "Only a revocation should open a session as an operator")]
    public void Who_takes_something_away_should_open_a_session_as_an_operator()
    {
        _client.Revoke(_now, 1, new EndSession(new SessionId(3), "me"), TimeSpan.FromSeconds(1), _effects);
        Flush();
        Assert.True(Commands().OfType<OpenSession>().Single().IsOperators);
        Pass(2);
        Clear();

        Acquire(2);

        Assert.False(Commands().OfType<OpenSession>().Single().IsOperators);
    }

    [Fact(DisplayName = "Ending a session should report whether it was open")]
    public void Who_ends_a_session_should_be_told_whether_it_was_open()
    {
        Open();
        _client.Revoke(_now, 1, new EndSession(new SessionId(3), "on-call"), TimeSpan.FromSeconds(1), _effects);
        _client.Revoke(_now, 2, new EndSession(new SessionId(4), "on-call"), TimeSpan.FromSeconds(1), _effects);
        Clear();

        Receive(Answer(1, new EndSessionAnswer(true)));
        Receive(Answer(2, new EndSessionAnswer(false)));

        Assert.Equal([new ForceReleaseEnded(1, true), new ForceReleaseEnded(2, false)], Told());
    }

    [Fact]
    public void A_client_that_is_told_the_leader_should_go_there_although_a_keep_alive_is_overdue()
    {
        var leader = new NodeId("n2");
        Hold(1, sequence: 1, token: 30);
        Pass(Settings.KeepAliveInterval.TotalSeconds);
        Pass(Settings.RetryInterval.TotalSeconds);
        Acquire(2);
        Clear();

        Receive(new Unavailable(leader));

        Assert.Equal([(leader, nameof(ClientCommands)), (leader, nameof(KeepAlive))],
            _effects.Items.Select(e => (e.To.Node, e.Message!.GetType().Name)));
    }

    /// <summary>Operation 900 opens the session and is cancelled, so that the sequence numbers of a test begin at 1.</summary>
    private void Open()
    {
        Acquire(900);
        var nonce = Commands().OfType<OpenSession>().Single().Nonce;
        _client.Cancel(_now, 900, _effects);
        Clear();
        Receive(new SessionOpened(Session, nonce));
    }

    private void Hold(long operation, long sequence, long token)
    {
        Open();
        Acquire(operation);
        Clear();
        Receive(Answer(sequence, new Granted(new FencingToken(token))));
    }

    private void Acquire(long operation)
    {
        _client.Acquire(_now, operation, new Acquire("x", Waits: true), default, _effects);
        Flush();
    }

    private void Acquire(long operation, double waitFor)
    {
        var terms = new AcquireTerms { Timeout = TimeSpan.FromSeconds(waitFor), AnswerWithin = TimeSpan.FromSeconds(5) };
        _client.Acquire(_now, operation, new Acquire("x", Waits: true), terms, _effects);
        Flush();
    }

    private void Receive(IMessage message)
    {
        _client.Receive(_now, Node, message, _effects);
        Flush();
    }

    private void Pass(double seconds)
    {
        _now += TimeSpan.FromSeconds(seconds);
        Tick();
    }

    private void Tick() => _client.Tick(_now, _effects);

    private void Flush() => _client.Flush(_now, _effects);

    private void Clear() => _effects.Clear();

    private static SessionAnswers Answer(long sequence, Answer answer) => new([new SessionAnswer(Session, sequence, answer)]);

    private IEnumerable<Command> Commands() => _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands);

    private IEnumerable<SessionRequest> Requests() => Commands().OfType<SessionRequest>();

    private IEnumerable<IOutcome> Told() => _effects.Items.Where(e => e.Outcome is not null).Select(e => e.Outcome!);
}
