using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

/// <summary>
/// Acquires arrive at a fixed rate, and are released immediately. The group answers once in a round, which limits the rate: to one grant of
/// a hot lock, or to the requests that may be in flight.
/// </summary>
public sealed class LockOverloadSpec
{
    private const int RoundsPerSecond = 20;
    private const int Timeout = 5 * RoundsPerSecond;
    private const int InFlight = 24;

    private static readonly ClientSettings Settings = new() { MaxUnanswered = InFlight };
    private static readonly SessionId Session = new(7);
    private static readonly RoleAddress Node = RoleAddress.Learner(new NodeId("n1"));
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(1.0 / RoundsPerSecond);

    private readonly LockTable _table = new(TableLimits.Standard);
    private readonly Effects _effects = new();
    private readonly List<IMessage> _sent = [];
    private readonly HashSet<long> _applied = [];
    private readonly List<int> _calledAt = [];
    private readonly List<(AcquireFailure? Failure, int Rounds)> _ends = [];
    private readonly Dictionary<long, AcquireFailure> _failures = [];
    private readonly List<long> _held = [];
    private LockClient _client = NewClient(Settings);
    private int _round;
    private long _index;
    private bool _isHot;

    private TimeSpan Now => _round * Round;

    // A pair takes two requests.
    private int Capacity => _isHot ? 1 : InFlight / 2;

    [Theory(DisplayName = "Under lasting overload the capacity should be used, and the other calls be refused without a request")]
    [InlineData(true, 3, false, Timeout)]
    [InlineData(true, 10, false, Timeout)]
    [InlineData(true, 3, true, 1)]
    [InlineData(true, 10, true, 1)]
    [InlineData(false, 3, false, 1)]
    [InlineData(false, 10, false, 1)]
    public void Overload_should_keep_the_rate(bool isHot, int times, bool failsEarly, int roundsToRefusal)
    {
        (_isHot, _client) = (isHot, NewClient(Settings with { FailsEarlyOnHotLock = failsEarly }));
        Run(4 * Timeout, times * Capacity);
        _ends.Clear();
        var requests = _applied.Count;

        Run(4 * Timeout, times * Capacity);

        Assert.InRange(_ends.Count(end => end.Failure is null), 0.9 * 4 * Timeout * Capacity, double.MaxValue);
        var refusal = isHot ? AcquireFailure.QueueTooLong : AcquireFailure.Overloaded;
        var failures = _ends.Count(end => end.Failure is not null);
        Assert.InRange(_ends.Count(end => end == (refusal, roundsToRefusal)), 0.95 * failures, double.MaxValue);
        Assert.InRange(_applied.Count - requests, 0, 2.2 * 4 * Timeout * Capacity);
        Assert.Equal(!isHot, _client.ShortestAdmittedWait(Now) > Timeout * Round / 2);
    }

    [Fact]
    public void A_refused_acquire_should_end_when_it_is_cancelled_or_the_client_is_closed()
    {
        _isHot = true;
        Run(2 * Timeout, arrivals: 10);
        var (cancelled, closed) = (_calledAt.Count - 1, _calledAt.Count - 2);

        _client.Cancel(Now, cancelled, _effects);
        _client.Close(Now, _effects);
        TakeEffects();

        Assert.Equal((AcquireFailure.Cancelled, AcquireFailure.Closed), (_failures[cancelled], _failures[closed]));
    }

    [Fact]
    public void A_refused_acquire_should_reach_its_timeout_after_the_session_has_ended()
    {
        _isHot = true;
        Run(2 * Timeout, arrivals: 10);
        _client.EndSession(_effects);
        _client.Receive(Now, Node, new SessionEnded(Session), _effects);

        // As in the shell, an idle client gets no ticks.
        for (; !_client.IsIdle; _round++)
            _client.Tick(Now, _effects);
        TakeEffects();

        Assert.Equal(AcquireFailure.QueueTooLong, _failures[_calledAt.Count - 1]);
    }

    [Fact]
    public void Refused_acquires_beyond_their_own_limit_should_fail_early()
    {
        const int Limit = 12 * Timeout;
        (_isHot, _client) = (true, NewClient(Settings with { MaxOperations = Limit }));
        Run(3 * Timeout, arrivals: 3);

        Run(3 * Timeout, arrivals: 30);

        Assert.InRange(_calledAt.Count - _ends.Count, Limit - 30, Limit + Timeout);
        Assert.Contains((AcquireFailure.QueueTooLong, 1), _ends);
        Assert.DoesNotContain(AcquireFailure.TooManyHere, _failures.Values);
    }

