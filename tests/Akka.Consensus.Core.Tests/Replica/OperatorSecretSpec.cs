using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>If an operator secret is configured, only operators may revoke locks and end sessions.</summary>
public sealed class OperatorSecretSpec
{
    private static readonly ClientSecret Operators = ClientSecret.Of("only operators know it");
    private static readonly SessionId Session = new(3);

    public static TheoryData<string> Revocations => ["release", "end"];

    [Theory(DisplayName = "A revocation without the operator secret should be refused, and the rest of its batch proposed")]
    [MemberData(nameof(Revocations))]
    public void A_request_that_takes_away_should_be_refused_without_the_secret(string what)
    {
        var node = Established(Operators);

        var effects = node.Ask(Request(1, Taking(what)), Request(2, new Acquire("x", true)));

        Assert.Contains(new NotPermitted(Session, 1), effects.Select(e => e.Message));
        Assert.Equal([2], Proposed(effects));
    }

    [Theory(DisplayName = "A revocation should be proposed with the operator secret, or if none is configured")]
    [MemberData(nameof(Revocations))]
    public void With_the_secret_it_should_be_proposed(string what)
    {
        var shown = Established(Operators).AskAs(Operators, Request(1, Taking(what)));
        var without = Established(default).Ask(Request(1, Taking(what)));

        Assert.Equal([1], Proposed(shown));
        Assert.Equal([1], Proposed(without));
    }

    [Fact(DisplayName = "An operator session should require the operator secret if one is configured")]
    public void A_session_should_be_an_operators_only_with_the_secret()
    {
        var open = new OpenSession(LeaderRoleOfThree.Client, 1, TimeSpan.FromSeconds(1)) { IsOperators = true };

        Assert.False(Opened(Established(Operators).Ask(open)));
        Assert.True(Opened(Established(Operators).AskAs(Operators, open)));
        Assert.True(Opened(Established(default).Ask(open)));

        static bool Opened(IEnumerable<Effect> effects) =>
            effects.Select(e => e.Message).OfType<Accept>().SelectMany(a => a.Entries).OfType<OpenSession>().First().IsOperators;
    }

    private static Request Taking(string what) =>
        what == "end" ? new EndSession(new SessionId(4), "me") : new ForceRelease("x", new FencingToken(5), "me");

    private static LeaderRoleOfThree Established(ClientSecret operators)
    {
        var node = new LeaderRoleOfThree(new GroupSettings { OperatorSecret = new(operators) });
        node.Establish();
        return node;
    }

    private static SessionRequest Request(long sequence, Request body) => new(Session, sequence, 0, body);

    private static IEnumerable<long> Proposed(IEnumerable<Effect> effects) =>
        effects.Select(e => e.Message).OfType<Accept>().Take(1).SelectMany(a => a.Entries).OfType<SessionRequest>().Select(r => r.Sequence);
}
