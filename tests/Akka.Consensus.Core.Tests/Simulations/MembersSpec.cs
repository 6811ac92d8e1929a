using Akka.Consensus.Simulation.Members;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Membership changes, restore and recovery, under faults.</summary>
public sealed class MembersSpec() : SubjectSpec(new MembersSubject(), seeds: 300)
{
    public static TheoryData<string> Mutants => [.. new MembersSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);

    [Fact(DisplayName = "A node that unknowingly follows the old group should not be checked against the recovered group's log")]
    public void A_follower_of_the_old_group_should_be_no_violation() => Assert.Null(new MembersSubject().Run(5843).Failure);
}
