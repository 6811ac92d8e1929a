using System.Diagnostics;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;
using Npgsql;

namespace Akka.Consensus.Benchmarks.Database;

/// <summary>Measures <c>AddConsensus</c> beside two other locks on the same PostgreSQL server, and prints a table in Markdown.</summary>
/// <param name="server">The connection string of a user who may create databases, over TCP.</param>
/// <param name="seconds">How long each row is measured.</param>
/// <param name="stop">Ends the run.</param>
internal sealed class DatabaseComparison(string server, int seconds, CancellationToken stop)
{
    private const int ManyCallers = 64;
    private const int ManyReplicas = 10;
    private const int DelayMs = 2;
    private const int RarePauseMs = 200;

    private const string One = "one caller, ms of a pair";
    private const string Rare = "five pairs a second, ms";
    private const string Young = "the same in a new process, ms";
    private const string Distant = "one caller, with 2 ms more for each round trip, ms";
    private const string Many = "64 callers, pairs/s";
    private const string Trips = "round trips for a pair, 3 replicas";
    private const string TripsOfMany = "round trips for a pair, 10 replicas";
    private const string Start = "start to the first lock, s";
    private const string IdleTime = "an idle replica, % of a core";
    private const string IdleMemory = "an idle replica after that load, MiB";

    private static readonly string[] Rows = [One, Rare, Young, Distant, Many, Trips, TripsOfMany, Start, IdleTime, IdleMemory];
    private static readonly LockKind[] Kinds = Enum.GetValues<LockKind>();

    private readonly List<(LockKind Kind, string Row, double Value)> _figures = [];

    public async Task RunAsync(int rounds)
    {
        var address = new NpgsqlConnectionStringBuilder(server);
        using var proxy = new DelayingProxy(address.Host!, address.Port);
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var kind in Kinds)
                await MeasureNearAsync(kind);

            // Noise does not change a count, so one round has those.
            foreach (var kind in Kinds)
                await MeasureDistantAsync(kind, proxy, counts: round == 1);
        }

        Terminal.Out.Line("| | advisory lock | lease row | Akka.Consensus |");
        Terminal.Out.Line("|---|---|---|---|");
        foreach (var row in Rows)
            Terminal.Out.Line($"| {row} | {string.Join(" | ", Kinds.Select(kind => Median(kind, row)))} |");
    }

    /// <summary>The replicas of the other locks do not know each other, so those that take no lock are left out.</summary>
    private static int ReplicasOf(LockKind kind, int wanted) => kind == LockKind.Consensus ? wanted : 1;

    /// <summary>In seconds: how long the JIT compiler needs for the code of a pair, on two cores.</summary>
    private static double WarmUpOf(LockKind kind) => kind == LockKind.Consensus ? 24 : 2;

    private static string Text(double value) => value >= 30 ? $"{value:N0}" : value >= 1 ? $"{value:N1}" : $"{value:N2}";

    private async Task MeasureNearAsync(LockKind kind)
    {
        using var fleet = new Fleet(kind, server);
        var clock = Stopwatch.StartNew();
        await fleet.GrowToAsync(1, stop);
        Record(kind, Start, clock.Elapsed.TotalSeconds);
        await fleet.GrowToAsync(ReplicasOf(kind, Fleet.Voters), stop);

        var rare = new Callers(1, seconds, RarePauseMs);
        Record(kind, Young, (await fleet.MeasureAsync(rare, stop)).MedianMs);
        await fleet.MeasureAsync(new Callers(1, WarmUpOf(kind)), stop);
        await fleet.MeasureAsync(new Callers(ManyCallers, WarmUpOf(kind) / 3), stop);
        Record(kind, Many, (await fleet.MeasureAsync(new Callers(ManyCallers, seconds), stop)).PerSecond);
        Record(kind, One, (await fleet.MeasureAsync(new Callers(1, seconds), stop)).MedianMs);
        Record(kind, Rare, (await fleet.MeasureAsync(rare, stop)).MedianMs);

        Record(kind, IdleTime, 100 * await IdleRateAsync(() => fleet.ProcessorSeconds));
        Record(kind, IdleMemory, fleet.Mebibytes);
    }

    private async Task MeasureDistantAsync(LockKind kind, DelayingProxy proxy, bool counts)
    {
        using var fleet = new Fleet(kind, server, proxy);
        await fleet.GrowToAsync(1, stop);
        await fleet.GrowToAsync(ReplicasOf(kind, Fleet.Voters), stop);
        await fleet.MeasureAsync(new Callers(1, WarmUpOf(kind)), stop);
        proxy.DelayMs = DelayMs;
        Record(kind, Distant, (await fleet.MeasureAsync(new Callers(1, seconds), stop)).MedianMs);
        proxy.DelayMs = 0;
        if (!counts)
            return;

        var trips = await CountTripsAsync(fleet, proxy);
        Record(kind, Trips, trips);
        await fleet.GrowToAsync(ReplicasOf(kind, ManyReplicas), stop);
        Record(kind, TripsOfMany, kind == LockKind.Consensus ? await CountTripsAsync(fleet, proxy) : trips);
    }

    /// <summary>The pauses keep the requests from sharing a write. The polls of an idle fleet are subtracted.</summary>
    private async Task<double> CountTripsAsync(Fleet fleet, DelayingProxy proxy)
    {
        await fleet.MeasureAsync(new Callers(1, Seconds: 1, RarePauseMs), stop);
        var (clock, before) = (Stopwatch.StartNew(), proxy.RoundTrips);
        var pairs = (await fleet.MeasureAsync(new Callers(1, seconds, RarePauseMs / 4), stop)).Pairs;
        var (took, trips) = (clock.Elapsed.TotalSeconds, proxy.RoundTrips - before);
        return (trips - (took * await IdleRateAsync(() => proxy.RoundTrips))) / pairs;
    }

    /// <summary>By how much a counter rises in a second without a lock.</summary>
    private async Task<double> IdleRateAsync(Func<double> counter)
    {
        var (clock, before) = (Stopwatch.StartNew(), counter());
        await Task.Delay(TimeSpan.FromSeconds(seconds), stop);
        return (counter() - before) / clock.Elapsed.TotalSeconds;
    }

    private void Record(LockKind kind, string row, double value)
    {
        Terminal.Error.Line($"{kind}: {row}: {Text(value)}");
        _figures.Add((kind, row, value));
    }

    private string Median(LockKind kind, string row) =>
        Text(PairBench.At([.. _figures.Where(f => f.Kind == kind && f.Row == row).Select(f => f.Value).Order()], 0.5));
}
