using System.Diagnostics;

namespace Akka.Consensus.Cli.Lab.Bench;

/// <summary>The extent of a measurement: until a time, or until a number of pairs has begun.</summary>
internal sealed class BenchExtent
{
    public const int UsualWarmUp = 2;

    private readonly long _pairs;
    private long _begun;

    private BenchExtent(TimeSpan measuredFrom, TimeSpan until, long pairs)
    {
        MeasuredFrom = measuredFrom;
        Until = until;
        _pairs = pairs;
    }

    public TimeSpan MeasuredFrom { get; }

    public TimeSpan Until { get; }

    /// <param name="time">How long to measure.</param>
    /// <param name="warmUp">The seconds before that, which are not measured.</param>
    public static BenchExtent Of(TimeSpan time, int warmUp = UsualWarmUp) =>
        new(TimeSpan.FromSeconds(warmUp), TimeSpan.FromSeconds(warmUp) + time, long.MaxValue);

    public static BenchExtent Of(long pairs) => new(TimeSpan.Zero, TimeSpan.MaxValue, pairs);

    public bool BeginPair() => Interlocked.Increment(ref _begun) <= _pairs;
}

/// <summary>Clients that acquire and release a lock as fast as they can.</summary>
internal static class PairBench
{
    private static readonly TimeSpan AcquirePatience = TimeSpan.FromSeconds(10);

    // By so much the second half of a run must be faster than the first to be more than noise.
    private const double Rise = 1.2;

    public static Task<BenchJson> MeasureAsync(IReplicatedLocks locks, int clients, BenchExtent extent, bool hot, CancellationToken stop) =>
        MeasureAsync([.. Enumerable.Range(0, clients).Select(client => PairOf(locks.Get(hot ? "bench" : $"bench/{client}"), stop))],
            extent, hot, stop);

    /// <summary>One acquire and its release.</summary>
    public static Func<Task> PairOf(IReplicatedLock wanted, CancellationToken stop)
    {
        var last = 0L;
        return async () =>
        {
            var held = await wanted.AcquireAsync(AcquirePatience, stop);
            if (held.Token.Value <= last)
                throw new CliException(
                    $"Token {held.Token} was granted after {last}. Either the contacts belong to two groups, or this is a bug.");
            last = held.Token.Value;
            await held.ReleaseAsync(stop);
        };
    }

    /// <summary>Repeats the pair of each client, all at the same time.</summary>
    public static async Task<BenchJson> MeasureAsync(IReadOnlyList<Func<Task>> pairs, BenchExtent extent, bool hot, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var runs = await Task.WhenAll(pairs.Select(pair => Task.Run(() => RunClientAsync(pair, clock, extent), stop)));
        var took = (clock.Elapsed - extent.MeasuredFrom).TotalSeconds;
        var times = runs.SelectMany(run => run.Milliseconds).Order().ToArray();
        var errors = runs.Sum(run => run.Errors);
        return new BenchJson(pairs.Count, hot, took, times.Length, times.Length / took, At(times, 0.50), At(times, 0.99), errors)
        {
            MaxMs = At(times, 1),
            StillRising = IsRising([.. runs.Select(run => run.Milliseconds)]),
        };
    }

    /// <summary>Whether the second half of the pairs was clearly faster than the first.</summary>
    /// <param name="clients">The times of each client's pairs, in their order.</param>
    public static bool IsRising(IReadOnlyList<List<double>> clients) =>
        clients.Sum(times => times.Take(times.Count / 2).Sum()) > Rise * clients.Sum(times => times.TakeLast(times.Count / 2).Sum());

    private static async Task<(List<double> Milliseconds, long Errors)> RunClientAsync(Func<Task> pair, Stopwatch clock, BenchExtent extent)
    {
        var milliseconds = new List<double>();
        var errors = 0L;
        while (clock.Elapsed < extent.Until && extent.BeginPair())
        {
            var begin = clock.Elapsed;
            try
            {
                await pair();
                if (begin >= extent.MeasuredFrom)
                    milliseconds.Add((clock.Elapsed - begin).TotalMilliseconds);
            }
            catch (Exception failure) when (failure is TimeoutException or OutcomeUnknownException)
            {
                errors++;
            }
        }

        return (milliseconds, errors);
    }

    public static double At(double[] sorted, double quantile) =>
        sorted.Length == 0 ? 0 : sorted[Math.Min(sorted.Length - 1, (int)(sorted.Length * quantile))];
}
