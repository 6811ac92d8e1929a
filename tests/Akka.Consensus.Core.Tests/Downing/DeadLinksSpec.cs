using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>The only voter has dead links to two healthy members.</summary>
public sealed class DeadLinksSpec
{
    private static readonly NodeId Node = new("voter");
    private static readonly ClusterMember Voter = new("app@voter:1#1", Node);
    private static readonly ClusterMember[] Healthy = [new("app@a:1#2", Node: null), new("app@b:1#3", Node: null)];
    private static readonly HeldLock[] ByVoter = [.. Healthy.Select(member => Report(Voter, member))];
    private static readonly HeldLock[] ByHealthy = [.. Healthy.Select(member => Report(member, Voter))];

    private readonly DeadLinks _links = new(wait: TimeSpan.FromSeconds(20));
    private int _second;

    [Theory]
    [InlineData(19)]
    [InlineData(30)]
    public void Ends_that_withdraw_their_reports_first_should_be_chosen_only_after_half_the_wait(int deadSeconds)
    {
        Assert.Empty(ChosenDuring(deadSeconds, [.. ByVoter, .. ByHealthy]));

        Assert.Empty(ChosenDuring(seconds: 9, ByVoter));

        Assert.Contains(Assert.Single(ChosenDuring(seconds: 1, ByVoter)), Healthy.Select(member => member.Id));
    }

    [Fact]
    public void A_brief_suspicion_between_the_healthy_ends_should_cost_neither()
    {
        Assert.Empty(ChosenDuring(seconds: 30, [.. ByVoter, .. ByHealthy]));

        Assert.Empty(ChosenDuring(seconds: 3, [.. ByVoter, .. ByHealthy, Report(Healthy[0], Healthy[1])]));
    }

    [Fact]
    public void The_first_report_of_a_stalled_voter_should_not_cost_its_peer()
    {
        Assert.Empty(ChosenDuring(seconds: 30, [ByHealthy[0]]));

        Assert.Empty(ChosenDuring(seconds: 3, [ByHealthy[0], ByVoter[0]]));
    }

    [Fact]
    public void An_end_that_never_reports_should_be_chosen_as_soon_as_its_link_is_due()
    {
        Assert.Empty(ChosenDuring(seconds: 20, ByVoter));

        Assert.Contains(Assert.Single(ChosenDuring(seconds: 1, ByVoter)), Healthy.Select(member => member.Id));
    }

    private static HeldLock Report(ClusterMember from, ClusterMember to) => Held(ClusterLocks.Link(from.Id, to.Id), to.Id);

    private static HeldLock Held(string name, string value) => new(name, default, default, "", Waiting: 0) { Value = value };

    private HashSet<string> ChosenDuring(int seconds, HeldLock[] reports)
    {
        ClusterMember[] members = [Voter, .. Healthy];
        var registrations = members.Select(member => Held(ClusterLocks.Member(member.Id), ClusterLocks.ValueOf(member.Node)));
        var registry = new Registry("app", [.. registrations, .. reports],
            [new VoterStatus(Node, true, "tcp://app@voter:1", true) { Health = MemberHealth.Healthy }]);
        var chosen = new HashSet<string>();
        for (var i = 0; i < seconds; i++)
        {
            _links.Observe(TimeSpan.FromSeconds(_second++), registry, members, followsRule: _ => true);
            if (_links.Choice is var (id, _))
                chosen.Add(id);
        }

        return chosen;
    }
}
