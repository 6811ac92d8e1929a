namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Takes the work that simulated code queues to the thread pool. Work of other threads is left alone. Thread-safe.</summary>
/// <remarks>
/// Each item becomes an ordinary step, which a pause delays and a crash drops. No worker of the pool ever runs one. Most items go to the
/// <see cref="PrivateQueue"/>, and a few, such as the continuations of channels, to the <see cref="GlobalQueue"/>. The runtime does not
/// report to which, so the global queue is held for each item. The first worker that reaches it releases it, because other tests
/// need the pool, and this thread may not run again for a long time on a busy machine.
/// </remarks>
/// <param name="thread">The calling thread.</param>
internal sealed class PoolWork(SimulationThread thread) : IThreadPoolWorkItem
{
    private readonly Lock _gate = new();
    private readonly GlobalQueue _global = new();
    private readonly Queue<object> _taken = new();

    // The hash code of the item for which the global queue is held.
    private long? _expected;

    public WorkContexts Contexts { get; } = new();

    public PrivateQueue Queue { get; } = new();

    /// <summary>Simulated code is about to queue the item with this hash code.</summary>
    public void Queuing(long item)
    {
        lock (_gate)
        {
            Collect();
            Queue.Mark();
            _global.Hold(releaser: this);
            _expected = item;
        }
    }

    /// <summary>The next item that the simulation must run; null if there is none. Only for the simulation's thread.</summary>
    public object? Take()
    {
        lock (_gate)
        {
            Collect();
            return _taken.TryDequeue(out var item) ? item : null;
        }
    }

    void IThreadPoolWorkItem.Execute()
    {
        for (var spinner = default(SpinWait); ; spinner.SpinOnce())
        {
            lock (_gate)
            {
                if (TryRelease())
                    return;
            }
        }
    }

    /// <summary>False if the expected item has not arrived.</summary>
    private bool TryRelease()
    {
        if (_expected is not { } expected)
            return true;
        if (!Queue.WasPushed)
        {
            if (_global.Take(expected) is not { } item)
                return false;
            _taken.Enqueue(item);
        }

        Release();
        return true;
    }

    private void Collect()
    {
        if (!TryRelease())
        {
            Release();
            thread.Escape("work was queued to a part of the thread pool that is reserved for real timers and I/O");
        }

        if (Queue.Pop() is { } item)
            _taken.Enqueue(item);
    }

    private void Release()
    {
        _global.Release();
        _expected = null;
    }
}
