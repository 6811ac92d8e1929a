using Akka.Consensus.Simulation.Transactions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Under any faults, all participants decide the same, the total balance is preserved, and none stays in doubt.</summary>
public sealed class TransactionsSpec() : SubjectSpec(new TransactionsSubject(), seeds: 150)
{
    public static TheoryData<string> Mutants => [.. new TransactionsSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [Trait("Tier", "gate")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);
}
