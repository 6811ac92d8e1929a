using System.Globalization;
using System.Text;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Sessions;

/// <summary>The memory that clients use on each replica is limited in bytes: per session, per client and in total.</summary>
public sealed class TableUsageSpec
{
    private const int KiB = 1024;

    private readonly SessionTable _table = new(new LockTable(new TableLimits
    {
        SessionsOfClient = 3,
        BytesOfSession = 200 * KiB,
        AnswerBytesOfSession = 4 * KiB,
        BytesOfClient = 300 * KiB,
        Bytes = 500 * KiB,
    }));

    private readonly Effects _effects = new();
    private long _index;

    private SessionUsage Usage => _table.Locks.Usage;

    [Fact(DisplayName = "A session should stay within its byte limit, however few its requests, and learn which limit it reached")]
    public void A_session_should_hold_no_more_bytes_than_it_may()
    {
        var session = Open("c");
        var held = 0;
        Answer? answer;
        for (answer = Wide(session, 1); answer is Granted; answer = Wide(session, ++held + 1))
            Assert.True(Usage.LocksOf(session) <= 200 * KiB);

        Assert.Equal(new TooManyRequests(TableLimit.BytesOfSession), answer);
        Assert.Equal(held, _table.Locks.Count);
        Assert.InRange(held, 1, 4);
        Assert.True(Usage.LocksOf(session) > 100 * KiB);
    }

    [Fact(DisplayName = "The default limits should cap a session at 32 MiB when each request has 64 long names")]
    public void The_limits_of_every_group_should_bound_a_session()
    {
        var table = new SessionTable(new LockTable(TableLimits.Standard));
        table.Apply(new LogIndex(1), new OpenSession(new ClientId("c"), 1, TimeSpan.FromSeconds(10)), _effects);
        var session = new SessionId(1);
        for (var sequence = 1; sequence <= 2000; sequence++)
            table.Apply(new LogIndex(1 + sequence), new SessionRequest(session, sequence, sequence - 1, WideRequest(session, sequence)),
                _effects);

        Assert.InRange(table.Locks.Usage.LocksOf(session), 31 * KiB * KiB, 32 * KiB * KiB);
        Assert.InRange(table.Locks.Count, 300, 500);
    }

    [Fact(DisplayName = "The default limits should let a session hold 16,384 locks with names of maximum length")]
    public void The_limits_of_every_group_should_allow_plain_locks()
    {
        var table = new SessionTable(new LockTable(TableLimits.Standard));
        table.Apply(new LogIndex(1), new OpenSession(new ClientId("c"), 1, TimeSpan.FromSeconds(10)), _effects);
        for (var sequence = 1; sequence <= 16_384; sequence++)
        {
            table.Apply(new LogIndex(1 + sequence), new SessionRequest(new SessionId(1), sequence, sequence - 1,
                new Acquire(sequence.ToString("D512", CultureInfo.InvariantCulture), false)), _effects);
        }

        Assert.Equal(16_384, table.Locks.Count);
    }

    [Fact(DisplayName = "The sessions of one client should share its byte limit and not affect other clients")]
    public void The_sessions_of_one_client_should_share_a_limit()
    {
        var (first, second) = (Open("greedy"), Open("greedy"));
        var other = Open("other");
        for (var sequence = 1; Wide(first, sequence) is Granted; sequence++)
            Assert.True(Usage.BytesOf(new ClientId("greedy")) <= 300 * KiB);
        var answer = Wide(second, 1);
        for (var sequence = 2; answer is Granted; sequence++)
            answer = Wide(second, sequence);

        Assert.Equal(new TooManyRequests(TableLimit.BytesOfClient), answer);
        Assert.IsType<Granted>(Wide(other, 1));
    }

