using Akka.Consensus.Simulation.Transactions.Requests;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Under any faults, calls are strictly serializable, take effect once, and end.</summary>
public sealed class RequestsSpec() : SubjectSpec(new RequestsSubject(), seeds: 150)
{
    public static TheoryData<string> Mutants => [.. new RequestsSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
