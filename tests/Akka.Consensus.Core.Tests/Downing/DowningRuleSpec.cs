using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>What the simulator lacks: members that still use Akka's resolver, and so hold no member lock.</summary>
public sealed class DowningRuleSpec
{
    private static readonly NodeId Voter = new("voter");
    private static readonly ClusterMember Other = new("app@other:1#2", Voter) { IsUnreachable = true };

    private readonly DowningRule _rule = new(new ClusterMember("app@self:1#1", Node: null),
        new DowningSettings(SessionTimeToLive: TimeSpan.FromSeconds(10), StableAfter: TimeSpan.FromSeconds(20)));

    [Fact]
    public void A_member_with_another_provider_should_be_downed_only_after_the_time_of_that_provider() =>
        Assert.InRange(SecondOfDowning(MemberHealth.Silent) ?? 0, 45, 50);

    [Fact]
    public void A_voter_with_another_provider_should_not_be_downed_while_the_leader_hears_it() =>
        Assert.Null(SecondOfDowning(MemberHealth.Healthy));

    /// <summary>Grants every lock at once.</summary>
    private int? SecondOfDowning(MemberHealth health)
    {
        var held = new List<HeldLock>();
        for (var second = 0; second < 120; second++)
        {
            var effects = new Effects();
            _rule.Step(TimeSpan.FromSeconds(second), [Other], isConfirmed: true, effects);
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
                    case DownMember down when down.Id == Other.Id:
                        return second;
                }
            }
        }

        return null;
    }
}
