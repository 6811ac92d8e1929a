using Akka.Consensus.Simulation.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Changes of members, restore and recovery, under faults.</summary>
public sealed class MembersSpec() : SubjectSpec(new MembersSubject(), seeds: 150)
{
    public static TheoryData<string> Mutants => [.. new MembersSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "The oracle that each known-wrong variant names should catch it within its number of seeds")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);

    [Fact(DisplayName = "A node that follows the old group without knowing it should not be judged by the log of a recovered one")]
    public void A_follower_of_the_old_group_should_be_no_violation() => Assert.Null(new MembersSubject().Run(5843).Failure);
}
