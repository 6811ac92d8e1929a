using System.Diagnostics;
using Akka.Consensus.Benchmarks.StateMachines;
using Akka.Consensus.Cli.Lab.Bench;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Measures what quiet watches cost, and how soon one client's watches report the write of another client.</summary>
/// <remarks>Processor time is that of the three members and of this process, which has both clients.</remarks>
internal sealed class Watches(IWatchedStore store, TimeSpan duration, Action<string, double> report, CancellationToken stop)
{
    private const string Key = "watched";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // A query of ours is renewed this often, so a shorter measurement could leave that out.
    private static readonly TimeSpan MinIdleTime = TimeSpan.FromSeconds(5);

    private long _reports;
    private volatile Goal? _goal;

    public static async Task MeasureOursAsync(int seconds, int? basePort, Action<string, double> report, CancellationToken stop)
    {
        await using var cluster = new MachineCluster(basePort: basePort);
        var store = new WatchedMap(cluster);
        await new Watches(store, TimeSpan.FromSeconds(seconds), (_, _) => { }, stop).WarmUpAsync();
        await new Watches(store, TimeSpan.FromSeconds(seconds), report, stop).MeasureAsync();
    }

    public static async Task MeasureEtcdAsync(int seconds, int? basePort, Action<string, double> report, CancellationToken stop)
    {
        using var etcd = new Etcd(basePort);
        await etcd.StartAsync(stop);
        using var store = new WatchedEtcd(etcd, await etcd.LeaderUrlAsync(stop));
        await new Watches(store, TimeSpan.FromSeconds(seconds), report, stop).MeasureAsync();
    }

    // The keys that are written have odd numbers, so that no common prefix tells them from those that are watched.
    private static string[] QuietKeys(int count) => [.. Enumerable.Range(0, count).Select(i => $"user/{2 * i}")];

    /// <summary>Runs every measured path until it is compiled. Otherwise the compiler's time would dominate the figures.</summary>
    private async Task WarmUpAsync()
    {
        await WhileWatchingAsync([Key, .. QuietKeys(10)],
            () => Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PutForAsync(WarmUp, i => i % 2 == 0 ? Key : "user/1"))));
        await MeasureAsync();
    }

    private async Task MeasureAsync()
    {
        foreach (var count in (int[])[0, 1000])
            await WhileWatchingAsync(QuietKeys(count), () => MeasurePutsAsync(count));
        foreach (var count in (int[])[1, 100, 10_000])
            await WhileWatchingAsync([.. Enumerable.Repeat(Key, count)], () => MeasureDeliveryAsync(count));
        foreach (var count in (int[])[0, 10_000, 100_000])
            await WhileWatchingAsync(QuietKeys(count), () => MeasureIdleAsync(count));
    }

    private async Task WhileWatchingAsync(string[] keys, Func<Task> measure)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var (clock, started) = (Stopwatch.StartNew(), ExpectAsync(keys.Length));
        var watching = store.WatchAsync(keys, Count, end.Token);
        await await Task.WhenAny(started, watching);
        if (keys.Length == 100_000)
            report($"starting {keys.Length} watches, s", clock.Elapsed.TotalSeconds);
        await measure();
        await end.CancelAsync();
        await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task MeasureIdleAsync(int watches)
    {
        await Task.Delay(Pause, stop);
        var time = duration > MinIdleTime ? duration : MinIdleTime;
        report($"idle with {watches} watches, % of a core", 100 * await CpuMsOfAsync(Task.Delay(time, stop)) / time.TotalMilliseconds);
    }

    private async Task MeasurePutsAsync(int watches)
    {
        var puts = PutForAsync(duration, i => $"user/{i % 1000 * 2 + 1}");
        report($"a put beside {watches} watches of other keys, CPU ms", await CpuMsOfAsync(puts) / await puts);
    }

    private async Task MeasureDeliveryAsync(int watches)
    {
        List<double> times = [];
        for (var clock = Stopwatch.StartNew(); times.Count == 0 || clock.Elapsed < duration;)
        {
            await Task.Delay(Random.Shared.Next(5, 25), stop);
            var (start, seen) = (clock.Elapsed, ExpectAsync(watches));
            var put = store.PutAsync(Key, stop);
            await await Task.WhenAny(seen, put);
            await seen;
            times.Add((clock.Elapsed - start).TotalMilliseconds);
            await put;
        }

        report($"from a put's start to {watches} watches of its key, p50 ms", PairBench.At([.. times.Order()], 0.5));
    }

    private async Task<int> PutForAsync(TimeSpan time, Func<int, string> keyOf)
    {
        var count = 0;
        for (var clock = Stopwatch.StartNew(); count == 0 || clock.Elapsed < time; count++)
            await store.PutAsync(keyOf(count), stop);
        return count;
    }

    private async Task<double> CpuMsOfAsync(Task work)
    {
        var before = Environment.CpuUsage.TotalTime;
        return await store.CpuMsOfAsync(work) + (Environment.CpuUsage.TotalTime - before).TotalMilliseconds;
    }

    /// <summary>Completes after this many further reports.</summary>
    private Task ExpectAsync(int reports)
    {
        _goal = new Goal(Interlocked.Read(ref _reports) + reports, new(TaskCreationOptions.RunContinuationsAsynchronously));
        return reports == 0 ? Task.CompletedTask : _goal.Reached.Task.WaitAsync(stop);
    }

    private void Count()
    {
        if (_goal is { } goal && Interlocked.Increment(ref _reports) == goal.Reports)
            goal.Reached.SetResult();
    }

    private sealed record Goal(long Reports, TaskCompletionSource Reached);
}
