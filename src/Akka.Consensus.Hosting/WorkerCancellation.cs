using System.Collections.Concurrent;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Cancels all workers of a host at once. A host stops its services one by one within one timeout, so a slow worker would otherwise use
/// up the time of the next.
/// </summary>
internal sealed class WorkerCancellation
{
    // A source runs its callbacks in turn, and a worker's callback may block. So each worker has its own.
    private readonly ConcurrentQueue<CancellationTokenSource> _sources = [];

    public CancellationTokenSource Add()
    {
        var source = new CancellationTokenSource();
        _sources.Enqueue(source);
        return source;
    }

    public void CancelAll()
    {
        foreach (var source in _sources)
            _ = source.CancelAsync();
    }
}
