using System.Diagnostics;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>A service that can tell when a restarted member takes part again.</summary>
internal interface IRestartable
{
    /// <summary>Waits until a member takes part.</summary>
    Task UntilHealthyAsync(int member, CancellationToken stop);
}

/// <summary>Measures members whose processes have just started.</summary>
internal static class ColdStart
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>Starts the service, and disposes of it.</summary>
    public static async Task MeasureAsync<T>(T service, Action<string, double> report, CancellationToken stop)
        where T : LockService, IRestartable
    {
        using var owned = service;
        service.Start();
        await service.LeaderAsync(stop);
        var first = await service.MeasureAsync(new Load(Clients: 1, Seconds: 10, WarmUp: 0), stop);
        report("one client in the first ten seconds, p50 ms", first.P50Ms);
        report("and ten seconds later, p50 ms", (await service.MeasureAsync(new Load(Clients: 1, Seconds: 3, WarmUp: 10), stop)).P50Ms);

        var follower = await service.LeaderIndexAsync(stop) == 0 ? 1 : 0;
        var start = service.Kill(follower);

        // Until then, some member may still report the killed process as healthy.
        await Task.Delay(TimeSpan.FromSeconds(3), stop);
        var clock = Stopwatch.StartNew();
        var process = start();
        await service.UntilHealthyAsync(follower, stop);
        report("a follower's restart, s", clock.Elapsed.TotalSeconds);
        report("a follower's restart, CPU s", process.TotalProcessorTime.TotalSeconds);
    }
}
