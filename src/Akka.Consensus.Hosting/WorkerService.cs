using Akka.Consensus.Partitions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Runs a worker's loop from <see cref="StartedAsync"/> to <see cref="StoppingAsync"/>. The ActorSystem starts and stops with the ordinary
/// hosted services, so it runs for all of that time. If Akka shuts down first, <see cref="WorkerShutdown"/> ends the loop.
/// </summary>
/// <param name="name">The name of the lock or election.</param>
/// <param name="resolve">Returns the locks, once the ActorSystem has started.</param>
/// <param name="prepare">Returns the loop. Throws if it can never run.</param>
/// <param name="log">The worker's log.</param>
/// <param name="cancellation">Shared by the workers of the host.</param>
/// <param name="lockCount">How many locks the loop holds or awaits at most.</param>
internal sealed class WorkerService(string name, Func<IReplicatedLocks> resolve,
    Func<IReplicatedLocks, Func<CancellationToken, Task>> prepare, ILogger log, WorkerCancellation cancellation, int lockCount = 1)
    : IHostedLifecycleService, IDisposable
{
    // A worker that keeps throwing is restarted much more often.
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private readonly CancellationTokenSource _stop = cancellation.Add();

    // The host and Akka both wait for the worker. When one gives up, so does the other.
    private readonly TaskCompletionSource _late = new();
    private readonly AsyncLocal<bool> _isInWorker = new();
    private Task _running = Task.CompletedTask;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken)
    {
        var locks = resolve();
        var (loop, own) = (prepare(locks), locks as ReplicatedLocks);
        var workers = own is null ? null : ProcessWorkers.Of(own);
        workers?.Budget.Reserve(name, lockCount);
        _running = Task.Run(async () =>
        {
            await RunAsync(loop, own?.Client.Runtime ?? ClientRuntime.Real, workers?.Problems, _stop.Token).ConfigureAwait(false);
            workers?.Problems.Clear(this);
            workers?.Budget.Return(lockCount);
        }, CancellationToken.None);
        if (locks is ReplicatedLocks { System: { } system } ofSystem)
        {
            ofSystem.Shutdown.KeepOpenUntil(() => _running);
            WorkerShutdown.HurryIfNodeEnds(system, cancellation);
            WorkerShutdown.Register(system, () => StoppingAsync(CancellationToken.None), _isInWorker);
        }

        return Task.CompletedTask;
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        Task ended = Task.WhenAny(Task.WhenAll(_stop.CancelAsync(), _running), _late.Task, cancellation.CancelAll());
        await ended.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_running.IsCompleted && _late.TrySetResult())
            WorkerLog.Late(log, name);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // A host can be disposed of without a stop. The source stays usable, because the loop may still be running.
    public void Dispose() => _ = _stop.CancelAsync();

    private async Task RunAsync(Func<CancellationToken, Task> loop, ClientRuntime runtime, WorkerProblems? problems, CancellationToken stop)
    {
        _isInWorker.Value = true;
        var (restarts, logAt) = (new Restarts(runtime), TimeSpan.MinValue);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await loop(stop).ConfigureAwait(false);
                return;
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (ObjectDisposedException closed) when (closed.ObjectName == nameof(IReplicatedLocks))
            {
                // No lock will be granted to this ActorSystem again.
                return;
            }
            catch (Exception failure)
            {
                var (recovery, cause) = (restarts.Failed(), failure.GetType().Name);
                if (recovery is not null)
                    problems?.Report(this, $"The worker '{name}' keeps throwing {cause}. See the log.", lifetime: recovery);
                if (recovery is null || runtime.Now >= logAt)
                {
                    WorkerLog.Failed(log, name, failure);
                    logAt = runtime.Now + LogInterval;
                }
            }

            await restarts.BackOffAsync(stop).ConfigureAwait(false);
        }
    }
}
