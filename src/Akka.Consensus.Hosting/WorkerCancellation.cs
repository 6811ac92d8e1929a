using System.Collections.Concurrent;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Cancels all workers of a host at once. A host stops its services one by one within one timeout, so a slow worker would otherwise use
/// up the time of the next.
/// </summary>
/// <param name="timeout">The time that the workers have to end.</param>
internal sealed class WorkerCancellation(TimeSpan timeout)
{
    // A source runs its callbacks in turn, and a worker's callback may block. So each worker has its own.
    private readonly ConcurrentQueue<CancellationTokenSource> _sources = [];
    private readonly Lazy<Task> _deadline = new(() => Task.Delay(timeout));

    public CancellationTokenSource Add()
    {
        var source = new CancellationTokenSource();
        _sources.Enqueue(source);
        return source;
    }

    /// <returns>A task that completes when the timeout has passed since the first call.</returns>
    public Task CancelAll()
    {
        foreach (var source in _sources)
            _ = source.CancelAsync();
        return _deadline.Value;
    }
}