    [Theory(DisplayName = "A burst that needs most of its timeout should succeed, also after an overload")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_burst_should_wait(bool isHot)
    {
        _isHot = isHot;
        Run(4 * Timeout, 3 * Capacity);
        Run(3 * Timeout, arrivals: 0);
        _ends.Clear();

        Run(1, Capacity * Timeout * 9 / 10);
        Run(Timeout, arrivals: 0);

        Assert.Equal(Capacity * Timeout * 9 / 10, _ends.Count(end => end.Failure is null));
    }

    [Fact(DisplayName = "No call should be refused because a holder keeps the lock for longer than the timeout")]
    public void A_stall_should_refuse_nothing()
    {
        _isHot = true;
        Run(2, arrivals: 1);

        Run(2 * Timeout, arrivals: 1, releases: false);
        Run(2 * Timeout, arrivals: 1);
        Run(Timeout, arrivals: 0);

        Assert.Contains(_ends, end => end.Failure == AcquireFailure.TimedOut);
        Assert.DoesNotContain(_ends, end => end.Failure == AcquireFailure.QueueTooLong);
    }

    [Theory(DisplayName = "An acquire without a timeout, or of an owner that holds a lock, should wait in an overloaded queue")]
    [InlineData(true)]
    [InlineData(false)]
    public void Some_acquires_should_never_be_refused(bool holdsLock)
    {
        _isHot = true;
        Run(2 * Timeout, arrivals: 10);

        Call(holdsLock ? new AcquireTerms { Timeout = Timeout * Round / 2, Within = Session } : default);
        Run(Timeout, arrivals: 0);

        Assert.NotEqual(AcquireFailure.QueueTooLong, _failures.GetValueOrDefault(_calledAt.Count - 1));
    }

    [Fact(DisplayName = "An acquire that is given up before it has left should never be sent")]
    public void An_unsent_acquire_should_be_dropped()
    {
        Run(1, arrivals: 3 * InFlight);
        _client.Cancel(Now, 2 * InFlight, _effects);

        Run(Timeout, arrivals: 0);

        Assert.Equal(2 * (3 * InFlight - 1), _applied.Count);
        Assert.Equal(0, _client.Operations);
    }

    [Theory(DisplayName = "An acquire that waits to be sent should fail when its owner loses a lock")]
    [InlineData(true)]
    [InlineData(false)]
    public void An_unsent_acquire_should_end_with_its_owner(bool withSession)
    {
        Call(new AcquireTerms { MaxHold = 3 * Round }, owner: 1);
        Run(2, arrivals: 0, releases: false);
        Run(1, arrivals: 10 * InFlight, releases: false);
        Call(default, owner: 1);

        if (withSession)
            _client.EndSession(_effects);
        Run(2, arrivals: 0, releases: false);

        Assert.Equal(withSession ? AcquireFailure.SessionLost : AcquireFailure.OwnerLost, _failures[_calledAt.Count - 1]);
    }

    [Fact(DisplayName = "A command for a state machine should take a waiting acquire with it")]
    public void Commands_should_not_starve_acquires()
    {
        Run(1, arrivals: 0);
        Run(1, arrivals: 3 * InFlight, releases: false);
        _client.Apply(Now, 10_000, new ApplyCommand("counter", Value.Of("1")), Timeout * Round, _effects);
        _client.Flush(Now, _effects);
        TakeEffects();
        _sent.ForEach(Answer);
        _client.Flush(Now, _effects);

        var requests = _effects.Items.Select(effect => effect.Message).OfType<ClientCommands>().SelectMany(sent => sent.Commands);
        Assert.Equal(InFlight + 2, requests.OfType<SessionRequest>().Single(request => request.Body is ApplyCommand).Sequence);
    }

    private static LockClient NewClient(ClientSettings settings) =>
        new(new ClientId("c"), default, settings, new Backoff(settings, seed: 1));

    private void Run(int rounds, int arrivals, bool releases = true)
    {
        for (var i = 0; i < rounds; i++)
        {
            for (var call = 0; call < arrivals; call++)
                Call(new AcquireTerms { Timeout = Timeout * Round });
            if (releases)
            {
                _held.ForEach(operation => _client.Release(Now, operation, note: null, _effects));
                _held.Clear();
            }

            _client.Flush(Now, _effects);
            TakeEffects();
            _round++;
            _sent.ForEach(Answer);
            _sent.Clear();
            _client.Tick(Now, _effects);
            TakeEffects();
        }
    }

    private void Call(AcquireTerms terms, long owner = 0)
    {
        var request = new Acquire(_isHot ? "hot" : $"{_calledAt.Count}", Waits: true) { OwnerId = owner };
        _client.Acquire(Now, _calledAt.Count, request, terms, _effects);
        _calledAt.Add(_round);
    }

    private void TakeEffects()
    {
        foreach (var effect in _effects.Items)
        {
            if (effect.Kind != EffectKind.Tell)
                _sent.Add(effect.Message!);
            else if (effect.Outcome is NotAcquired failed)
                Fail(failed);
            else if (effect.Outcome is Acquired acquired)
                Hold(acquired.Operation);
        }

        _effects.Clear();
    }

    private void Fail(NotAcquired failed)
    {
        _failures.Add(failed.Operation, failed.Reason);
        _ends.Add((failed.Reason, _round - _calledAt[(int)failed.Operation]));
    }

    private void Hold(long operation)
    {
        _held.Add(operation);
        _ends.Add((null, _round - _calledAt[(int)operation]));
    }

    private void Answer(IMessage message)
    {
        if (message is KeepAlive alive)
            _client.Receive(Now, Node, new KeepAliveAnswer(Session, alive.Number), _effects);
        foreach (var command in (message as ClientCommands)?.Commands ?? [])
        {
            if (command is OpenSession open)
                _client.Receive(Now, Node, new SessionOpened(Session, open.Nonce), _effects);
            else if (command is SessionRequest request && _applied.Add(request.Sequence))
                _client.Receive(Now, Node, new SessionAnswers([.. Apply(request)]), _effects);
        }
    }

    private IEnumerable<SessionAnswer> Apply(SessionRequest request)
    {
        var index = new LogIndex(++_index);
        yield return new SessionAnswer(Session, request.Sequence, request.Body switch
        {
            Acquire acquire => _table.Acquire(index, new RequestId(Session, request.Sequence), acquire, _ => "c"),
            Release release => _table.Release(index, Session, release),
            var cancel => _table.Cancel(index, Session, (CancelAcquire)cancel),
        });
        foreach (var notice in _table.TakeNotices())
            yield return new SessionAnswer(Session, notice.Owner.Sequence, notice.Answer);
    }
}
