using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.SinglePaxos;
using Xunit;
using Read = Akka.Consensus.Core.SinglePaxos.Read;

namespace Akka.Consensus.Core.Tests.Client;

/// <summary>Requests that are safe to retry any number of times.</summary>
public sealed class RequestClientSpec
{
    private static readonly ClientSettings Settings = new() { RetryInterval = TimeSpan.FromMilliseconds(400) };
    private static readonly RoleAddress Learner = new(Role.RegisterLearner, LockClient.AnyNode.Value);
    private readonly RequestClient _client = new(Settings);
    private readonly Effects _effects = new();

    [Fact(DisplayName = "A request should be sent at once, and again after each retry interval, until it is answered")]
    public void A_request_should_be_sent_again_until_it_is_answered()
    {
        var read = new Read(new ClientId("c"), 1, "colour");
        _client.Ask(Ms(0), [new(Learner, read)], Ms(10_000), _effects);
        Assert.Equal(new Effect(EffectKind.Send, Learner, read), Assert.Single(Take()));

        Assert.Empty(Tick(399));
        Assert.Equal(new Effect(EffectKind.Send, Learner, read), Assert.Single(Tick(400)));
        Assert.Empty(Tick(799));

        _client.Receive(Voter("n1"), new Undecided(1), _effects);
        Assert.Equal(new Replied(new Undecided(1)), Assert.Single(Take()).Outcome);
        Assert.Equal(0, _client.Count);
        Assert.Empty(Tick(800));
    }

    [Fact(DisplayName = "A request with a timeout of TimeSpan.MaxValue should never time out")]
    public void A_request_with_the_longest_timeout_should_wait()
    {
        _client.Ask(Ms(5), [new(Learner, new Read(new ClientId("c"), 1, "colour"))], TimeSpan.MaxValue, _effects);
        Take();

        Assert.DoesNotContain(Tick(1_000_000), e => e.Outcome is not null);
        Assert.Equal(1, _client.Count);
    }

    [Fact(DisplayName = "Duplicate and unexpected answers should be ignored")]
    public void An_answer_should_count_once()
    {
        Ask(1, timeout: 1000);

        _client.Receive(Voter("n1"), new Undecided(2), _effects);
        Assert.Empty(Take());
        _client.Receive(Voter("n1"), new Undecided(1), _effects);
        _client.Receive(Voter("n1"), new Undecided(1), _effects);
        Assert.Single(Take());
    }

    [Fact(DisplayName = "A request that times out should fail and not be sent again")]
    public void A_request_that_is_not_answered_in_time_should_be_given_up()
    {
        Ask(1, timeout: 1000);

        Assert.DoesNotContain(Tick(999), e => e.Kind == EffectKind.Tell);
        Assert.Equal(new NotReplied(1, WasOverloaded: false), Assert.Single(Tick(1000)).Outcome);
        Assert.Empty(Tick(2000));
    }

    [Fact(DisplayName = "A request that times out after an Overloaded reply should report the overload, and a later one should not")]
    public void A_request_that_was_refused_should_say_so()
    {
        Ask(1, timeout: 1000);
        _client.Receive(Voter("n1"), new Overloaded(Taken: 0), _effects);
        Assert.Empty(Take());
        Assert.Equal(new NotReplied(1, WasOverloaded: true), Assert.Single(Tick(1000)).Outcome);

        _client.Ask(Ms(2000), [new(Learner, new Read(new ClientId("c"), 2, "colour"))], Ms(1000), _effects);
        Take();
        Assert.Equal(new NotReplied(2, WasOverloaded: false), Assert.Single(Tick(3000)).Outcome);
    }

    [Fact(DisplayName = "An Overloaded reply should not be reported for a later request, even while the first is pending")]
    public void A_refusal_should_not_be_told_of_a_later_request()
    {
        _client.Ask(Ms(0), [new(Learner, new Read(new ClientId("c"), 1, "colour"))], TimeSpan.MaxValue, _effects);
        _client.Receive(Voter("n1"), new Overloaded(Taken: 0), _effects);

        Ask(2, timeout: 1000);

        Assert.Contains(new NotReplied(2, WasOverloaded: false), Tick(1000).Select(e => e.Outcome));
    }

    [Fact(DisplayName = "A request should move to the next target, round-robin, after two unanswered attempts")]
    public void A_silent_one_should_be_passed_by()
    {
        var questions = AskThree();

        var asked = Enumerable.Range(1, 7).SelectMany(i => Tick(400 * i))
            .Select(e => new RequestTarget(e.To, (NumberedRequest)e.Message!)).ToList();

        Assert.Equal([questions[0], questions[1], questions[1], questions[2], questions[2], questions[0], questions[0]], asked);
    }

    [Theory(DisplayName = "A request should stay with a target that answers UnderWay or Overloaded")]
    [InlineData(true)]
    [InlineData(false)]
    public void Who_is_not_silent_should_be_asked_on(bool isAtIt)
    {
        var questions = AskThree();

        for (var i = 1; i <= 10; i++)
        {
            Assert.Equal(questions[0].To, Assert.Single(Tick(3200 * i)).To);
            _client.Receive(Voter("n1"), isAtIt ? new UnderWay(1) : new Overloaded(Taken: 0), _effects);
        }
    }

    [Fact(DisplayName = "A cancelled request should not be sent again, and its answer should be ignored")]
    public void A_cancelled_request_should_not_be_sent_any_more()
    {
        _client.Ask(Ms(0), [new(Learner, new Read(new ClientId("c"), 1, "colour"))], TimeSpan.MaxValue, _effects);
        Take();

        _client.Cancel(1);

        Assert.Equal(0, _client.Count);
        Assert.Empty(Tick(10_000));
        _client.Receive(Voter("n1"), new Undecided(1), _effects);
        Assert.Empty(Take());
    }

    private static RoleAddress Voter(string node) => new(Role.Coordinator, node);

    private RequestTarget[] AskThree()
    {
        var transaction = new Transaction(new("t"), 1, CommitProtocol.TwoPhase, new NodeId("n1"), ["a"], [], Serial: 1);
        var ask = new Ask(new ClientId("c"), 1, transaction);
        RequestTarget[] questions = [.. Enumerable.Range(1, 3)
            .Select(i => new RequestTarget(Voter($"n{i}"), ask))];
        _client.Ask(Ms(0), questions, TimeSpan.MaxValue, _effects);
        Assert.Equal(questions[0].To, Assert.Single(Take()).To);
        return questions;
    }

    private void Ask(long number, int timeout)
    {
        _client.Ask(Ms(0), [new(Learner, new Read(new ClientId("c"), number, "colour"))], Ms(timeout), _effects);
        Take();
    }

    private List<Effect> Tick(int at)
    {
        _client.Tick(Ms(at), _effects);
        return Take();
    }

    private List<Effect> Take()
    {
        List<Effect> taken = [.. _effects.Items];
        _effects.Clear();
        return taken;
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