    [Fact(DisplayName = "All sessions should share the total byte limit, and ended sessions should free their space")]
    public void All_sessions_should_share_a_limit()
    {
        var sessions = Enumerable.Range(1, 4).Select(i => Open($"c{i}")).ToList();
        var refused = sessions.Select(session =>
        {
            var sequence = 1;
            while (Wide(session, sequence) is Granted)
                sequence++;
            return Answered(session, sequence);
        }).ToList();

        Assert.Equal(new TooManyRequests(TableLimit.Bytes), refused[^1]);
        Assert.True(Usage.Bytes <= 501 * KiB);
        Apply(new CloseSession(new ClientId("c1"), sessions[0]));
        Assert.IsType<Granted>(Wide(sessions[^1], 100));
        foreach (var session in sessions)
            Apply(new ExpireSession(session));
        Assert.Equal(0, Usage.Bytes);
    }

    [Fact(DisplayName = "A client should be refused sessions beyond its own limit, with the reason, and not affect other clients")]
    public void A_client_should_have_no_more_sessions_than_it_may()
    {
        var first = Open("c");
        Open("c");
        Open("c");

        var refused = Assert.Single(Apply(new OpenSession(new ClientId("c"), 7, TimeSpan.FromSeconds(10))));
        Assert.Equal(new SessionRefused(7, TableLimit.SessionsOfClient), refused);
        Open("d");
        Apply(new ExpireSession(first));
        Open("c");
    }

    [Fact(DisplayName = "Delayed locks should count against the client that lost them until the delay ends")]
    public void Locks_that_are_kept_back_should_count_for_their_client()
    {
        var client = new ClientId("greedy");
        for (var round = 0; round < 10; round++)
        {
            var session = Open("greedy");
            for (var sequence = 1; Ask(session, sequence,
                WideRequest(session, sequence) with { Delay = TimeSpan.FromDays(1) }) is Granted; sequence++)
                Assert.True(Usage.BytesOf(client) <= 300 * KiB);
            Apply(new ExpireSession(session));
        }

        Assert.InRange(Usage.BytesOf(client), 200 * KiB, 300 * KiB);
        Assert.Equal(Usage.Bytes, Usage.BytesOf(client));
        Assert.IsType<Granted>(Wide(Open("other"), 1));
        foreach (var delay in _table.Locks.Delays.ToList())
            Apply(new EndDelay(delay.Token, delay.At));
        Assert.Equal(0, Usage.BytesOf(client));
    }

    [Fact(DisplayName = "Release notes should use at most half of the byte limit of the receiving session")]
    public void Notes_should_leave_half_of_the_room_to_whoever_gets_them()
    {
        var (giver, taker) = (Open("giver"), Open("taker"));
        var noted = 0;
        for (var i = 1; i <= 60; i++)
        {
            var name = $"lock {i}";
            var token = Assert.IsType<Granted>(Ask(giver, 2 * i - 1, new Acquire(name, true), acknowledged: 2 * i - 2)).Token;
            Assert.IsType<Queued>(Ask(taker, i, new Acquire(name, true), acknowledged: i - 1));
            Ask(giver, 2 * i, new Release(name, 2 * i - 1, token) { Note = new string('n', LockRequest.MaxTextLength) },
                acknowledged: 2 * i - 1);
            noted += _table.Locks.GrantOf(new RequestId(taker, i))!.Note is null ? 0 : 1;
        }

        Assert.InRange(noted, 1, 59);
        Assert.IsType<Granted>(Wide(taker, 61));
    }

    [Fact(DisplayName = "A request should wait until acknowledgements free space for its answer, unless it is the oldest unanswered")]
    public void A_request_without_room_for_its_answer_should_wait()
    {
        var session = Open("c");
        var name = new string('x', ResourceName.MaxBytes);
        Ask(session, 1, new Acquire(name, true) { Mode = LockMode.Permits, Count = 1, Permits = 2 });
        var sequence = 2L;
        while (Ask(session, sequence, new Acquire(name, true)) is Mismatch)
            sequence++;

        Assert.Null(Answered(session, sequence));
        Assert.InRange(Usage.AnswersOf(session), 4 * KiB, 6 * KiB);
        Assert.Null(Ask(session, sequence + 1, new Acquire("y", true)));
        Assert.IsType<Mismatch>(Ask(session, sequence, new Acquire(name, true), acknowledged: sequence - 1));
        Assert.IsType<Granted>(Ask(session, sequence + 1, new Acquire("y", true)));
    }

