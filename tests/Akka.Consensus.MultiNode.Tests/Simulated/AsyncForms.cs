using System.Threading.Channels;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Polly;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>Ordinary .NET code that uses the thread pool.</summary>
internal static class AsyncForms
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static Dictionary<string, Form> All { get; } = new()
    {
        ["Task.Run"] = new(@"\d \d \d", (_, note) => Task.WhenAll(Enumerable.Range(0, 3).Select(i => Task.Run(() => note(i))))),
        ["ConfigureAwait(false)"] = new("Held", async (p, note) =>
        {
            using var soon = new CancellationTokenSource(Second, p.Time);
            await Task.Delay(2 * Second, p.Time, soon.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await using var held = await p.Locks.Get("x").AcquireAsync().ConfigureAwait(false);
            for (var delay = Task.Delay(Second / 1000, p.Time); !delay.IsCompleted;)
                await Task.Yield();
            note(held.State);
        }),
        ["WhenAny and WhenAll"] = new("WaitingForActivation Canceled", async (p, note) =>
        {
            using var loser = new CancellationTokenSource();
            Task[] delays = [Task.Delay(Second, p.Time), Task.Delay(60 * Second, p.Time, loser.Token)];
            await Task.WhenAny(delays);
            note(delays[1].Status);
            await loser.CancelAsync();
            await Task.WhenAll(delays).ContinueWith(all => note(all.Status), TaskScheduler.Default);
        }),
        ["SemaphoreSlim"] = new("0 0 1 1 2 2", async (p, note) =>
        {
            using var one = new SemaphoreSlim(1);
            await Task.WhenAll(Enumerable.Range(0, 3).Select(async i =>
            {
                await one.WaitAsync(p.Stopping);
                note(i);
                await Task.Delay(Second, p.Time);
                note(i);
                one.Release();
            }));
        }),
        ["ReadAllAsync"] = new("0 1 2 3 4", async (p, note) =>
        {
            var channel = Channel.CreateBounded<int>(1);
            var writer = Task.Run(async () =>
            {
                for (var i = 0; i < 5; i++)
                    await channel.Writer.WriteAsync(i).ConfigureAwait(false);
                channel.Writer.Complete();
            });
            await foreach (var item in channel.Reader.ReadAllAsync(p.Stopping).ConfigureAwait(false))
            {
                await using var held = await p.Locks.Get("x").AcquireAsync();
                note(item);
            }

            await writer;
        }),
        ["Parallel.ForEachAsync"] = new(@"\d \d \d \d", (p, note) =>
            Parallel.ForEachAsync(Enumerable.Range(0, 4), new ParallelOptions { MaxDegreeOfParallelism = 3 }, async (i, token) =>
            {
                await Task.Delay(Second, p.Time, token);
                note(i);
            })),
        ["PeriodicTimer"] = new("tick tick tick", async (p, note) =>
        {
            using var timer = new PeriodicTimer(4 * Second, p.Time);
            while (await timer.WaitForNextTickAsync(p.Stopping))
                note("tick");
        }),
        ["Polly"] = new("1 2 3", async (p, note) =>
        {
            var attempts = 0;
            await new ResiliencePipelineBuilder { TimeProvider = p.Time }.AddRetry(new()).Build().ExecuteAsync(async token =>
            {
                await using var held = await p.Locks.Get("x").AcquireAsync(cancellationToken: token);
                note(++attempts);
                if (attempts < 3)
                    throw new IOException();
            }, p.Stopping);
        }),
        ["AddLockedWorker"] = Hosted(services => services.AddLockedWorker<Worker>("x")),
        ["AddLeaderWorker"] = Hosted(services => services.AddLeaderWorker<Worker>("x")),
    };

    private static Form Hosted(Action<IServiceCollection> add) => new("1 2", (p, note) =>
    {
        p.RunHost(services => add(services.AddSingleton(new Worker(p, note))));
        return Task.CompletedTask;
    });

    /// <summary>Fails once, so that it is run again after a back-off.</summary>
    private sealed class Worker(SimulatedProcess process, Action<object> note) : ILockedWorker, ILeaderWorker
    {
        private int _runs;

        public Task RunAsync(LockHandle held, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

        public Task RunAsync(Leadership leadership, CancellationToken cancellationToken) => WorkAsync(cancellationToken);

        private Task WorkAsync(CancellationToken stop)
        {
            note(++_runs);
            return _runs == 1 ? throw new IOException() : Task.Delay(Second, process.Time, stop);
        }
    }
}
