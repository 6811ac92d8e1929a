using Akka.Consensus.Simulation.Commands;
using Xunit;

namespace Akka.Consensus.Core.Tests.Simulations;

public sealed class FreshSeedsSpec
{
    [Theory]
    [InlineData("run")]
    [InlineData("registers")]
    [InlineData("transactions --protocol TwoPhase")]
    [Trait("Tier", "long")]
    public void A_campaign_of_fresh_seeds_should_print_the_command_that_runs_the_same_seeds_again(string campaign)
    {
        var fresh = Run($"{campaign} --fresh --seeds 2 --parallel 1");

        var command = fresh[1][(fresh[1].IndexOf(" -- ", StringComparison.Ordinal) + 4)..];
        var again = Run($"{command} --parallel 1");

        Assert.Equal(WhatFollowsFromTheSeeds(fresh[2..]), WhatFollowsFromTheSeeds(again));
    }

    [Fact]
    [Trait("Tier", "long")]
    public void Fresh_seeds_should_be_others_each_time()
    {
        Assert.NotEqual(Run("run --fresh --seeds 1")[1], Run("run --fresh --seeds 1")[1]);
    }

    [Fact]
    public void A_first_seed_that_is_named_and_drawn_should_be_refused()
    {
        var error = new StringWriter();

        Assert.Equal(ExitCodes.WrongUsage, CommandTree.Run(["run", "--fresh", "--from", "3"], new StringWriter(), error));
        Assert.Contains("choose one", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("run --seeds 1", ExitCodes.Wrong)]
    [InlineData("run --seeds 1 --time 600", ExitCodes.Fine)]
    public void A_missed_probe_should_be_reported_and_fail_only_a_campaign_without_a_time_limit(string typed, int exitCode)
    {
        var output = new StringWriter();

        Assert.Equal(exitCode, CommandTree.Run(typed.Split(' '), output, new StringWriter()));
        Assert.Contains("NEVER HIT", output.ToString(), StringComparison.Ordinal);
    }

    private static string[] Run(string typed)
    {
        var output = new StringWriter();
        CommandTree.Run(typed.Split(' '), output, new StringWriter());
        return output.ToString().Split(Environment.NewLine);
    }

    private static IEnumerable<string> WhatFollowsFromTheSeeds(IEnumerable<string> lines) =>
        lines.Where(l => !l.Contains("steps/s", StringComparison.Ordinal) && !l.StartsWith("the slowest", StringComparison.Ordinal));
}
