using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Xunit;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Tests.Client;

/// <summary>How a process outside the cluster chooses the node to contact.</summary>
public sealed class ContactPointsSpec
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(400);
    private static readonly NodeAddress[] Contacts = [At(1), At(2), At(3)];
    private static readonly NodeId Second = new("node-2");

    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Fact]
    public void Clients_should_spread_over_the_contacts()
    {
        var asked = Enumerable.Range(0, 3).Select(first => new ContactPoints(Contacts, Patience, first).Choose(_now, null));

        Assert.Equal(Contacts.ToHashSet(), asked.ToHashSet());
    }

    [Fact]
    public void Who_asks_again_should_ask_another()
    {
        var ways = InTouch();

        Assert.Equal(Contacts.ToHashSet(), Enumerable.Range(0, 3).Select(_ => ways.Choose(_now, null)).ToHashSet());
    }

    [Fact]
    public void A_voter_that_is_meant_should_be_asked_where_it_is()
    {
        var ways = InTouch();
        ways.Learn([new(Second, At(2))]);

        Assert.Equal([At(2), At(2)], [ways.Choose(_now, Second), ways.Choose(_now, Second)]);
    }

    [Fact]
    public void A_node_that_says_nothing_should_be_passed_by_and_tried_now_and_then()
    {
        var ways = InTouch();
        ways.Learn([new(Second, At(2))]);
        ways.Choose(_now, Second);

        _now += Patience;
        var before = Enumerable.Range(0, 6).Select(_ => Answered(ways, ways.Choose(_now, Second))).ToList();
        Assert.DoesNotContain(At(2), before);

        Assert.Empty(ways.Try(_now));
        _now += ContactPoints.ProbeInterval;
        Assert.Equal([At(2)], ways.Try(_now));
        Assert.Empty(ways.Try(_now));
    }

    [Fact]
    public void A_node_that_knows_of_no_leader_should_be_passed_by_for_a_moment_while_there_are_others()
    {
        var ways = InTouch();
        ways.MarkLeaderless(_now, At(2));
        Assert.DoesNotContain(At(2), Enumerable.Range(0, 6).Select(_ => ways.Choose(_now, null)));

        ways.MarkLeaderless(_now, At(1));
        ways.MarkLeaderless(_now, At(3));
        Assert.Equal(Contacts.ToHashSet(), Enumerable.Range(0, 3).Select(_ => ways.Choose(_now, null)).ToHashSet());

        _now += Patience;
        foreach (var contact in Contacts)
            ways.Hear(contact);
        Assert.Equal(Contacts.ToHashSet(), Enumerable.Range(0, 3).Select(_ => ways.Choose(_now, null)).ToHashSet());
    }

    [Fact]
    public void A_node_that_is_back_should_be_asked_again()
    {
        var ways = InTouch();
        ways.Learn([new(Second, At(2))]);
        ways.Choose(_now, Second);
        _now += Patience;

        ways.Hear(At(2));

        Assert.Equal(At(2), ways.Choose(_now, Second));
    }

    [Fact]
    public void While_nobody_answers_all_should_be_asked_in_turn()
    {
        var ways = InTouch();
        ways.Learn([new(Second, At(4))]);
        foreach (var node in Contacts)
            ways.Choose(_now, null);
        _now += Patience;

        Assert.False(ways.IsAnyReachable(_now));
        Assert.Equal([.. Contacts, At(4)], Enumerable.Range(0, 4).Select(_ => ways.Choose(_now, null)).ToHashSet());
    }

    [Fact]
    public void What_is_configured_should_be_asked_for_ever_and_where_voters_were_said_to_be_until_they_are_elsewhere()
    {
        var ways = InTouch();
        ways.Learn([new(Second, At(4))]);
        ways.Learn([new(Second, At(5))]);

        Assert.Equal([.. Contacts, At(5)], ways.All.ToHashSet());
        Assert.False(ways.Knows(At(4)));
    }

    private static NodeAddress At(int port) => new("akka.tcp", "consensus", "127.0.0.1", port);

    private static NodeAddress Answered(ContactPoints ways, NodeAddress node)
    {
        ways.Hear(node);
        return node;
    }

    private static ContactPoints InTouch()
    {
        var ways = new ContactPoints(Contacts, Patience, first: 0);
        foreach (var contact in Contacts)
            ways.Hear(contact);
        return ways;
    }
}