    [Fact(DisplayName = "A session should still be able to release locks, one request at a time, when the table is full")]
    public void What_is_held_should_be_given_back_when_there_is_no_room()
    {
        var honest = Open("honest");
        var token = Assert.IsType<Granted>(Ask(honest, 1, new Acquire("x", true))).Token;
        foreach (var session in ((string[])["a", "b", "c", "d"]).Select(Open).ToList())
            FillUp(session);

        Assert.InRange(Usage.Bytes, 500 * KiB, 502 * KiB);
        Assert.Null(Ask(honest, 3, new Acquire("y", true), acknowledged: 1));
        Assert.IsType<Released>(Ask(honest, 2, new Release("x", 1, token), acknowledged: 1));
    }

    [Fact(DisplayName = "A session ended by an operator should lose all locks, with their delays, and the operator should be named")]
    public void A_session_that_an_operator_ends_should_lose_all()
    {
        var (victim, operators) = (Open("victim"), Open("operator"));
        Ask(victim, 1, new Acquire("x", true));
        Ask(victim, 2, new Acquire("kept", true) { Delay = TimeSpan.FromSeconds(5) });
        Ask(operators, 1, new Acquire("x", true));
        _table.ClearEvents();

        var told = Apply(new SessionRequest(operators, 2, 0, new EndSession(victim, "on-call")), out var ended);

        Assert.Equal(victim, ended?.Session);
        Assert.Contains(new SessionEnded(victim) { By = "on-call", Applied = new LogIndex(_index) }, told);
        Assert.Equal(new EndSessionAnswer(true), Assert.Single(AnswersTo(told, operators, 2)));
        Assert.Single(AnswersTo(told, operators, 1).OfType<Granted>());
        Assert.Null(_table.Find(victim));
        Assert.Equal(["kept"], _table.Locks.Delays.Select(d => d.Name));
        var happened = Assert.Single(_table.Events, e => e.Kind == LockEventKind.Ended);
        Assert.Equal((victim, "on-call"), (happened.Owner.Session, happened.Text));
        Assert.Contains(_table.Events, e => e is { Kind: LockEventKind.Lost, Name: "x" });
    }

    [Fact(DisplayName = "Ending a session should report whether it was open, and a retry should get the same answer")]
    public void An_operator_should_be_told_of_a_session_that_is_not_open()
    {
        var (victim, operators) = (Open("victim"), Open("operator"));

        Assert.Equal(new EndSessionAnswer(false), Ask(operators, 1, new EndSession(new SessionId(999), "on-call")));
        Assert.Equal(new EndSessionAnswer(true), Ask(operators, 2, new EndSession(victim, "on-call"), acknowledged: 0));
        Assert.Equal(new EndSessionAnswer(true), Ask(operators, 2, new EndSession(victim, "on-call"), acknowledged: 0));
        Assert.Equal(new EndSessionAnswer(false), Ask(operators, 3, new EndSession(victim, "on-call"), acknowledged: 0));
    }

    [Fact(DisplayName = "An operator that ends its own session should receive SessionEnded")]
    public void An_operator_may_end_his_own_session()
    {
        var operators = Open("operator");

        var told = Apply(new SessionRequest(operators, 1, 0, new EndSession(operators, "on-call")), out var ended);

        Assert.Equal(operators, ended?.Session);
        Assert.Equal(new SessionEnded(operators) { By = "on-call", Applied = new LogIndex(_index) }, Assert.Single(told));
        Assert.Equal(0, Usage.Bytes);
    }

