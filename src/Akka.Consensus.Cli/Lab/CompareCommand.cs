using System.CommandLine;
using Akka.Consensus.Cli.Lab.Compare;
using Akka.Consensus.Cli.Lab.Demo;

namespace Akka.Consensus.Cli.Lab;

/// <summary><c>compare</c>: measures strategies of replication, and prints the results beside Barrett's table.</summary>
internal static class CompareCommand
{
    public static Command Create()
    {
        var seconds = Numbers.Option("--seconds", "How long each strategy is measured, besides its faults and the start of its nodes.",
            12, 2, 3600);
        var copies = new Option<int>("--copies") { Description = "How many copies.", HelpName = "N", DefaultValueFactory = _ => 3 };
        copies.AcceptOnlyFromAmong("3", "5");
        var strategies = StrategiesOption();
        var losesDisk = new Option<bool>("--lose-disk")
        {
            Description = "The killed node loses its folder, too, and comes back without it.",
        };

        // With more, a round trip would come too near to the election timeout.
        var delay = Duration.Option("--delay", "How long a message takes from one copy to another, as between datacenters.",
            usual: default, least: default, most: new Duration(TimeSpan.FromMilliseconds(100)));
        var report = new Option<string>("--report") { Description = "Write the table as an HTML page.", HelpName = "FILE" };
        var json = ClusterQuery.JsonOption();
        var command = new Command("compare", "Measure replication strategies, and compare the results with published claims.")
        {
            seconds, copies, strategies, losesDisk, delay, report, json,
        };
        command.SetAction(parsed =>
        {
            var time = TimeSpan.FromSeconds(parsed.GetValue(seconds));
            var chosen = parsed.GetValue(strategies) ?? Strategy.InBarrettsTable;
            var plan = new ComparePlan(chosen, parsed.GetValue(copies), time, parsed.GetValue(losesDisk));
            return RunAsync(plan with { Delay = parsed.GetValue(delay).Length }, parsed.GetValue(report), parsed.GetValue(json));
        });
        return command;
    }

    private static Option<IReadOnlyList<Strategy>> StrategiesOption() => new("--strategies")
    {
        Description = $"Which, comma-separated: {string.Join(", ", Strategy.All.Select(s => s.Word))} [default: the five of Barrett's "
            + "table]",
        HelpName = "NAMES",
        CustomParser = result =>
        {
            var names = result.Tokens[0].Value.Split(',', StringSplitOptions.TrimEntries);
            var unknown = names.FirstOrDefault(name => Strategy.All.All(s => s.Word != name));
            if (unknown is not null)
                result.AddError(
                    $"--strategies {unknown} is invalid. Give one or more of {string.Join(", ", Strategy.All.Select(s => s.Word))}.");
            return [.. Strategy.All.Where(s => names.Contains(s.Word))];
        },
    };

    private static async Task<int> RunAsync(ComparePlan plan, string? report, bool json)
    {
        var folder = new RunFolder(named: null, "compare");
        using var interruption = new Interruption();
        try
        {
            var run = new CompareRun(plan, folder.Path, json ? LineWriter.None : Terminal.Error);
            try
            {
                await run.RunAsync(interruption.Token);
            }
            catch (OperationCanceledException) when (interruption.Signal != 0)
            {
                Failures.Warn("The run was interrupted, and the nodes are stopped.");
            }

            var isComplete = Show(run, plan, report, json);
            return interruption.Signal != 0 ? ExitCodes.OfSignal(interruption.Signal) : isComplete ? ExitCodes.Success : ExitCodes.Failure;
        }
        finally
        {
            folder.RemoveTemporary();
        }
    }

    /// <returns>Whether every cell was measured.</returns>
    private static bool Show(CompareRun run, ComparePlan plan, string? report, bool json)
    {
        var cells = CellVerdicts.Of(run.Found, plan.Copies, isDelayed: plan.Delay > TimeSpan.Zero);
        var bands = Bands.Of(run.Found, plan.Copies);
        if (json)
            Terminal.Out.Line(Json.Text(ComparisonText.ToJson(plan, run.Elapsed, cells, bands)));
        else
            ComparisonText.Print(Terminal.Out, plan, cells, bands);
        if (report is not null)
            File.WriteAllText(report, ComparisonPage.Of(run.Found, cells, bands, plan));
        return cells.All(c => c.Measured is not null);
    }
}
