namespace Akka.Consensus.Threads;

/// <summary>
/// Runs one flush at a time on the thread pool, behind the work that is queued there. So whatever that work adds shares the flush, and an
/// idle process waits for no timer. Thread-safe.
/// </summary>
/// <param name="flush">Takes all that has gathered, and must not throw.</param>
internal sealed class Flusher(Func<ValueTask> flush) : IThreadPoolWorkItem
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(10);

    private int _requests;
    private bool _isTimerSet;

    /// <summary>A flush begins after this call.</summary>
    public void Request()
    {
        if (Interlocked.Increment(ref _requests) == 1)
            Enqueue();
    }

    /// <summary>For work that nobody awaits. It shares the next flush, which begins after a few milliseconds at the latest.</summary>
    public void RequestLazily()
    {
        if (!Interlocked.Exchange(ref _isTimerSet, true))
            _ = RequestLaterAsync();
    }

    void IThreadPoolWorkItem.Execute() => _ = RunAsync();

    private async Task RunAsync()
    {
        var served = Volatile.Read(ref _requests);
        await flush().ConfigureAwait(false);
        if (Interlocked.Add(ref _requests, -served) > 0)
            Enqueue();
    }

    private async Task RequestLaterAsync()
    {
        await Task.Delay(Patience).ConfigureAwait(false);
        Interlocked.Exchange(ref _isTimerSet, false);
        Request();
    }

    private void Enqueue() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
}
