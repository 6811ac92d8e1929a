using System.Collections.Concurrent;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Cancels all workers of a host at once. A host stops its services one by one within one timeout, so a slow worker would otherwise use
/// up the time of the next.
/// </summary>
/// <param name="timeout">The time that the workers have to end.</param>
/// <param name="shortTimeout">That time after <see cref="Hurry"/>, also counted from the cancellation.</param>
internal sealed class WorkerCancellation(TimeSpan timeout, TimeSpan shortTimeout)
{
    // A source runs its callbacks in turn, and a worker's callback may block. So each worker has its own.
    private readonly ConcurrentQueue<CancellationTokenSource> _sources = [];
    private readonly TaskCompletionSource _hurried = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private Task? _deadline;
    private int _watchers;

    public CancellationTokenSource Add()
    {
        var source = new CancellationTokenSource();
        _sources.Enqueue(source);
        return source;
    }

    /// <summary>True for the first caller, which then calls <see cref="Hurry"/> on behalf of all workers.</summary>
    public bool TryBecomeWatcher() => Interlocked.Increment(ref _watchers) == 1;

    /// <summary>Shortens the timeout, before or during the shutdown.</summary>
    public void Hurry() => _hurried.TrySetResult();

    /// <returns>A task that completes when the timeout has passed since the first call.</returns>
    public Task CancelAll()
    {
        // Each worker calls this, so a source is cancelled only by the first call that finds it.
        while (_sources.TryDequeue(out var source))
            _ = source.CancelAsync();
        lock (_gate)
            return _deadline ??= Task.WhenAny(Task.Delay(timeout), Task.WhenAll(Task.Delay(shortTimeout), _hurried.Task));
    }
}
