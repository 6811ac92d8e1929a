using System.CommandLine;
using Akka.Consensus.Cli.Lab.Demo;

namespace Akka.Consensus.Cli.Lab;

/// <summary><c>demo</c>: shows the locks at work on real processes, and prints a verdict.</summary>
internal static class DemoCommand
{
    public static Command Create()
    {
        // Fewer than three nodes do not survive the loss of one. A shorter run would spend all its time on the restarts.
        var nodes = Numbers.Option("--nodes", "How many nodes.", LocalCluster.UsualNodes, 3, 9);
        var workers = Numbers.Option("--workers", "How many workers take turns.", 8, 2, 200);
        var seconds = Numbers.Option("--seconds", "How long they work, at least.", 20, 12, 3600);
        var data = new Option<string>("--data")
        {
            Description = "Keep everything in this folder [default: a temporary one, removed after a successful run]",
            HelpName = "DIR",
        };
        var basePort = new Option<int?>("--base-port") { Description = "The first node's port [default: free ports]", HelpName = "N" };
        var console = new Option<bool>("--console") { Description = "Instead, show contention in the web console, until Ctrl+C." };
        var json = ClusterQuery.JsonOption();
        var command = new Command("demo", "Run workers on a temporary cluster, kill the leader, and verify the locks.")
        {
            nodes, workers, seconds, data, basePort, console, json, DemoTransferCommand.Create(),
        };
        command.SetAction(async parsed =>
        {
            var folder = new RunFolder(parsed.GetValue(data), "demo");
            var cluster = Cluster(folder.Path, parsed.GetValue(nodes), parsed.GetValue(basePort));
            var run = new DemoRun(cluster, parsed.GetValue(workers), TimeSpan.FromSeconds(parsed.GetValue(seconds)));
            var code = parsed.GetValue(console)
                ? await ShowConsoleAsync(cluster)
                : await RunAsync(run, TimeSpan.FromSeconds(parsed.GetValue(seconds)), parsed.GetValue(json));
            folder.RemoveTemporary(); // not reached after a failed run
            return code;
        });
        return command;
    }

    private static async Task<int> ShowConsoleAsync(LocalCluster cluster)
    {
        using var interruption = new Interruption();
        try
        {
            await new ConsoleDemo(cluster).RunAsync(interruption.Token);
        }
        catch (OperationCanceledException) when (interruption.Signal != 0)
        {
            Terminal.Out.Line("the nodes are stopped");
        }

        return ExitCodes.Success;
    }

    private static async Task<int> RunAsync(DemoRun run, TimeSpan duration, bool json)
    {
        using var interruption = new Interruption();
        IDemoView view = json ? new NoView() : Terminal.IsRedirected ? new PlainView(Terminal.Out) : new ScreenView();
        try
        {
            var verdict = await run.RunAsync(view, interruption.Token);

            // Whole seconds, so that a run which did not have to wait reports the planned time.
            var worked = TimeSpan.FromSeconds(Math.Max(duration.TotalSeconds, Math.Floor(run.Worked.TotalSeconds)));
            if (json)
                Terminal.Out.Line(Json.Text(VerdictText.ToJson(verdict, worked, verdict.Right ? null : run.FilesFolder)));
            else
                VerdictText.Print(Terminal.Out, verdict);

            return verdict.Right
                ? ExitCodes.Success
                : throw new CliException(
                    $"{run.Failure ?? "A check of the demo has failed."} The workers' files are in {run.FilesFolder}.");
        }
        catch (OperationCanceledException) when (interruption.Signal != 0)
        {
            Failures.Warn("The run was interrupted, and the nodes are stopped.");
            return ExitCodes.OfSignal(interruption.Signal);
        }
    }

    /// <summary>Returns a cluster on free ports, or on the given ones.</summary>
    public static LocalCluster Cluster(string folder, int nodes, int? basePort)
    {
        if (basePort is { } given)
        {
            var wanted = new LocalCluster(folder, nodes, given);
            LocalClusterChecks.Require(wanted);
            return wanted;
        }

        return LocalCluster.OnFreePorts(folder, nodes);
    }
}
