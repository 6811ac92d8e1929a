using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.SinglePaxos;

public sealed class LearnerSpec
{
    private static readonly NodeId Self = new("a");
    private static readonly RoleAddress Proposer = new(Role.RegisterProposer, "a");
    private static readonly ClientId Client = new("c");
    private static readonly ClientId Other = new("d");
    private static readonly InstanceId Colour = new("colour");

    private readonly Effects _effects = new();
    private readonly List<IEvent> _stored = [];
    private Learner _learner = new(Self, RegisterLimits.Standard);
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Fact(DisplayName = "A proposal should be forwarded to the proposer and answered with the chosen value, whoever proposed it")]
    public void A_proposal_should_be_answered_with_what_is_chosen()
    {
        var passed = Assert.Single(Receive(Decide(1, "red")));
        Assert.Equal((Proposer, new Propose(Colour, Value.Of("red"))), (passed.To, passed.Message));

        var answer = Assert.Single(Receive(Chosen("blue")), e => e.Message is Decided);

        Assert.Equal((RoleAddress.Client(Client), new Decided(1, Value.Of("blue"))), (answer.To, answer.Message));
    }

    [Fact(DisplayName = "A learned value should be returned at once, also after a restart")]
    public void What_is_learned_should_stay()
    {
        Receive(Chosen("blue"));
        Assert.Equal(new Decided(1, Value.Of("blue")), Assert.Single(Receive(Read(1))).Message);

        _learner = new Learner(Self, RegisterLimits.Standard);
        _stored.ForEach(_learner.Recover);
        _learner.Start(_now, _effects);

        Assert.Equal(new Decided(2, Value.Of("blue")), Assert.Single(Receive(Decide(2, "red"))).Message);
    }

    [Fact(DisplayName = "A value learned twice should be stored once, and a different value should stop the learner")]
    public void A_second_value_should_stop_the_learner()
    {
        Receive(Chosen("blue"));
        Assert.Empty(Receive(Chosen("blue")));

        Assert.Single(_stored);
        Assert.Throws<InvariantException>(() => Receive(Chosen("red")));
    }

    [Fact(DisplayName = "Undecided should be sent only to readers that asked before the lookup began, and never to proposers")]
    public void An_open_register_should_be_told_to_earlier_readers_only()
    {
        var question = Assert.IsType<Find>(Receive(Read(1))[0].Message).Number;
        Receive(Decide(2, "red"));
        Receive(new Read(Other, 7, Colour.Name));

        var answer = Assert.Single(From(Proposer, new Open(Colour, question)));

        Assert.Equal((RoleAddress.Client(Client), new Undecided(1)), (answer.To, answer.Message));
        Assert.Empty(From(new RoleAddress(Role.RegisterProposer, "b"), new Open(Colour, long.MaxValue)));
        Assert.Equal(2, Receive(Chosen("red")).Count(e => e.Message is Decided));
    }

    [Fact(DisplayName = "An answer to a lookup of an earlier incarnation should be ignored")]
    public void An_answer_to_an_earlier_life_should_answer_nobody()
    {
        _learner.Start(_now, _effects);
        var earlier = Assert.IsType<Find>(Receive(Read(1))[0].Message).Number;
        _now += TimeSpan.FromMilliseconds(1);
        _learner = new Learner(Self, RegisterLimits.Standard);
        _learner.Start(_now, _effects);
        Receive(Read(2));

        Assert.Empty(From(Proposer, new Open(Colour, earlier)));
    }

    [Fact(DisplayName = "A request that is sent again should be answered once")]
    public void A_repeat_should_not_wait_twice()
    {
        Receive(Decide(1, "red"));
        Receive(Decide(1, "red"));

        Assert.Single(Receive(Chosen("red")), e => e.Message is Decided);
    }

    [Fact(DisplayName = "Pending requests should be resent to the proposer until they time out")]
    public void The_proposer_should_be_reminded()
    {
        Receive(Read(1));
        Receive(Decide(2, "red"));

        _now += TimeSpan.FromSeconds(1);
        Assert.Equal([typeof(Find), typeof(Propose)], Tick().Select(e => e.Message!.GetType()));
        Assert.Empty(Tick());
        _now += RegisterLimits.Standard.Patience;

        Assert.Empty(Tick());
        Assert.DoesNotContain(Receive(Chosen("red")), e => e.Message is Decided);
    }

    [Fact(DisplayName = "The numbers of waiting clients and of registers should stay within their limits")]
    public void Limits_should_be_kept()
    {
        _learner = new Learner(Self, RegisterLimits.Standard with { Registers = 1, Waiting = 1 });
        Receive(Decide(1, "red"));
        Assert.IsType<Overloaded>(Assert.Single(Receive(Decide(2, "blue"))).Message);

        Receive(Chosen("red"));

        Assert.IsType<Find>(Assert.Single(Receive(new Decide(Client, 3, "shape", Value.Of("round")))).Message);
        Assert.Equal(new Decided(4, Value.Of("red")), Assert.Single(Receive(Read(4))).Message);
    }

    [Fact(DisplayName = "At the register limit, a proposal should get the chosen value or be refused, and reads should still work")]
    public void Without_room_a_proposal_should_be_answered_with_what_is_chosen()
    {
        _learner = new Learner(Self, RegisterLimits.Standard with { Registers = 1 });
        Receive(Chosen("red"));
        InstanceId shape = new("shape"), size = new("size");
        var proposal = Assert.IsType<Find>(Assert.Single(Receive(new Decide(Client, 1, shape.Name, Value.Of("round")))).Message);
        var read = Assert.IsType<Find>(Assert.Single(Receive(new Read(Other, 2, size.Name))).Message);
        Receive(new Decide(Client, 3, size.Name, Value.Of("large")));

        Assert.Equal(new NoMoreRegisters(1), Assert.Single(From(Proposer, new Open(shape, proposal.Number))).Message);
        Assert.Equal(new Undecided(2), Assert.Single(From(Proposer, new Open(size, read.Number))).Message);
        Assert.Equal(new Decided(3, Value.Of("small")),
            Assert.Single(Receive(new Chosen([new Proposal(size, Value.Of("small"))])), e => e.Message is Decided).Message);
    }

    [Fact(DisplayName = "The byte limit should cover learned and pending values together, counting each register once")]
    public void There_should_be_room_in_bytes()
    {
        var large = new Value(new byte[1000]);
        var one = RegisterSpace.Of(Colour, large).Bytes;
        _learner = new Learner(Self, RegisterLimits.Standard with { Bytes = 2 * one });
        Assert.IsType<Propose>(Assert.Single(Receive(new Decide(Client, 1, "a", large))).Message);
        Assert.IsType<Propose>(Assert.Single(Receive(new Decide(Other, 1, "a", large))).Message);
        Assert.IsType<Propose>(Assert.Single(Receive(new Decide(Client, 2, "b", large))).Message);
        Assert.IsType<Find>(Assert.Single(Receive(new Decide(Client, 3, "c", large))).Message);

        Receive(new Chosen([new Proposal(new("a"), Value.Of("small"))]));

        Assert.Equal(new RegisterSpace(1, RegisterSpace.Of(new("a"), Value.Of("small")).Bytes), _learner.Used);
        Assert.IsType<Find>(Assert.Single(Receive(new Decide(Client, 4, "c", large))).Message);
        Assert.IsType<Propose>(Assert.Single(Receive(new Decide(Client, 5, "c", Value.Of("small")))).Message);
    }

    [Fact(DisplayName = "A request with an invalid name or an oversized value should be ignored")]
    public void An_unsound_request_should_be_ignored()
    {
        Assert.Empty(Receive(new Read(Client, 1, "")));
        Assert.Empty(Receive(new Read(new ClientId(""), 1, Colour.Name)));
        Assert.Empty(Receive(new Decide(Client, 1, Colour.Name, new Value(new byte[RegisterLimits.MaxValueBytes + 1]))));
        Assert.NotEmpty(Receive(new Decide(Client, 1, Colour.Name, new Value(new byte[RegisterLimits.MaxValueBytes]))));
    }

    private static Read Read(long number) => new(Client, number, Colour.Name);

    private static Decide Decide(long number, string value) => new(Client, number, Colour.Name, Value.Of(value));

    private static Chosen Chosen(string value) => new([new Proposal(Colour, Value.Of(value))]);

    private List<Effect> Receive(IMessage message) => From(Proposer, message);

    private List<Effect> From(RoleAddress from, IMessage message)
    {
        _learner.Receive(_now, from, message, _effects);
        return Take();
    }

    private List<Effect> Tick()
    {
        _learner.Tick(_now, _effects);
        return Take();
    }

    private List<Effect> Take()
    {
        List<Effect> taken = [.. _effects.Items];
        _stored.AddRange(taken.Where(e => e.Kind == EffectKind.Persist).Select(e => e.Event!));
        _effects.Clear();
        return taken;
    }
}
