using Akka.Consensus.Simulation.Seats;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Seats in a faulty database, without Paxos.</summary>
public sealed class SeatsSpec() : SubjectSpec(new SeatsSubject(), seeds: 500)
{
    public static TheoryData<string> Mutants => [.. new SeatsSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
