using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The rules of a bootstrap that the simulator's runs do not reach, or reach rarely.</summary>
public sealed class BootstrapSpec
{
    private const long Journal = 7;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeId Self = NodeName.Incarnation("pod-0", 1);
    private static readonly NodeId Other = NodeName.Incarnation("pod-1", 1);

    [Theory]
    [InlineData(nameof(Search.Complete), true, "", null)]
    [InlineData(nameof(Search.Complete), true, "pod-0", 3)]
    [InlineData(nameof(Search.Incomplete), true, "pod-0", 30)]
    [InlineData(nameof(Search.NotBegun), true, "pod-0", null)]
    [InlineData(nameof(Search.Complete), false, "pod-0", null)]
    [InlineData(nameof(Search.Complete), true, "pod-1", null)]
    public void A_node_should_pledge_only_if_it_may_and_later_if_an_address_is_silent(string search, bool isAllowed, string listed,
        int? afterSeconds) => Assert.Equal(afterSeconds, SecondsUntilPledge(
        new Bootstrap(Self, voters: 1, Second)
        {
            IsAllowed = isAllowed,
            Names = listed == "" ? [] : [listed],
            Search = Enum.Parse<Search>(search),
        },
        new NewJournal(Journal, Pledge: null, HasEntries: false)));

    [Fact]
    public void A_node_that_has_fetched_a_part_of_a_log_should_not_pledge() => Assert.Null(SecondsUntilPledge(
        new Bootstrap(Self, voters: 1, Second) { Names = ["pod-0"], Search = Search.Complete },
        new NewJournal(Journal, Pledge: null, HasEntries: true)));

    [Fact]
    public void A_node_should_follow_no_group_until_its_pledge_is_void()
    {
        var (acceptor, pledge) = (NewAcceptor(), Pledge(round: 1));
        var added = new MembershipNotice(Configuration: 1, Journal);
        Receive(acceptor, Self, new StorePledge(pledge, Replaces: null));

        Assert.Empty(Receive(acceptor, Other, added));
        Receive(acceptor, Self, new ReleasePledge(pledge.Group));
        Assert.Contains(Receive(acceptor, Other, added), message => message is Fetch);
    }

    [Fact]
    public void A_late_request_should_neither_replace_nor_commit_another_pledge()
    {
        var acceptor = NewAcceptor();
        Receive(acceptor, Self, new StorePledge(Pledge(round: 1), Replaces: null));

        Receive(acceptor, Self, new StorePledge(Pledge(round: 2), Replaces: null));
        Receive(acceptor, Self, new CommitPledge(Pledge(round: 2).Group));
        Assert.False(acceptor.Membership.IsKnown);
        Receive(acceptor, Self, new CommitPledge(Pledge(round: 1).Group));
        Assert.Equal(Pledge(round: 1), acceptor.Membership);
    }

    private static Membership Pledge(long round) =>
        Membership.First(round, new[] { Self, Other }.Select(id => new Member(id, MemberRole.Voter, LogIndex.Zero, Journal)));

    private static Acceptor NewAcceptor()
    {
        var acceptor = new Acceptor(Self, Quorum.None, new GroupSettings(), Journal);
        acceptor.Start(TimeSpan.Zero, new Effects());
        return acceptor;
    }

    private static List<IMessage?> Receive(Acceptor acceptor, NodeId from, IMessage message)
    {
        var effects = new Effects();
        acceptor.Receive(TimeSpan.Zero, RoleAddress.Proposer(from), message, effects);
        return [.. effects.Items.Select(effect => effect.Message)];
    }

    private static int? SecondsUntilPledge(Bootstrap bootstrap, NewJournal journal)
    {
        var roster = new Roster(Self, bootstrap, Second);
        roster.Observe(new VotingStatus(IsAdmitted: false) { NewJournal = journal });
        return Enumerable.Range(0, 100).Cast<int?>().FirstOrDefault(second =>
        {
            var effects = new Effects();
            roster.Tick(second!.Value * Second, leads: false, effects);
            return effects.Items.Any(effect => effect.Message is StorePledge);
        });
    }
}
