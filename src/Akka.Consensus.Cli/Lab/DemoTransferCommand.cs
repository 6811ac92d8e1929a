using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Cli.Lab.Demo;
using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Cli.Lab;

/// <summary><c>demo transfer</c>: moves money between banks on real nodes while nodes are killed, and prints a verdict.</summary>
internal static class DemoTransferCommand
{
    public static Command Create()
    {
        var transfers = Numbers.Option("--transfers", "How many transfers, at least.", 1000, 1, 100_000);
        var kills = Numbers.Option("--kills", "How many coordinators are killed, and as many participants.", 5, 0, 100);
        var clerks = Numbers.Option("--clerks", "How many clients order transfers concurrently.", 8, 1, 100);
        var protocol = new Option<string>("--protocol")
        {
            Description = "The commit protocol.",
            DefaultValueFactory = _ =>
            "paxos-commit"
        };
        protocol.AcceptOnlyFromAmong([.. Enum.GetValues<CommitProtocol>().Select(Words.Of)]);
        var postgres = new Option<string>("--postgres")
        {
            Description = "A PostgreSQL database that has a bank, too: its max_prepared_transactions must be set. It gets a schema of its "
                + "own for the run.",
            HelpName = "CONNECTION",
        };
        var data = new Option<string>("--data")
        {
            Description = "Keep everything in this folder [default: a temporary one, removed after a successful run]",
            HelpName = "DIR",
        };
        var basePort = new Option<int?>("--base-port") { Description = "The first node's port [default: free ports]", HelpName = "N" };
        var json = ClusterQuery.JsonOption();
        var command = new Command("transfer",
            "Move money between accounts on three nodes while they are killed, and check that none is lost.")
        {
            transfers, kills, clerks, protocol, postgres, data, basePort, json,
        };
        command.SetAction(async parsed =>
        {
            var folder = new RunFolder(parsed.GetValue(data), "transfer");
            var chosen = Enum.GetValues<CommitProtocol>().Single(p => Words.Of(p) == parsed.GetValue(protocol));
            var plan = new TransferPlan(chosen, parsed.GetValue(transfers), parsed.GetValue(kills), parsed.GetValue(clerks),
                parsed.GetValue(postgres));
            var cluster = DemoCommand.Cluster(folder.Path, LocalCluster.UsualNodes, parsed.GetValue(basePort));
            var code = await RunAsync(cluster, plan, parsed.GetValue(json));
            folder.RemoveTemporary(); // not reached after a failed run
            return code;
        });
        return command;
    }

    private static async Task<int> RunAsync(LocalCluster cluster, TransferPlan plan, bool json)
    {
        using var interruption = new Interruption();
        var clock = Stopwatch.StartNew();
        var run = new TransferRun(cluster, plan, text =>
        {
            if (!json)
                Terminal.Out.Line(string.Create(CultureInfo.InvariantCulture, $"{clock.Elapsed.TotalSeconds,5:0.0} s  {text}"));
        });
        try
        {
            var outcome = await run.RunAsync(interruption.Token);
            if (json)
                Terminal.Out.Line(Json.Text(VerdictText.ToJson(outcome.Verdict, outcome.Duration, outcome.Verdict.Right
                    ? null : cluster.Folder)));
            else
                Print(outcome);
            return outcome.Verdict.Right
                ? ExitCodes.Success
                : throw new CliException($"A check of the demo has failed. The nodes' journals and logs are in {cluster.Folder}.");
        }
        catch (OperationCanceledException) when (interruption.Signal != 0)
        {
            Failures.Warn("The run was interrupted, and the nodes are stopped.");
            return ExitCodes.OfSignal(interruption.Signal);
        }
    }

    private static void Print(TransferOutcome outcome)
    {
        VerdictText.Print(Terminal.Out, outcome.Verdict);
        Terminal.Out.Line(string.Create(CultureInfo.InvariantCulture,
            $"longest time that a participant was in doubt: {outcome.LongestDoubt.TotalSeconds:0.0} s; "
            + $"{outcome.Blocked} times it was longer than {TransferOutcome.Long.TotalSeconds:0} s"));
    }
}
