namespace Akka.Consensus.Threads;

/// <summary>
/// Runs one flush at a time on the thread pool, behind the work that is queued there. So whatever that work adds shares the flush, and an
/// idle process waits for no timer. Thread-safe.
/// </summary>
/// <param name="flush">Takes all that has gathered, and must not throw.</param>
internal sealed class Flusher(Func<ValueTask> flush) : IThreadPoolWorkItem
{
    private int _requests;

    /// <summary>A flush begins after this call.</summary>
    public void Request()
    {
        if (Interlocked.Increment(ref _requests) == 1)
            Enqueue();
    }

    void IThreadPoolWorkItem.Execute() => _ = RunAsync();

    private async Task RunAsync()
    {
        var served = Volatile.Read(ref _requests);
        await flush().ConfigureAwait(false);
        if (Interlocked.Add(ref _requests, -served) > 0)
            Enqueue();
    }

    private void Enqueue() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
}
