using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

/// <summary>How long and in which session a client holds a lock, and how it handles a revocation.</summary>
public sealed class LockTermsSpec
{
    private static readonly ClientSettings Settings = new();
    private static readonly SessionId Session = new(7);
    private static readonly RoleAddress Node = RoleAddress.Learner(new NodeId("n1"));

    private readonly LockClient _client = new(new ClientId("c"), default, Settings, new Backoff(Settings, seed: 1));
    private readonly Effects _effects = new();
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Fact(DisplayName = "A lock should be lost at its maximum hold time, and the loss reported to the group at once")]
    public void A_lock_should_be_lost_after_its_maximum_hold()
    {
        Hold(new AcquireTerms { MaxHold = TimeSpan.FromSeconds(2) });

        Pass(1.99);
        Assert.Empty(Told());
        Pass(0.01);

        Assert.Equal([new Lost(1, LossReason.HeldTooLong)], Told());
        Assert.Equal(new Release("x", 1, new FencingToken(30)) { IsLost = true }, Assert.Single(Asked()));
        _effects.Clear();
        Pass(1);
        Assert.Empty(Told());
    }

    [Fact(DisplayName = "A lock released after its maximum hold time should count as lost, even before the next tick")]
    public void A_lock_that_is_given_back_too_late_should_be_lost()
    {
        Hold(new AcquireTerms { MaxHold = TimeSpan.FromSeconds(2) });

        _now += TimeSpan.FromSeconds(2);
        _client.Release(_now, 1, "too late for a word", _effects);
        _client.Flush(_now, _effects);

        Assert.Equal([new Lost(1, LossReason.HeldTooLong)], Told());
        Assert.Equal(new Release("x", 1, new FencingToken(30)) { IsLost = true }, Assert.Single(Asked()));
    }

    [Theory(DisplayName = "A session should report locks held too long before it closes, because closing would free them at once")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_session_should_not_be_closed_before_its_losses_are_known(bool isNoticedBefore)
    {
        Hold(new AcquireTerms { MaxHold = TimeSpan.FromSeconds(2) });
        if (isNoticedBefore)
            Pass(2);
        else
            _now += TimeSpan.FromSeconds(2);
        _client.Close(_now, _effects);
        Pass(0);

        Assert.Equal([new Lost(1, LossReason.HeldTooLong)], Told());
        Assert.DoesNotContain(Commands(), c => c is CloseSession);
        Receive(Answer(2, new Released()));
        Pass(0);
        Assert.Contains(Commands(), c => c is CloseSession { IsLost: false });
    }

    [Fact]
    public void A_lock_with_a_delay_should_count_as_lost_when_its_session_is_closed()
    {
        Hold(default);
        _client.Acquire(_now, 2, new Acquire("y", Waits: true) { Delay = TimeSpan.FromSeconds(30) }, default, _effects);
        _client.Flush(_now, _effects);
        Receive(Answer(2, new Granted(new FencingToken(31))));
        _effects.Clear();

        _client.Close(_now, _effects);
        Pass(0);

        Assert.Equal([new Lost(2, LossReason.SessionEnded)], Told());
        Assert.Equal(new Release("y", 2, new FencingToken(31)) { IsLost = true }, Assert.Single(Asked()));
        Assert.DoesNotContain(Commands(), c => c is CloseSession);
    }

    [Fact(DisplayName = "A lock should be lost at the deadline of the lock that it upgrades, whatever its own maximum hold time")]
    public void A_lock_should_be_lost_when_its_part_is()
    {
        Hold(new AcquireTerms { MaxHold = TimeSpan.FromSeconds(5), HoldUntil = _now + TimeSpan.FromSeconds(2) });

        Pass(1.99);
        Assert.Empty(Told());
        Pass(0.01);

        Assert.Equal([new Lost(1, LossReason.HeldTooLong)], Told());
    }

    [Fact(DisplayName = "An owner that loses a lock should cancel its queued acquires before the lock is released")]
    public void An_owner_that_has_lost_a_lock_should_wait_for_none()
    {
        Hold(new AcquireTerms { MaxHold = TimeSpan.FromSeconds(2) });
        _client.Acquire(_now, 2, new Acquire("x", Waits: true) { OwnerId = 3 }, default, _effects);
        _client.Acquire(_now, 3, new Acquire("x", Waits: true) { OwnerId = 4 }, default, _effects);
        _client.Flush(_now, _effects);
        Receive(Answer(2, new Queued(1)));
        Receive(Answer(3, new Queued(2)));
        _effects.Clear();

        Pass(2);

        Assert.Equal(
            [
                new Lost(1, LossReason.HeldTooLong),
                new NotAcquired(2, AcquireFailure.OwnerLost) { Unresolved = new RequestId(Session, 2) },
            ], Told());
        Assert.Equal([new CancelAcquire("x", 2), new Release("x", 1, new FencingToken(30)) { IsLost = true }], Asked());
        _effects.Clear();
        Receive(Answer(2, new Granted(new FencingToken(31))));
        Assert.Empty(Told());
        Assert.Equal(new Release("x", 2, new FencingToken(31)), Assert.Single(Asked()));
    }

    [Fact(DisplayName = "TimeSpan.MaxValue should mean no limit, for both timeouts and hold times")]
    public void The_longest_durations_should_be_no_limits()
    {
        Hold(new AcquireTerms { Timeout = TimeSpan.MaxValue, MaxHold = TimeSpan.MaxValue });
        _client.Revoke(_now, 2, new ForceRelease("y", new FencingToken(1), "ops"), TimeSpan.MaxValue, _effects);
        _client.Ask(_now, new RequestQuery(default, 3, default), TimeSpan.MaxValue, _effects);
        _client.QueryStatus(_now, 4, TimeSpan.MaxValue, _effects);

        Pass(5);

        Assert.Empty(Told());
        Assert.Equal(Session, _client.Session);
    }

    [Fact(DisplayName = "Revocations should count against MaxOperations until they are answered, even after they time out")]
    public void What_is_taken_away_should_count_until_it_is_answered()
    {
        var settings = Settings with { MaxOperations = 3 };
        var client = new LockClient(new ClientId("c"), default, settings, new Backoff(settings, seed: 1));
        for (var operation = 1; operation <= 100; operation++)
        {
            client.Revoke(_now, operation, new ForceRelease("x", new FencingToken(1), "ops"), TimeSpan.FromMilliseconds(1), _effects);
            client.Flush(_now, _effects);
            foreach (var open in _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands)
                .OfType<OpenSession>().ToList())
                client.Receive(_now, Node, new SessionOpened(Session, open.Nonce), _effects);
            _now += TimeSpan.FromMilliseconds(2);
            client.Tick(_now, _effects);
        }

        Assert.InRange(client.UnansweredRequests, 1, 3);
        Assert.Equal(97, Told().OfType<NotAcquired>().Count(n => n.Reason == AcquireFailure.TooManyHere));
        client.Receive(_now, Node, Answer(1, new NotHeld()), _effects);
        Assert.Equal(2, client.Operations);
        Assert.DoesNotContain(Told(), t => t is ForceReleaseEnded);
    }

    [Fact(DisplayName = "A revoked lock should be reported lost once, with the operator's name, and be released")]
    public void A_lock_that_was_taken_away_should_be_lost()
    {
        Hold(default);

        Receive(Answer(1, new Revoked("ops")));
        Assert.Equal([new Lost(1, LossReason.Revoked) { By = "ops" }], Told());
        Assert.Equal(new Release("x", 1, new FencingToken(30)), Assert.Single(Asked()));

        _effects.Clear();
        Receive(Answer(1, new Revoked("ops")));
        Assert.Empty(Told());
    }

    [Fact(DisplayName = "A lock revoked before its grant arrives should not be acquired")]
    public void A_lock_that_was_taken_away_before_the_grant_was_told_should_be_none()
    {
        Ask(default);

        Receive(Answer(1, new Revoked("ops")));
        Receive(Answer(1, new Granted(new FencingToken(30))));

        Assert.Equal([new NotAcquired(1, AcquireFailure.Revoked) { Detail = "ops" }], Told());
    }

    [Fact(DisplayName = "A re-entrant acquire after session loss should fail instead of opening a new session")]
    public void A_re_entrant_acquire_after_session_loss_should_fail()
    {
        Hold(default);
        Pass(10);
        _effects.Clear();

        _client.Acquire(_now, 2, new Acquire("x", Waits: true) { OwnerId = 3 }, new AcquireTerms { Within = Session }, _effects);
        Pass(0);

        Assert.Equal([new NotAcquired(2, AcquireFailure.OwnerLost)], Told());
        Assert.Empty(_effects.Items.Select(e => e.Message).OfType<ClientCommands>());
    }

    [Fact(DisplayName = "A queued acquire should report its position")]
    public void A_place_in_line_should_be_told()
    {
        Ask(default);

        Receive(Answer(1, new Queued(4)));

        Assert.Equal([new AcquireQueued(1, 4)], Told());
    }

    private void Hold(AcquireTerms terms)
    {
        Ask(terms);
        Receive(Answer(1, new Granted(new FencingToken(30))));
        _effects.Clear();
    }

    private void Ask(AcquireTerms terms)
    {
        _client.Acquire(_now, 1, new Acquire("x", Waits: true) { OwnerId = 3 }, terms, _effects);
        _client.Flush(_now, _effects);
        var open = _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands).OfType<OpenSession>()
            .Single();
        Receive(new SessionOpened(Session, open.Nonce));
        _effects.Clear();
    }

    private void Receive(IMessage message)
    {
        _client.Receive(_now, Node, message, _effects);
        _client.Flush(_now, _effects);
    }

    private void Pass(double seconds)
    {
        _now += TimeSpan.FromSeconds(seconds);
        _client.Tick(_now, _effects);
    }

    private static SessionAnswers Answer(long sequence, Answer answer) => new([new SessionAnswer(Session, sequence, answer)]);

    private IEnumerable<Request> Asked() => Commands().OfType<SessionRequest>().Select(r => r.Body);

    private IEnumerable<Command> Commands() =>
        _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands);

    private IEnumerable<IOutcome> Told() => _effects.Items.Where(e => e.Outcome is not null).Select(e => e.Outcome!);
}
