using Akka.Consensus.Simulation.Registers;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Under faults, registers satisfy P1 to P9. They answer every request within 4 s after the faults end.</summary>
public sealed class RegistersSpec() : SubjectSpec(new RegistersSubject(), seeds: 400)
{
    public static TheoryData<string> Mutants => [.. new RegistersSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
