using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>
/// Measures how fast the maps of one cluster are written. The strategies take turns, a moment each, so that whatever else the machine does
/// slows down all of them alike.
/// </summary>
/// <param name="maps">The copies of each map.</param>
/// <param name="time">How long each is measured, after a second of warming up.</param>
internal sealed class SpeedPhase(IReadOnlyList<CopySet> maps, TimeSpan time)
{
    /// <summary>The number of clients when throughput is measured.</summary>
    public const int Clients = 64;

    private const int Turns = 4;
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Measures the writes per second of many clients, spread over the copies.</summary>
    public async Task<IReadOnlyList<ThroughputFigures>> MeasureThroughputAsync(CancellationToken stop)
    {
        foreach (var copies in maps)
            await WriteByManyAsync(copies, WarmUp, stop);
        var rates = await TakeTurnsAsync(copies => WriteByManyAsync(copies, time / Turns, stop));
        return [.. maps.Zip(rates, (copies, found) => new ThroughputFigures(copies.Clients.Count, found.Average()))];
    }

    /// <summary>Measures the time of each write of one client at the copy that serves.</summary>
    public async Task<IReadOnlyList<LatencyFigures>> MeasureLatencyAsync(CancellationToken stop)
    {
        var times = await TakeTurnsAsync(async copies =>
            await WriteAsync(await copies.FindServingAsync(stop), "single", Stopwatch.StartNew(), time / Turns, stop));
        return [.. times.Select(found => new LatencyFigures([.. found.SelectMany(t => t).Order()]))];
    }

    private async Task<List<T>[]> TakeTurnsAsync<T>(Func<CopySet, Task<T>> measure)
    {
        var found = maps.Select(_ => new List<T>()).ToArray();
        for (var turn = 0; turn < Turns; turn++)
        {
            foreach (var (index, copies) in maps.Index())
                found[index].Add(await measure(copies));
        }

        return found;
    }

    /// <returns>The writes per second.</returns>
    private static async Task<double> WriteByManyAsync(CopySet copies, TimeSpan length, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var times = await Task.WhenAll(Enumerable.Range(0, Clients).Select(i => WriteAsync(copies.Clients[i % copies.Clients.Count],
            string.Create(CultureInfo.InvariantCulture, $"client-{i}"), clock, length, stop)));
        return times.Sum(t => t.Count) / clock.Elapsed.TotalSeconds;
    }

    /// <summary>Writes one value after the other, and returns the time in milliseconds of each that was acknowledged.</summary>
    private static async Task<List<double>> WriteAsync(MapClient client, string key, Stopwatch clock, TimeSpan length,
        CancellationToken stop)
    {
        var times = new List<double>();
        for (var value = 1; clock.Elapsed < length; value++)
        {
            var begun = Stopwatch.GetTimestamp();
            var reply = await client.WriteAsync(key, value, Patience, stop);
            if (reply.Outcome == MapOutcome.Done)
                times.Add(Stopwatch.GetElapsedTime(begun).TotalMilliseconds);
        }

        return times;
    }
}
