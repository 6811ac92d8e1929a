using Akka.Consensus.Simulation.Log.Runs;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>The replicated log with its locks and clients, under faults.</summary>
public sealed class LogSpec() : SubjectSpec(new LogSubject(), seeds: 500)
{
    public static TheoryData<string> Mutants => [.. LogMutants.All.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
