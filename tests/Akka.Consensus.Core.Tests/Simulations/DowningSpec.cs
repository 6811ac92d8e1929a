using Akka.Consensus.Simulation.Downing;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>The downing rule on the real log, under crashes, pauses, outages and dead links.</summary>
public sealed class DowningSpec() : SubjectSpec(new DowningSubject(), seeds: 200)
{
    public static TheoryData<string> Mutants => [.. new DowningSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
