using Akka.Consensus.Locks;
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
internal sealed class WorkerService(string name, Func<IReplicatedLocks> resolve,
    Func<IReplicatedLocks, Func<CancellationToken, Task>> prepare, ILogger log, WorkerCancellation cancellation)
    : IHostedLifecycleService, IDisposable
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(30);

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
        var (loop, runtime) = (prepare(locks), (locks as ReplicatedLocks)?.Client.Runtime ?? ClientRuntime.Real);
        _running = Task.Run(() => RunAsync(loop, runtime, _stop.Token), CancellationToken.None);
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

    private async Task RunAsync(Func<CancellationToken, Task> loop, ClientRuntime runtime, CancellationToken stop)
    {
        _isInWorker.Value = true;
        var delay = new RetryDelay(FirstDelay, LongestDelay, runtime.Random);
        while (!stop.IsCancellationRequested)
        {
            var begun = runtime.Now;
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
                WorkerLog.Failed(log, name, failure);
            }

            if (runtime.Now - begun > LongestDelay)
                delay.Reset();
            await runtime.DelayAsync(delay.Next(), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
