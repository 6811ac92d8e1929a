using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Sessions;

public sealed class SessionTableSpec
{
    private static readonly ClientId Client = new("c");

    private readonly SessionTable _table = new(new LockTable(new TableLimits { Sessions = 3 }));
    private readonly Effects _effects = new();
    private long _index;

    [Fact]
    public void A_session_should_be_named_after_the_index_that_opened_it()
    {
        _index = 6;

        var opened = Assert.IsType<SessionOpened>(Assert.Single(Apply(new OpenSession(Client, 3, TimeSpan.FromSeconds(1)))));

        Assert.Equal(new SessionOpened(new SessionId(7), 3), opened);
    }

    [Fact]
    public void A_session_beyond_the_limit_should_be_refused_until_another_ends()
    {
        var first = Open();
        Open();
        Open();

        Assert.Equal(new SessionRefused(9, TableLimit.Sessions), Assert.Single(Apply(new OpenSession(Client, 9, TimeSpan.FromSeconds(1)))));
        Assert.Equal(3, _table.Count);

        Apply(new ExpireSession(first));
        Open();
    }

    [Fact]
    public void The_last_sessions_that_there_are_should_be_for_operators_who_can_end_others()
    {
        var limits = new TableLimits { Sessions = 512 };
        var table = new SessionTable(new LockTable(limits));
        var last = Enumerable.Range(1, 600).Select(i => Open(i, isOperators: false)).Where(m => m is SessionOpened).ToList();

        Assert.Equal(510, last.Count);
        var operators = Assert.IsType<SessionOpened>(Open(601, isOperators: true)).Session;
        table.Apply(new LogIndex(602), new SessionRequest(operators, 1, 0, new EndSession(((SessionOpened)last[0]).Session, "me")),
            _effects);
        Assert.Equal(510, table.Count);
        Assert.IsType<SessionOpened>(Open(603, isOperators: true));
        Assert.IsType<SessionOpened>(Open(604, isOperators: true));
        Assert.IsType<SessionRefused>(Open(605, isOperators: true));

        IMessage Open(int index, bool isOperators)
        {
            _effects.Clear();
            table.Apply(new LogIndex(index),
                new OpenSession(new ClientId($"c{index}"), 1, TimeSpan.FromSeconds(1)) { IsOperators = isOperators }, _effects);
            return _effects.Items[^1].Message!;
        }
    }

    [Fact]
    public void What_a_session_held_that_its_client_has_lost_should_be_lost_and_not_released()
    {
        var session = Open();
        Apply(new SessionRequest(session, 1, 0, new Acquire("x", Waits: true)));
        _table.ClearEvents();

        Assert.Equal(new SessionEnded(session) { Applied = new LogIndex(_index + 1) },
            Assert.Single(Apply(new CloseSession(Client, session) { IsLost = true })));

        Assert.Equal([LockEventKind.Expired, LockEventKind.Lost], _table.Events.Select(e => e.Kind));
    }

    [Fact]
    public void Many_answers_should_come_in_messages_that_a_remote_frame_can_carry()
    {
        var session = Open();
        for (var sequence = 1; sequence <= 600; sequence++)
            _table.Apply(new LogIndex(++_index), new SessionRequest(session, sequence, 0, new Acquire("x", true)), _effects);

        _table.Answer(_effects);

        var told = _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().Select(a => a.Items).ToList();
        Assert.Equal([256, 256, 88], told.Select(t => t.Count));
        Assert.Equal(Enumerable.Range(1, 600).Select(i => (long)i), told.SelectMany(t => t).Select(a => a.Sequence));
    }

    [Fact]
    public void A_retry_should_get_the_first_answer_and_change_nothing()
    {
        var session = Open();
        var first = Ask(session, 1, 0, new Acquire("x", true));

        var again = Ask(session, 1, 0, new Acquire("x", true));

        Assert.Equal(first, again);
        Assert.Empty(_table.Locks.WaitingFor("x"));
    }

