using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of workers and schedules. Each measurement starts three replicas, which all register every worker.</summary>
internal static class WorkerRows
{
    private const int Few = 10;
    private const int Many = 1000;
    private const int Partitions = 4;
    private const int Seconds = 5;
    private const int IntervalSeconds = 10;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public static IEnumerable<Row> All =>
    [
        new("the start, with n locked workers", Few, Many, (meter, n) => StartAsync(meter, n, n, Locked)),
        new("an idle second, with n locked workers", Few, Many, (meter, n) => IdleAsync(meter, n, n, Locked)),
        new($"the start, with n workers of {Partitions} partitions", Few, Many, (meter, n) =>
            StartAsync(meter, n, n * Partitions, Partitioned)),
        new($"an idle second, with n workers of {Partitions} partitions", Few, Many, (meter, n) =>
            IdleAsync(meter, n, n * Partitions, Partitioned)),
        new("an idle second, with n schedules", Few, Many, (meter, n) => IdleAsync(meter, n, running: 0, Scheduled("0 0 29 2 *"))),
        new($"a run, with n schedules that are due every {IntervalSeconds} s", Few, Many, RunsAsync),
    ];

    private static void Locked(IServiceCollection services, string name) => services.AddLockedWorker<Worker>(name);

    private static void Partitioned(IServiceCollection services, string name) => services.AddPartitionedWorker<Worker>(name, Partitions);

    private static Action<IServiceCollection, string> Scheduled(string cron) =>
        (services, name) => services.AddScheduledWorker<Worker>(name, cron);

    private static async Task StartAsync(Meter meter, int count, int running, Action<IServiceCollection, string> add)
    {
        ConsensusTestCluster? cluster = null;
        await meter.MeasureAsync(1, async () => cluster = await StartAsync(new Worker(), count, running, add));
        await cluster!.DisposeAsync();
    }

    private static async Task IdleAsync(Meter meter, int count, int running, Action<IServiceCollection, string> add)
    {
        await using var cluster = await StartAsync(new Worker(), count, running, add);

        // The last workers move to their replicas, and the compiler optimizes the code of the start.
        await Task.Delay(TimeSpan.FromSeconds(IntervalSeconds));
        await meter.MeasureAsync(Seconds, () => Task.Delay(TimeSpan.FromSeconds(Seconds)));
    }

    private static async Task RunsAsync(Meter meter, int count)
    {
        var worker = new Worker();
        await using var cluster = await StartAsync(worker, count, running: 0, Scheduled($"*/{IntervalSeconds} * * * * *"));
        await UntilAsync(() => worker.Runs >= count);
        var before = worker.Runs;
        await meter.MeasureAsync(count, () => UntilAsync(() => worker.Runs >= before + count));
    }

    private static async Task<ConsensusTestCluster> StartAsync(Worker worker, int count, int running,
        Action<IServiceCollection, string> add)
    {
        var cluster = await ConsensusTestCluster.StartAsync(new()
        {
            ConfigureServices = (_, services) =>
            {
                services.AddSingleton(worker).AddReplicatedMaps();
                for (var i = 0; i < count; i++)
                    add(services, $"worker-{i}");
            },
        });
        await UntilAsync(() => worker.Running >= running);
        return cluster;
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!condition())
            await Task.Delay(TimeSpan.FromMilliseconds(50), limit.Token);
    }

    /// <summary>Does nothing but count.</summary>
    private sealed class Worker : ILockedWorker, IPartitionedWorker, IScheduledWorker
    {
        private int _running;
        private int _runs;

        public int Running => Volatile.Read(ref _running);

        public int Runs => Volatile.Read(ref _runs);

        public Task RunAsync(LockHandle held, CancellationToken cancellationToken) => WaitAsync(cancellationToken);

        public Task RunAsync(WorkPartition partition, CancellationToken cancellationToken) => WaitAsync(cancellationToken);

        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) => Task.FromResult(Interlocked.Increment(ref _runs));

        private async Task WaitAsync(CancellationToken stop)
        {
            Interlocked.Increment(ref _running);
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Interlocked.Decrement(ref _running);
        }
    }
}
