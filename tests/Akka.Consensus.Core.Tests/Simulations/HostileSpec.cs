using System.Globalization;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Hostile;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Malicious clients cannot stop a voter, affect other clients or exhaust memory.</summary>
[Trait("Tier", "gate")]
public sealed class HostileSpec() : SubjectSpec(new HostileSubject(), seeds: 25)
{
    public static TheoryData<string> Mutants => [.. new HostileSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "Each mutant should be caught by its designated oracle within its seed budget")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);

    [Fact(DisplayName = "The reference model should expect a command for an unknown state machine to be refused")]
    public void A_command_for_an_unknown_state_machine_should_be_no_violation() => Assert.Null(new HostileSubject().Run(39).Failure);

    [Fact]
    public void A_lock_delay_that_a_restarted_proposer_counts_again_should_be_no_violation() =>
        Assert.Null(new HostileSubject().Run(819836610549).Failure);

    [Fact(DisplayName = "The messages of malicious clients should appear in the trace")]
    public void What_strangers_say_should_be_written_down()
    {
        var trace = new StringWriter(CultureInfo.InvariantCulture);

        new HostileSubject().Run(new RunRequest(5) { Output = trace });

        Assert.Contains("stranger-0.0", trace.ToString(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The size of an object should include every referenced object once")]
    public void The_size_of_an_object_should_count_all_that_it_refers_to()
    {
        var text = new string('x', 1000);

        Assert.InRange(ObjectSize.Of(text), 2000, 2050);
        Assert.InRange(ObjectSize.Of(new object[] { text, text }), 2000, 2100);
        Assert.InRange(ObjectSize.Of(new Dictionary<long, string> { [1] = text, [2] = new string('y', 500) }), 3000, 3700);
        Assert.InRange(ObjectSize.Of(new byte[10_000]), 10_000, 10_050);
    }
}
