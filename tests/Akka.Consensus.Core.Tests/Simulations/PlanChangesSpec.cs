using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Commands;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Runs;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

public sealed class PlanChangesSpec
{
    private static readonly LogSubject Log = new();

    private static readonly PlanChanges All = new()
    {
        Without = [Fault.Loss, Fault.CrashOfAll],
        With = [Fault.WipedDisk],
        Nodes = 4,
        Clients = 1,
        Locks = 2,
        Until = 3_200_001,
        Rates = 30,
        HasUsualLimits = true,
        Variation = 7,
    };

    [Fact]
    public void Changes_should_be_written_as_they_are_typed()
    {
        Assert.Equal(" --without loss,crash-of-all --with wiped-disk --nodes 4 --clients 1 --locks 2 --until 3.200001s --rates 30 "
            + "--usual-limits --variation 7",
            All.ToString());
        Assert.Equal("", PlanChanges.None.ToString());
    }

    [Fact]
    public void What_is_typed_should_be_read_as_it_was_written()
    {
        var options = new RunOptions(Log);
        var command = new System.CommandLine.Command("replay");
        options.AddTo(command);

        var read = options.Read(command.Parse($"42 --mutant \"a stale promise counted\"{All}"), Log);

        Assert.Equal(42UL, read.Seed);
        Assert.Equal("a stale promise counted", read.Mutant?.Name);
        Assert.Equal(All.ToString(), read.Changes.ToString());
    }

    [Theory]
    [InlineData("42 --without lost", "There is no fault 'lost'")]
    [InlineData("42 --without cut-message", "There is no fault 'cut-message'")]
    [InlineData("42 --mutant nobody", "There is no mutant 'nobody'")]
    [InlineData("42 --nodes 8", "--nodes is a number from 1 to 7")]
    [InlineData("42 --until 3", "'3' is no time")]
    public void What_makes_no_sense_should_be_refused(string typed, string because)
    {
        var options = new RunOptions(Log);
        var command = new System.CommandLine.Command("replay");
        options.AddTo(command);

        Assert.Contains(command.Parse(typed).Errors, e => e.Message.Contains(because, StringComparison.Ordinal));
    }

    [Fact]
    public void A_plan_should_be_changed_in_what_was_asked_for_and_in_nothing_else()
    {
        var drawn = LogPlan.Draw(new Prng(5, RandomStream.Plan));

        var changed = drawn.With(All);

        Assert.Equal(0, changed.Faults.Rates[Fault.Loss]);
        Assert.True(changed.Faults.Rates[Fault.WipedDisk] > 0);
        Assert.Equal((4, 1, 2, 3_200_001), (changed.Nodes, changed.Clients, changed.Locks, changed.Faults.FaultyTime));
        Assert.Equal((drawn.Faults.DelayMax, drawn.Faults.DiskMax, drawn.HoldMax),
            (changed.Faults.DelayMax, changed.Faults.DiskMax, changed.HoldMax));
    }

    [Fact]
    public void The_table_should_have_a_row_for_each_fault_in_their_order()
    {
        Assert.Equal(Enum.GetValues<Fault>(), FaultTable.Rows.Select(r => r.Fault));
        Assert.All(FaultSwitches.Names, name => Assert.Equal(name, FaultTable.Name(FaultSwitches.Find(name)!.Value)));
    }
}
