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
    private static readonly HeldLock[] OneLink = [ByVoter[0], ByHealthy[0]];

    private DeadLinks _links = new(wait: TimeSpan.FromSeconds(20));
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

    [Fact]
    public void A_link_should_be_due_after_stable_after_from_the_report_of_its_second_end()
    {
        ShortenStableAfter();
        Assert.Empty(ChosenDuring(seconds: 8, [ByVoter[0]]));

        Assert.Empty(ChosenDuring(seconds: 5, OneLink));

        Assert.Equal([Healthy[0].Id], ChosenDuring(seconds: 1, OneLink));
    }

    [Fact]
    public void An_end_that_crashes_after_its_report_should_get_the_full_wait()
    {
        ShortenStableAfter();
        Assert.Empty(ChosenDuring(seconds: 3, OneLink));

        Assert.Empty(ChosenDuring(seconds: 17, [.. OneLink, Report(Healthy[1], Healthy[0])]));
    }

    [Fact]
    public void A_further_link_should_restart_stable_after()
    {
        ShortenStableAfter();
        HeldLock[] two = [.. OneLink, Report(Healthy[0], Healthy[1]), Report(Healthy[1], Healthy[0])];
        Assert.Empty(ChosenDuring(seconds: 4, OneLink));

        Assert.Empty(ChosenDuring(seconds: 5, two));

        Assert.Equal([Healthy[0].Id], ChosenDuring(seconds: 1, two));
    }

    [Fact]
    public void A_link_that_remains_after_another_has_recovered_should_get_the_full_wait()
    {
        ShortenStableAfter();
        Assert.Empty(ChosenDuring(seconds: 3, [.. OneLink, Report(Healthy[0], Healthy[1]), Report(Healthy[1], Healthy[0])]));

        Assert.Empty(ChosenDuring(seconds: 17, OneLink));

        Assert.Equal([Healthy[0].Id], ChosenDuring(seconds: 1, OneLink));
    }

    [Fact]
    public void The_peer_of_a_voter_that_the_leader_misses_should_get_the_full_wait()
    {
        ShortenStableAfter();

        Assert.Empty(ChosenDuring(seconds: 20, OneLink, MemberHealth.Silent));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Of_two_voters_the_one_that_the_leader_misses_should_be_chosen_after_stable_after(int missed)
    {
        ShortenStableAfter();
        var members = Enumerable.Range(0, 3).Select(i => new ClusterMember($"app@n{i}:1#{i}", new NodeId($"n{i}"))).ToList();
        var voters = members.Select((member, i) =>
            new VoterStatus(member.Node!.Value, true, null, true) { Health = i == missed ? MemberHealth.Silent : MemberHealth.Healthy });
        HeldLock[] reports = [Report(members[0], members[1]), Report(members[1], members[0])];
        var registry = new Registry("app", [.. members.Select(Registration), .. reports], [.. voters]);

        _links.Observe(TimeSpan.Zero, registry, members, followsRule: _ => true);
        _links.Observe(_links.StableAfter, registry, members, followsRule: _ => true);

        Assert.Equal(members[missed].Id, _links.Choice?.Id);
    }

    private static HeldLock Registration(ClusterMember member) => Held(ClusterLocks.Member(member.Id), ClusterLocks.ValueOf(member.Node));

    private void ShortenStableAfter() => _links = new(wait: TimeSpan.FromSeconds(20)) { StableAfter = TimeSpan.FromSeconds(5) };

    private static HeldLock Report(ClusterMember from, ClusterMember to) => Held(ClusterLocks.Link(from.Id, to.Id), to.Id);

    private static HeldLock Held(string name, string value) => new(name, default, default, "", Waiting: 0) { Value = value };

    private HashSet<string> ChosenDuring(int seconds, HeldLock[] reports, MemberHealth health = MemberHealth.Healthy)
    {
        ClusterMember[] members = [Voter, .. Healthy];
        var registry = new Registry("app", [.. members.Select(Registration), .. reports],
            [new VoterStatus(Node, true, "tcp://app@voter:1", true) { Health = health }]);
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