    [Theory(DisplayName = "The counted bytes should be at least the snapshot size, for text in any script")]
    [InlineData('x')]
    [InlineData('ж')]
    [InlineData('鎖')]
    public void What_is_counted_should_be_no_less_than_a_snapshot_takes(char letter)
    {
        string Text(int most, int bytes) => new(letter, Math.Min(most, bytes / Encoding.UTF8.GetByteCount([letter])));
        var (holder, other) = (Open(Text(ClientId.MaxLength, int.MaxValue)), Open("other"));
        var word = Text(LockRequest.MaxTextLength, int.MaxValue);
        var name = Text(ResourceName.MaxBytes, ResourceName.MaxBytes);
        var token = Assert.IsType<Granted>(Ask(holder, 1, new Acquire(name, true) { Value = word, Delay = TimeSpan.FromDays(1) })).Token;
        for (var i = 2; i <= 20; i++)
            Ask(holder, i, new Acquire($"{i}", true) { Value = word, Delay = TimeSpan.FromDays(1) });
        Ask(other, 1, new Acquire(name, true) { Value = word });
        Ask(other, 2, new Acquire(name, false) { Value = word });
        AssertCounted();
        Ask(other, 3, new ForceRelease(name, token, word));
        AssertCounted();
        Apply(new ExpireSession(holder));
        AssertCounted();
    }

    [Fact(DisplayName = "A snapshot should fit in one database row, even with the largest possible excess over the total limit")]
    public void A_snapshot_should_fit_into_one_row()
    {
        var limits = TableLimits.Standard;
        var largestAnswer = Footprint.Of(new Deadlock(new string('鎖', LockRequest.MaxTextLength)));

        Assert.InRange(limits.Bytes + limits.BytesOfSession + limits.Sessions * largestAnswer, 0, 900_000_000);
    }

    [Fact(DisplayName = "Revocations should always be recorded, and the operator's name only while there is space")]
    public void What_an_operator_says_should_not_go_beyond_the_limit()
    {
        var (victim, operators) = (Open("victim"), Open("operator"));
        List<FencingToken> tokens = [.. Enumerable.Range(1, 300).Select(i =>
            Assert.IsType<Granted>(Ask(victim, i, new Acquire($"{i}", true), acknowledged: i - 1)).Token)];

        for (var i = 1; i <= tokens.Count; i++)
            Assert.IsType<Released>(Ask(operators, i, new ForceRelease($"{i}", tokens[i - 1], new string('o', LockRequest.MaxTextLength)),
                acknowledged: i - 1));

        Assert.InRange(Usage.Bytes, 400 * KiB, 501 * KiB);
        Assert.Equal(300, _table.Revoked);
    }

    [Fact(DisplayName = "Lock delays should have their own limit, reserved at acquire, and not block requests without a delay")]
    public void Delays_should_have_a_limit_of_their_own()
    {
        var table = new SessionTable(new LockTable(new TableLimits { DelayBytesOfClient = 20 * KiB, DelayBytes = 50 * KiB }));
        var delay = TimeSpan.FromDays(1);
        var index = 0L;
        Answer? Ask(SessionId session, long sequence, TimeSpan delay)
        {
            var effects = new Effects();
            table.Apply(new LogIndex(++index),
                new SessionRequest(session, sequence, sequence - 1, new Acquire($"{session} {sequence}", true) { Delay = delay }), effects);
            table.Answer(effects);
            return AnswersTo(effects.Items.Select(e => e.Message!), session, sequence).Single();
        }

        var refused = new List<Answer?>();
        for (var client = 1; client <= 4; client++)
        {
            table.Apply(new LogIndex(++index), new OpenSession(new ClientId($"c{client}"), 1, TimeSpan.FromSeconds(10)), new Effects());
            var session = new SessionId(index);
            var sequence = 1L;
            while (Ask(session, sequence, delay) is Granted)
                sequence++;
            refused.Add(Ask(session, sequence + 1, delay));
            table.Apply(new LogIndex(++index), new ExpireSession(session), new Effects());
        }

        Assert.Equal([TableLimit.DelayBytesOfClient, TableLimit.DelayBytesOfClient, TableLimit.DelayBytes, TableLimit.DelayBytes],
            refused.Select(r => Assert.IsType<TooManyRequests>(r).Limit));
        Assert.InRange(table.Locks.Usage.Delays, 49 * KiB, 50 * KiB);
        Assert.Equal(table.Locks.Usage.Delays, table.Locks.Usage.Bytes);
        table.Apply(new LogIndex(++index), new OpenSession(new ClientId("other"), 1, TimeSpan.FromSeconds(10)), new Effects());
        Assert.IsType<Granted>(Ask(new SessionId(index), 1, TimeSpan.Zero));
        foreach (var kept in table.Locks.Delays.ToList())
            table.Apply(new LogIndex(++index), new EndDelay(kept.Token, kept.At), new Effects());
        Assert.Equal(0, table.Locks.Usage.Delays);
    }

