namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Measures the latency of one client in new processes, and again when the JIT compiler has finished with them.</summary>
internal static class SingleClient
{
    private const int ColdSeconds = 10;
    private const int WindowSeconds = 5;
    private const int MaxWindows = 24;

    // The runtime compiles in stages, so a single window without progress can be a plateau between two of them.
    private const int SteadyWindows = 3;
    private const double Rise = 1.1;

    public static async Task MeasureAsync(LockService service, int seconds, Action<string, double> report, CancellationToken stop)
    {
        service.Start();
        await service.LeaderAsync(stop);
        report($"first {ColdSeconds} s, p50 ms", (await service.MeasureAsync(LoadFor(ColdSeconds), stop)).P50Ms);

        var (best, steady, windows) = (0.0, 0, 0);
        for (; steady < SteadyWindows && windows < MaxWindows; windows++)
        {
            var rate = (await service.MeasureAsync(LoadFor(WindowSeconds), stop)).PairsPerSecond;
            (best, steady) = rate > Rise * best ? (rate, 0) : (best, steady + 1);
        }

        report("the rate has risen for, s", ColdSeconds + (windows - steady) * WindowSeconds);
        var running = service.MeasureAsync(LoadFor(seconds), stop);
        var (cpu, _) = await service.CostOfAsync(running);
        var warm = await running;
        report("warm, p50 ms", warm.P50Ms);
        report("warm, p99 ms", warm.P99Ms);
        report("warm, CPU ms a pair", cpu / (warm.PairsPerSecond * seconds));
    }

    private static Load LoadFor(int seconds) => new(Clients: 1, seconds, WarmUp: 0);
}
