using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Client;

/// <summary>How a client handles a session that it considers lost while the cluster still has it open.</summary>
public sealed class DeadSessionsSpec
{
    private static readonly ClientSettings Settings = new() { SessionTimeToLive = TimeSpan.FromSeconds(10) };
    private static readonly ClientId Self = new("c");
    private static readonly SessionId Session = new(7);
    private static readonly RoleAddress Node = RoleAddress.Learner(new NodeId("n1"));

    private readonly LockClient _client = new(Self, default, Settings, new Backoff(Settings, seed: 1));
    private readonly Effects _effects = new();
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Fact]
    public void A_client_that_comes_back_should_end_its_dead_session_before_it_opens_another()
    {
        Lose();
        Acquire(2);
        _client.Flush(_now, _effects);

        var asked = _effects.Items.Select(e => e.Message).OfType<ClientCommands>().First(c => c.Commands.Any(d => d is OpenSession));
        Assert.Equal(new CloseSession(Self, Session) { IsLost = true }, asked.Commands[0]);
        Assert.IsType<OpenSession>(asked.Commands[1]);
    }

    [Fact]
    public void A_dead_session_should_be_ended_though_nothing_else_is_asked_until_the_cluster_says_that_it_is_over()
    {
        Lose();
        Assert.Equal(1, Closings());
        Pass(0.4);
        Assert.Equal(1, Closings());

        _client.Receive(_now, Node, new SessionEnded(Session), _effects);
        Pass(0.4);

        Assert.Equal(0, Closings());
    }

    [Fact]
    public void A_session_that_the_cluster_says_is_over_should_not_be_ended_again()
    {
        Hold();

        _client.Receive(_now, Node, new SessionEnded(Session), _effects);
        Pass(0.4);

        Assert.Equal(0, Closings());
    }

    [Fact]
    public void What_became_of_a_request_of_a_dead_session_should_be_asked_when_the_cluster_knows_that_it_is_dead()
    {
        Lose();
        _effects.Clear();

        _client.Ask(_now, new RequestQuery(default, 1, new RequestId(Session, 1)), TimeSpan.FromSeconds(5), _effects);
        Pass(0.4);
        Assert.DoesNotContain(_effects.Items, e => e.Message is RequestQuery);
        _client.Receive(_now, Node, new SessionEnded(Session), _effects);
        _client.Flush(_now, _effects);

        Assert.Contains(_effects.Items, e => e.Message is RequestQuery);
    }

    [Fact]
    public void A_question_about_a_dead_session_should_end_in_time_all_the_same()
    {
        Lose();

        _client.Ask(_now, new RequestQuery(default, 1, new RequestId(Session, 1)), TimeSpan.FromSeconds(5), _effects);
        Pass(5);

        Assert.Contains(new Unanswered(1), _effects.Items.Select(e => e.Outcome));
    }

    [Fact]
    public void A_session_that_an_attempt_too_many_has_opened_should_be_ended()
    {
        Hold();

        _client.Receive(_now, Node, new SessionOpened(new SessionId(9), 2), _effects);
        _client.Flush(_now, _effects);

        Assert.Equal([new CloseSession(Self, new SessionId(9)) { IsLost = true }],
            _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands).OfType<CloseSession>());
    }

    private void Lose()
    {
        Hold();
        Pass(10);
    }

    private void Hold()
    {
        Acquire(1);
        var nonce = _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands).OfType<OpenSession>()
            .Single().Nonce;
        _client.Receive(_now, Node, new SessionOpened(Session, nonce), _effects);
        _effects.Clear();
    }

    private void Acquire(long operation)
    {
        _client.Acquire(_now, operation, new Acquire("x", Waits: true), default, _effects);
        _client.Flush(_now, _effects);
    }

    private void Pass(double seconds)
    {
        _effects.Clear();
        _now += TimeSpan.FromSeconds(seconds);
        _client.Tick(_now, _effects);
    }

    private int Closings() => _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands)
        .Count(c => c is CloseSession { IsLost: true });
}