    private void AssertCounted()
    {
        var writer = new StateWriter();
        _table.Write(writer);
        Assert.InRange(writer.ToArray().Length, 0, Usage.Bytes);
    }

    /// <summary>Acquires locks up to the limit, then sends requests until there is no space for an answer.</summary>
    private void FillUp(SessionId session)
    {
        var sequence = 0L;
        while (Ask(session, ++sequence, new Acquire($"{session} {sequence}", true), acknowledged: sequence - 1) is Granted)
            Assert.True(Usage.Bytes <= 500 * KiB);
        while (Usage.Bytes < 500 * KiB && Ask(session, ++sequence, new Acquire("more", true)) is not null)
            Assert.True(Usage.AnswersOf(session) <= 5 * KiB);
    }

    private SessionId Open(string client)
    {
        Assert.IsType<SessionOpened>(Assert.Single(Apply(new OpenSession(new ClientId(client), 1, TimeSpan.FromSeconds(10)))));
        return new SessionId(_index);
    }

    /// <summary>64 names of 512 bytes.</summary>
    private static Acquire WideRequest(SessionId session, long sequence)
    {
        string Name(int place) =>
            string.Create(CultureInfo.InvariantCulture, $"{session} {sequence} {place} ").PadRight(ResourceName.MaxBytes, '.');
        return new Acquire(Name(0),
            true)
        { Others = [.. Enumerable.Range(1, Acquire.MaxDemands - 1).Select(i => new LockDemand(Name(i)))] };
    }

    private Answer? Wide(SessionId session, long sequence) => Ask(session, sequence, WideRequest(session, sequence));

    private Answer? Ask(SessionId session, long sequence, Request body, long? acknowledged = null) =>
        AnswersTo(Apply(new SessionRequest(session, sequence, acknowledged ?? (body is Acquire { Others.Count: > 0 } ? sequence - 1 : 0),
            body)), session, sequence)
            .LastOrDefault();

    /// <summary>The stored answer of a request; null if it has none.</summary>
    private Answer? Answered(SessionId session, long sequence) => Ask(session, sequence, new CancelAcquire("", 0));

    private static IEnumerable<Answer> AnswersTo(IEnumerable<IMessage> told, SessionId session, long sequence) =>
        told.OfType<SessionAnswers>().SelectMany(a => a.Items).Where(a => a.Session == session && a.Sequence == sequence)
            .Select(a => a.Answer);

    private List<IMessage> Apply(Command command) => Apply(command, out _);

    private List<IMessage> Apply(Command command, out SessionView? ended)
    {
        _effects.Clear();
        ended = _table.Apply(new LogIndex(++_index), command, _effects);
        _table.Answer(_effects);
        return [.. _effects.Items.Select(e => e.Message!)];
    }
}
