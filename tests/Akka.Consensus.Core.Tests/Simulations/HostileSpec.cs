using System.Globalization;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log.Hostile;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

/// <summary>Clients that mean ill stop no voter, take nothing from others, and fill nobody's memory.</summary>
public sealed class HostileSpec() : SubjectSpec(new HostileSubject(), seeds: 25)
{
    public static TheoryData<string> Mutants => [.. new HostileSubject().Mutants.Select(m => m.Name)];

    [Theory(DisplayName = "The oracle that each known-wrong variant names should catch it within its number of seeds")]
    [MemberData(nameof(Mutants))]
    public void The_simulator_should_catch_each_known_wrong_variant(string name) => Catch(name);

    [Fact(DisplayName = "The reference should expect that a command for a state machine with an unknown name is refused")]
    public void A_command_for_an_unknown_state_machine_should_be_no_violation() => Assert.Null(new HostileSubject().Run(39).Failure);

    [Fact(DisplayName = "What clients that mean ill say should be written down")]
    public void What_strangers_say_should_be_written_down()
    {
        var trace = new StringWriter(CultureInfo.InvariantCulture);

        new HostileSubject().Run(new RunRequest(5) { Output = trace });

        Assert.Contains("stranger-0.0", trace.ToString(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The size of an object should count all that it refers to, once")]
    public void The_size_of_an_object_should_count_all_that_it_refers_to()
    {
        var text = new string('x', 1000);

        Assert.InRange(ObjectSize.Of(text), 2000, 2050);
        Assert.InRange(ObjectSize.Of(new object[] { text, text }), 2000, 2100);
        Assert.InRange(ObjectSize.Of(new Dictionary<long, string> { [1] = text, [2] = new string('y', 500) }), 3000, 3700);
        Assert.InRange(ObjectSize.Of(new byte[10_000]), 10_000, 10_050);
    }
}