    [Fact]
    public void A_retry_after_its_answer_was_acknowledged_should_be_left_alone()
    {
        var session = Open();
        var token = Granted(Ask(session, 1, 0, new Acquire("x", true)));
        Ask(session, 2, 1, new Release("x", 1, token));

        Assert.Empty(Ask(session, 1, 0, new Acquire("x", true)));
        Assert.Empty(_table.Locks.View(null, ""));
    }

    [Fact]
    public void A_request_beyond_the_window_should_be_left_alone()
    {
        var session = Open();

        Assert.Empty(Ask(session, TableLimits.Standard.Window + 1, 0, new Acquire("x", true)));
        Assert.NotEmpty(Ask(session, TableLimits.Standard.Window + 1, 1, new Acquire("x", true)));
    }

    [Fact]
    public void A_request_of_a_session_that_is_gone_should_have_no_answer()
    {
        var session = Open();
        Apply(new ExpireSession(session));

        Assert.Empty(Ask(session, 1, 0, new Acquire("x", true)));
        Assert.Empty(_table.Locks.View(null, ""));
    }

    [Fact]
    public void An_acquire_that_comes_after_its_cancel_should_find_that_it_was_taken_back()
    {
        var session = Open();
        Ask(session, 2, 0, new CancelAcquire("x", 1));

        var answer = Assert.Single(Ask(session, 1, 0, new Acquire("x", true)));

        Assert.IsType<Cancelled>(answer.Answer);
        Assert.Empty(_table.Locks.View(null, ""));
    }

    [Fact]
    public void A_cancel_should_not_change_the_answer_that_an_acquire_has_had()
    {
        var (holder, waiter) = (Open(), Open());
        Ask(holder, 1, 0, new Acquire("x", true));
        var queued = Ask(waiter, 1, 0, new Acquire("x", true));
        Ask(waiter, 2, 0, new CancelAcquire("x", 1));

        Assert.Equal(queued, Ask(waiter, 1, 0, new Acquire("x", true)));
        Assert.Empty(_table.Locks.WaitingFor("x"));
    }

    [Fact]
    public void The_end_of_a_session_should_tell_it_and_the_waiter_that_is_granted()
    {
        var (holder, waiter) = (Open(), Open());
        Ask(holder, 1, 0, new Acquire("x", true));
        Ask(waiter, 1, 0, new Acquire("x", true));

        var told = Apply(new ExpireSession(holder));

        Assert.Contains(new SessionEnded(holder) { Applied = new LogIndex(_index) }, told);
        var granted = Assert.Single(told.OfType<SessionAnswers>().SelectMany(a => a.Items));
        Assert.Equal((waiter, 1L), (granted.Session, granted.Sequence));
        Assert.IsType<Granted>(granted.Answer);
    }

    [Fact]
    public void Closing_a_session_that_is_gone_should_say_that_it_is()
    {
        var session = Open();
        Apply(new CloseSession(Client, session));

        Assert.Equal(new SessionEnded(session) { Applied = new LogIndex(_index + 1) },
            Assert.Single(Apply(new CloseSession(Client, session))));
    }

    [Fact]
    public void A_witness_should_learn_from_its_first_command_that_the_session_has_ended()
    {
        var (session, witness) = (Open(), new ClientId("witness"));

        _table.Apply(new LogIndex(++_index), new CloseSession(witness, session) { IsLost = true }, _effects);

        Assert.Equal([RoleAddress.Client(Client), RoleAddress.Client(witness)],
            _effects.Items.Where(effect => effect.Message is SessionEnded).Select(effect => effect.To));
    }

