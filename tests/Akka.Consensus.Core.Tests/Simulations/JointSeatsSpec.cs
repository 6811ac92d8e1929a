using Akka.Consensus.Simulation.Seats.Joint;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Paxos on seats in a faulty database.</summary>
public sealed class JointSeatsSpec() : SubjectSpec(new JointSeatsSubject(), seeds: 200)
{
    public static TheoryData<string> Mutants => [.. new JointSeatsSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
