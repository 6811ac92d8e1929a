using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>What the simulator lacks: members with Akka's resolver, unrelated clusters, and operators.</summary>
public sealed class DowningRuleSpec
{
    private static readonly NodeId Voter = new("voter");
    private static readonly ClusterMember Other = new("app@other:1#2", Voter) { IsUnreachable = true };

    private static readonly ClusterMember Self = new("app@self:1#1", Node: null);
    private static readonly DowningSettings Settings = new(SessionTimeToLive: TimeSpan.FromSeconds(10), TimeSpan.FromSeconds(20));

    private DowningRule _rule = new(Self, Settings);

    [Fact]
    public void A_member_with_another_provider_should_be_downed_only_after_the_time_of_that_provider() =>
        Assert.InRange(SecondOfDowning(MemberHealth.Silent) ?? 0, 45, 50);

    [Fact]
    public void A_voter_with_another_provider_should_not_be_downed_while_the_leader_hears_it() =>
        Assert.Null(SecondOfDowning(MemberHealth.Healthy));

    [Theory]
    [InlineData(null, true)]
    [InlineData("up voter", true)]
    [InlineData("Up voter", false)]
    public void System_messages_should_be_retained_only_for_a_member_that_retains_them_too(string? registration, bool discards)
    {
        var own = new HeldLock(ClusterLocks.Member(Other.Id), default, default, "", Waiting: 0) { Value = registration };

        var outcomes = Run(Other with { IsUnreachable = false }, MemberHealth.Healthy, [own]).Select(step => step.Outcome);

        Assert.Equal(discards, outcomes.Contains(new RetentionChanged(Other.Id, Retains: false)));
    }

    [Theory]
    [InlineData("up", true)]
    [InlineData("Up", false)]
    public void A_member_without_retention_should_say_so_and_describe_the_cluster_only_if_no_other_retains(string theirs, bool describes)
    {
        _rule = new DowningRule(Self, Settings with { RetainsMessages = false });
        List<HeldLock> held = [new(ClusterLocks.Member(Other.Id), default, default, "", Waiting: 0) { Value = theirs, Token = new(999) }];
        var other = Other with { IsUnreachable = false };

        Assert.DoesNotContain(Run(other, MemberHealth.Healthy, held), step => step.Outcome is DownMember);

        Assert.Equal("up", held.Single(taken => taken.Name == ClusterLocks.Member(Self.Id)).Value);
        Assert.Equal(describes, _rule.IsPublisher([other]));
    }

    [Theory]
    [InlineData(false, "seed:1#8", true)]
    [InlineData(true, "seed:1#8", false)]
    [InlineData(true, "seed:1#7", true)]
    public void A_member_of_another_cluster_should_be_downed_unless_it_may_be_unrelated(bool mayShareName, string itsSeed, bool isDowned)
    {
        _rule = new DowningRule(Self, Settings with { MayShareName = mayShareName });
        var stranger = new HeldLock(ClusterLocks.Member("app@far:1#3"), default, default, "", Waiting: 0) { Value = "Up" };
        List<HeldLock> held = [stranger, new(ClusterLocks.Seed("app@far:1#3", itsSeed), default, default, "", 0) { Value = itsSeed }];
        _rule.Namesakes?.Reached("seed:1#7");

        Assert.DoesNotContain(Run(Other with { IsUnreachable = false }, MemberHealth.Healthy, held), step => step.Outcome is DownMember);

        Assert.Equal(isDowned ? null : "app@far:1#3", _rule.Namesakes?.Unrelated);
        Assert.Equal(isDowned, held.Exists(taken => taken.Name == ClusterLocks.Downed("app@far:1#3")));
    }

    [Fact]
    public void The_downed_end_of_a_dead_link_should_not_be_reported_as_a_second_cluster()
    {
        var report = new HeldLock(ClusterLocks.Link(Other.Id, Self.Id), default, default, "", Waiting: 0) { Value = Self.Id };
        var decision = new HeldLock(ClusterLocks.Downed(Other.Id), default, default, "", Waiting: 0) { Value = "why" };
        _rule.Read(new Registry("app", [report], []));
        Assert.Equal(Other.Id, _rule.Stranger);

        _rule.Read(new Registry("app", [report, decision], []));

        Assert.Null(_rule.Stranger);
    }

    [Fact]
    public void An_operators_request_should_become_a_decision_that_outlasts_it()
    {
        List<HeldLock> held = [new(ClusterLocks.DownRequestPrefix + Other.Id, default, default, "", Waiting: 0) { Value = "why" }];

        Assert.Contains(new DownMember(Other.Id, "why"), Run(Other, MemberHealth.Healthy, held).Select(step => step.Outcome));

        Assert.Contains(held, taken => taken.Name == ClusterLocks.Downed(Other.Id));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void A_successor_should_prove_the_exit_of_a_member_only_on_disks(bool hasSeats, bool isDowned)
    {
        _rule = new DowningRule(Self with { Node = Voter }, Settings with { HasSeats = hasSeats });
        List<HeldLock> held = [new(ClusterLocks.Member(Other.Id), default, default, "", Waiting: 0) { Value = "Up voter" }];

        Assert.Equal(isDowned, Run(Other, MemberHealth.Healthy, held).Any(step => step.Outcome is DownMember));
    }

    private int? SecondOfDowning(MemberHealth health) =>
        Run(Other, health, []).FirstOrDefault(step => step.Outcome is DownMember down && down.Id == Other.Id).Second;

    /// <summary>Grants every lock at once.</summary>
    private IEnumerable<(int? Second, IOutcome? Outcome)> Run(ClusterMember other, MemberHealth health, List<HeldLock> held)
    {
        for (var second = 0; second < 120; second++)
        {
            var effects = new Effects();
            _rule.Step(TimeSpan.FromSeconds(second), [other], isConfirmed: true, effects);
            foreach (var outcome in effects.Items.Select(effect => effect.Outcome))
            {
                switch (outcome)
                {
                    case TakeLock take:
                        held.Add(new HeldLock(take.Name, new FencingToken(take.Operation), default, "", Waiting: 0) { Value = take.Value });
                        _rule.Granted(take.Operation);
                        break;
                    case ReadRegistry:
                        _rule.Read(new Registry("app", held,
                            [new VoterStatus(Voter, true, "tcp://app@other:1", true) { Health = health }]));
                        break;
                    default:
                        yield return (second, outcome);
                        break;
                }
            }
        }
    }
}
