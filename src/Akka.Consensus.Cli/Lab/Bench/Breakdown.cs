using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Cli.Lab.Bench;

/// <summary>Where one command spends its time: on the way between the client and the leader, and in each stage of the leader.</summary>
internal static class Breakdown
{
    private const int RoundTrips = 500;

    /// <summary>Call this right after a measurement: the leader reports its last commands.</summary>
    public static async Task<IReadOnlyList<StageJson>> MeasureAsync(ClusterConnection connection, CancellationToken stop)
    {
        var status = await connection.Locks.GetStatusAsync(ClusterQuery.Patience, stop);
        var leader = status.Members.FirstOrDefault(m => m.Id == status.Leader)?.Address ?? throw NoLeader();
        var gateway = new NodeGateway(connection.System, Address.Parse(leader));
        try
        {
            var report = await gateway.GetLatencyAsync(ClusterQuery.Patience, stop);
            return
            [
                await RoundTripAsync(gateway, stop),
                .. report.Stages.Select(s =>
                    new StageJson(s.Stage.ToString().ToLowerInvariant(), s.P50.TotalMilliseconds, s.P99.TotalMilliseconds, s.WakeUps)),
            ];
        }
        catch (AskTimeoutException)
        {
            throw NoLeader();
        }
    }

    public static void Print(IEnumerable<StageJson> stages) => TextTable.Write(Terminal.Out,
    [
        ["STAGE OF ONE COMMAND", "P50 MS", "P99 MS", "THREADS WOKEN"],
        .. stages.Select(s => new[] { s.Stage, $"{s.P50Ms:0.00}", $"{s.P99Ms:0.00}", $"{s.WakeUps:0.0}" }),
    ]);

    // Both ways together, because the two processes share no clock. The proposer answers a status query at once.
    private static async Task<StageJson> RoundTripAsync(NodeGateway gateway, CancellationToken stop)
    {
        var (times, wakeUps) = (new double[RoundTrips], WakeUps.Count);
        for (var i = 0; i < times.Length; i++)
        {
            var begun = Stopwatch.GetTimestamp();
            _ = await gateway.TryAskAsync<StatusAnswer>((client, id) => new StatusQuery(client, id), ClusterQuery.Patience, stop)
                ?? throw NoLeader();
            times[i] = Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
        }

        Array.Sort(times);
        return new StageJson("to the leader and back", PairBench.At(times, 0.50), PairBench.At(times, 0.99),
            (WakeUps.Count - wakeUps) / (double)RoundTrips);
    }

    private static CliException NoLeader() =>
        new("--breakdown needs a direct connection to the leader. See `akka-consensus cluster show`.", ExitCodes.Unavailable);
}
