using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Cli.Lab.Bench;
using Akka.Consensus.Cli.Lab.Demo;

namespace Akka.Consensus.Cli.Lab;

/// <summary>
/// <c>bench locks</c>: how many locks per second this installation grants and releases. <c>bench capacity</c>: the cost of a very large
/// number of locks. <c>bench transactions</c>: the speed of each commit protocol.
/// </summary>
internal static class BenchCommand
{
    public static Command Create()
    {
        var clients = Numbers.Option("--clients", "How many clients acquire and release concurrently.", 64, 1, 10_000);
        var seconds = Numbers.Option("--seconds", "How long to measure.", 10, 1, 3600);
        var warmUp = Numbers.Option("--warm-up", "Seconds of warm-up before measuring, for JIT compilation.",
            BenchExtent.UsualWarmUp, 0, 3600);
        var pairs = Numbers.Option("--pairs", "Stop after this many pairs instead, and measure all of them; 0 for no limit.", 0, 0,
            int.MaxValue);
        var hot = new Option<bool>("--hot") { Description = "All clients use one lock, instead of one lock each." };
        var breakdown = new Option<bool>("--breakdown") { Description = "Also show where one command spends its time." };
        var json = ClusterQuery.JsonOption();
        var locks = new Command("locks", "Measure pairs of acquire and release against a running cluster.")
        {
            clients, seconds, warmUp, pairs, hot, breakdown, json
        };
        var access = AccessOptions.Of(locks);
        locks.SetAction(async parsed =>
        {
            var figures = await MeasureAsync(
                parsed.GetValue(clients),
                parsed.GetValue(pairs) is > 0 and var count
                    ? BenchExtent.Of(count)
                    : BenchExtent.Of(TimeSpan.FromSeconds(parsed.GetValue(seconds)), parsed.GetValue(warmUp)),
                parsed.GetValue(hot),
                parsed.GetValue(breakdown),
                access.From(parsed));
            Terminal.Out.Line(parsed.GetValue(json) ? Json.Text(figures) : TextOf(figures));
            if (figures.Breakdown is { } stages && !parsed.GetValue(json))
                Breakdown.Print(stages);
            if (figures.StillRising && !parsed.GetValue(json))
                Failures.Warn("The rate was still rising, probably because of JIT compilation. Give a longer --warm-up.");
            return ExitCodes.Success;
        });
        return new Command("bench", "Benchmark locks, capacity or transactions.") { locks, Capacity(), Transactions() };
    }

    private static Task<BenchJson> MeasureAsync(int clients, BenchExtent extent, bool hot, bool breakdown, Access access) =>
        ClusterQuery.AskAsync(access, async (ClusterConnection connection, CancellationToken stop) =>
        {
            // The first query shows whether there is a cluster at all.
            await connection.Locks.ListAsync("bench", timeout: ClusterQuery.Patience, cancellationToken: stop);
            var figures = await PairBench.MeasureAsync(connection.Locks, clients, extent, hot, stop);
            return breakdown ? figures with { Breakdown = await Breakdown.MeasureAsync(connection, stop) } : figures;
        });

    private static Command Capacity()
    {
        var locks = Numbers.Option("--locks", "How many locks are held in all.", 1_000_000, 1_000, 1_000_000);
        var sessions = Numbers.Option("--sessions", "How many sessions hold them.", 1_000, 1, 10_000);
        var data = new Option<string>("--data")
        {
            Description = "The nodes' folder [default: a temporary one, removed afterwards]",
            HelpName = "DIR"
        };
        var json = ClusterQuery.JsonOption();
        var capacity = new Command("capacity",
            "Start three nodes, and compare a table of many held locks with an empty one; takes minutes.") { locks, sessions, data, json };
        capacity.SetAction(async parsed =>
        {
            var folder = new RunFolder(parsed.GetValue(data), "capacity");
            using var interruption = new Interruption();
            try
            {
                var run = new CapacityRun(LocalCluster.OnFreePorts(folder.Path, LocalCluster.UsualNodes), parsed.GetValue(locks),
                    parsed.GetValue(sessions),
                    parsed.GetValue(json) ? LineWriter.None : Terminal.Error);
                var figures = await run.RunAsync(interruption.Token);
                Terminal.Out.Lines(parsed.GetValue(json) ? [Json.Text(figures)] : CapacityText.Of(figures));
                return ExitCodes.Success;
            }
            catch (OperationCanceledException) when (interruption.Signal != 0)
            {
                Failures.Warn("The run was interrupted, and the nodes are stopped.");
                return ExitCodes.OfSignal(interruption.Signal);
            }
            finally
            {
                folder.RemoveTemporary();
            }
        });
        return capacity;
    }

    private static Command Transactions()
    {
        var seconds = Numbers.Option("--seconds", "How long each is measured, after one second of warming up.", 5, 1, 600);
        var clients = Numbers.Option("--clients", "How many transactions are under way at a time.", 1, 1, 64);
        var json = ClusterQuery.JsonOption();
        var transactions = new Command("transactions",
            "Start three nodes with banks, and measure transactions by each protocol.") { seconds, clients, json };
        transactions.SetAction(async parsed =>
        {
            var folder = new RunFolder(named: null, "transactions");
            using var interruption = new Interruption();
            try
            {
                var bench = new TransactionBench(LocalCluster.OnFreePorts(folder.Path, LocalCluster.UsualNodes), parsed.GetValue(seconds),
                    parsed.GetValue(clients), parsed.GetValue(json) ? LineWriter.None : Terminal.Error);
                var figures = await bench.RunAsync(interruption.Token);
                if (parsed.GetValue(json))
                    Terminal.Out.Line(Json.Text(new TransactionsBenchJson(figures)));
                else
                    Print(figures);
                return ExitCodes.Success;
            }
            catch (OperationCanceledException) when (interruption.Signal != 0)
            {
                Failures.Warn("The run was interrupted, and the nodes are stopped.");
                return ExitCodes.OfSignal(interruption.Signal);
            }
            finally
            {
                folder.RemoveTemporary();
            }
        });
        return transactions;
    }

    private static void Print(IReadOnlyList<TransactionBenchJson> figures) => TextTable.Write(Terminal.Out,
    [
        ["PROTOCOL", "PARTICIPANTS", "CLIENTS", "PER SECOND", "P50 MS", "P99 MS"],
        .. figures.Select(f => new[]
        {
            f.Protocol, $"{f.Participants}", $"{f.Clients}", f.PerSecond.ToString("0", CultureInfo.InvariantCulture),
            f.P50Ms.ToString("0.0", CultureInfo.InvariantCulture), f.P99Ms.ToString("0.0", CultureInfo.InvariantCulture),
        }),
    ]);

    private static string TextOf(BenchJson f) => string.Create(CultureInfo.InvariantCulture,
        $"{f.Clients} clients on {(f.Hot ? "one lock" : "a lock each")}: {f.PairsPerSecond:0} acquire+release/s, "
        + $"p50 {f.P50Ms:0.0} ms, p99 {f.P99Ms:0.0} ms, {f.Errors} errors, {f.Pairs} pairs in {f.Seconds:0.0} s");
}
