using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>When a node stops for a restored one.</summary>
public sealed class SupersessionSpec
{
    [Theory]
    [InlineData(true, 0, true)]
    [InlineData(false, 0, false)]
    [InlineData(false, 20, false)]
    [InlineData(false, 40, true)]
    public void The_place_of_a_learner_should_count_only_after_a_long_outage(bool isOfVoter, int outage, bool stops)
    {
        var rule = new Supersession(new VoterTimes(TimeSpan.FromSeconds(1)));
        var own = new Stamp(Group: 1, Epoch: 0, Versions.Current, Versions.Current);

        for (var second = 0; second <= 100 + outage; second++)
            rule.Observe(TimeSpan.FromSeconds(second), hasQuorum: second == 100);

        Assert.Equal(stops, rule.MustStop(own, own with { Group = 2, Epoch = 1 }, [isOfVoter ? MemberRole.Voter : MemberRole.Learner]));
    }
}
