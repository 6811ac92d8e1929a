using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Xunit;

namespace Akka.Consensus.Core.Tests.StateMachines;

/// <summary>A client's locks share its session's window with its commands for state machines.</summary>
public sealed class CommandQueuesSpec
{
    private static readonly SessionId Session = new(1);
    private static readonly RoleAddress Leader = RoleAddress.Learner(new NodeId("a"));
    private static readonly ClientSettings Settings = new() { MaxUnanswered = 8, Window = 16, SessionTimeToLive = TimeSpan.FromHours(1) };

    private readonly LockClient _client = new(new ClientId("c"), default, Settings, new Backoff(Settings, seed: 1));
    private readonly Effects _effects = new();
    private TimeSpan _now;
    private long _operation;

    [Fact(DisplayName = "A lock's request should pass the commands that wait for a slow state machine")]
    public void A_lock_should_pass_waiting_commands()
    {
        Begin(commands: 100);

        Acquire();

        Assert.IsType<Acquire>(Assert.Single(Sent()).Body);
    }

    [Fact(DisplayName = "A command that is refused as too many should be sent again first, when another has ended")]
    public void A_refused_command_should_keep_its_place()
    {
        var first = Begin(commands: 100);

        Answer(first[1], new NoSuchStateMachine(Refusal.Busy));
        Assert.Empty(Sent());
        Answer(first[0], new CommandFailed());

        Assert.Equal(first[1].Body, Sent()[0].Body);
    }

    [Fact(DisplayName = "A state machine that refuses all commands while it starts should then get twice as many in each round trip")]
    public void Refusals_before_the_first_result_should_not_slow_a_burst()
    {
        RefuseAll(Begin(commands: 100));

        Assert.Equal([1, 2, 4, 4], CountRoundTrips(4));
    }

    [Fact(DisplayName = "A state machine that refuses commands after a result should get more of them only slowly")]
    public void Refusals_after_a_result_should_slow_a_burst()
    {
        RefuseAll(Begin(commands: 100));
        CountRoundTrips(1);

        RefuseAll(Sent());

        Assert.Equal([1, 2, 2, 2], CountRoundTrips(4));
    }

    [Fact(DisplayName = "A command that is never answered should not keep locks out of the window for ever")]
    public void An_unanswered_command_should_be_given_up_for_locks()
    {
        Begin(commands: 1);
        for (var i = 1; i < Settings.Window; i++)
        {
            Acquire();
            Answer(Assert.Single(Sent()), new Denied("other"));
        }

        Acquire();
        Assert.Empty(Sent());
        _now += TimeSpan.FromSeconds(2);
        _client.Tick(_now, _effects);

        Assert.Contains(_effects.Items, e => e.Outcome is NotAcquired { Operation: 1, Unresolved: not null });
        Assert.IsType<Acquire>(Assert.Single(Sent()).Body);
    }

    /// <summary>Applies commands, and opens the session.</summary>
    /// <returns>The requests that leave.</returns>
    private List<SessionRequest> Begin(int commands)
    {
        for (var i = 0; i < commands; i++)
            _client.Apply(_now, ++_operation, new ApplyCommand("slow", Value.Of($"{i}")), TimeSpan.FromHours(1), _effects);
        _client.Flush(_now, _effects);
        var open = Commands().OfType<OpenSession>().Single();
        _client.Receive(_now, Leader, new SessionOpened(Session, open.Nonce), _effects);
        return Sent();
    }

    private void RefuseAll(List<SessionRequest> requests)
    {
        requests.ForEach(request => Answer(request, new NoSuchStateMachine(Refusal.Busy)));
        _now += Settings.MinBackoff;
    }

    /// <summary>Answers all commands that leave, several times.</summary>
    /// <returns>How many have left each time.</returns>
    private List<int> CountRoundTrips(int times)
    {
        List<int> counts = [];
        while (counts.Count < times)
        {
            var sent = Sent();
            sent.ForEach(request => Answer(request, new CommandFailed()));
            counts.Add(sent.Count);
        }

        return counts;
    }

    private void Acquire() => _client.Acquire(_now, ++_operation, new Acquire("lock", Waits: false),
        new AcquireTerms { Timeout = TimeSpan.FromHours(1) }, _effects);

    private void Answer(SessionRequest request, Answer answer) =>
        _client.Receive(_now, Leader, new SessionAnswers([new SessionAnswer(Session, request.Sequence, answer)]), _effects);

    private IEnumerable<Command> Commands() => _effects.Items.Select(e => e.Message).OfType<ClientCommands>().SelectMany(c => c.Commands);

    private List<SessionRequest> Sent()
    {
        _client.Flush(_now, _effects);
        List<SessionRequest> sent = [.. Commands().OfType<SessionRequest>()];
        _effects.Clear();
        return sent;
    }
}
