using Akka.Consensus.Simulation.Together;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>The log, registers and transactions on the same nodes, under faults. The transactions acquire locks from the log.</summary>
public sealed class TogetherSpec() : SubjectSpec(new TogetherSubject(), seeds: 40)
{
    public static TheoryData<string> Mutants => [.. new TogetherSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