    [Fact]
    public void A_reminder_should_be_bounded_in_bytes()
    {
        var (holder, waiter) = (Open(), Open());
        var token = Granted(Ask(holder, 1, 0, new Acquire("x", true)));
        Ask(waiter, 1, 0, new Acquire("x", true));
        Apply(new SessionRequest(holder, 2, 0, new Release("x", 1, token) { Note = new string('€', Request.MaxTextLength) }));

        _table.Remind(waiter, [.. Enumerable.Repeat(1L, KeepAlive.MaxWaiting)]);
        _table.Answer(_effects);

        var told = _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items);
        Assert.InRange(told.Sum(a => a.Answer.Size), Pieces.MaxBytes / 2, Pieces.MaxBytes);
    }

    [Fact]
    public void A_client_should_be_reminded_of_what_it_was_granted_and_of_nothing_else()
    {
        var (holder, waiter) = (Open(), Open());
        var token = Granted(Ask(holder, 1, 0, new Acquire("x", true)));
        Ask(waiter, 1, 0, new Acquire("x", true));

        _table.Remind(holder, [1, 2]);
        _table.Remind(waiter, [1]);
        _table.Answer(_effects);

        var told = _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items);
        Assert.Equal([new SessionAnswer(holder, 1, new Granted(token))], told);
    }

    [Fact(DisplayName = "Revoked locks should count against the table limits until their client acknowledges the revocation")]
    public void Locks_that_were_taken_away_should_count_until_their_client_knows()
    {
        var table = new SessionTable(new LockTable(new TableLimits { RequestsOfSession = 5, Requests = 8 }));
        var index = 0L;
        SessionId[] sessions = [Opened(), Opened()];
        var sequences = new long[2];
        for (var i = 0; i < 100; i++)
        {
            Apply(i % 2, new Acquire("x", Waits: false));
            if (table.Locks.HoldersOf("x").Any())
                Apply(i % 2, new ForceRelease("x", table.Locks.HoldersOf("x").First().Token, "operator"));
        }

        Assert.Equal((8, 0), (table.Revoked, table.Locks.Count));
        Assert.All(sessions, s => Assert.InRange(table.RequestsOf(s), 3, 5));
        Assert.IsType<TooManyRequests>(Apply(0, new Acquire("x", Waits: false)));

        // The session's first acquire has sequence number 1. Releasing it acknowledges the revocation.
        Assert.Equal(new NotHeld(), Apply(0, new Release("x", 1, default)));
        Assert.IsType<Granted>(Apply(0, new Acquire("x", Waits: false)));

        Answer Apply(int client, Request body)
        {
            var (session, sequence) = (sessions[client], ++sequences[client]);
            table.Apply(new LogIndex(++index), new SessionRequest(session, sequence, sequence - 1, body), _effects);
            table.Answer(_effects);
            var answers = _effects.Items.Select(e => e.Message).OfType<SessionAnswers>().SelectMany(a => a.Items).ToList();
            _effects.Clear();
            return answers.Single(a => a.Session == session && a.Sequence == sequence).Answer;
        }

        SessionId Opened()
        {
            table.Apply(new LogIndex(++index), new OpenSession(Client, 1, TimeSpan.FromSeconds(1)), new Effects());
            return new SessionId(index);
        }
    }

    [Theory(DisplayName = "A client that acknowledges requests that it never sent should not affect other clients")]
    [InlineData(long.MaxValue)]
    [InlineData(long.MaxValue - 1)]
    [InlineData(long.MinValue)]
    public void Any_acknowledgement_should_be_lived_with(long acknowledged)
    {
        var (session, other) = (Open(), Open());
        Ask(session, 1, acknowledged, new Acquire("x", true));
        Ask(session, long.MaxValue, acknowledged, new Acquire("y", true));
        Ask(session, 2, acknowledged, new CancelAcquire("x", 1));

        Assert.Single(Ask(other, 1, 0, new Acquire("z", true)));
        Apply(new ExpireSession(session));
        Assert.Equal(["z"], _table.Locks.Names);
    }

    private SessionId Open() =>
        ((SessionOpened)Apply(new OpenSession(Client, 1, TimeSpan.FromSeconds(1))).Single()).Session;

    private List<SessionAnswer> Ask(SessionId session, long sequence, long acknowledged, Request body) =>
        [.. Apply(new SessionRequest(session, sequence, acknowledged, body)).OfType<SessionAnswers>().SelectMany(a => a.Items)];

    private List<IMessage> Apply(Command command)
    {
        _table.Apply(new LogIndex(++_index), command, _effects);
        _table.Answer(_effects);
        var told = _effects.Items.Select(e => e.Message!).ToList();
        _effects.Clear();
        return told;
    }

    private static FencingToken Granted(List<SessionAnswer> answers) => ((Granted)answers.Single().Answer).Token;
}
