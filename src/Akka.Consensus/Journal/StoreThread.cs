using Akka.Consensus.Threads;

namespace Akka.Consensus.Journal;

/// <summary>
/// The thread that reads and writes a store. Work is done in order, and does not need the .NET thread pool, which the application may
/// exhaust. Thread-safe, except where noted.
/// </summary>
/// <param name="name">The thread's name in a debugger.</param>
internal class StoreThread(string name)
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    private readonly WorkerThreads<Action> _thread = new(name, 1, work => work());
    private bool _isClosed;

    /// <summary>Queues work, which must not throw.</summary>
    public void Post(Action work) => _thread.Add(work);

    /// <summary>Queues work, and completes when it is done or has failed.</summary>
    public Task<T> RunAsync<T>(Func<T> work)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(() =>
        {
            if (Try(() => done.SetResult(work())) is { } failure)
                done.SetException(failure);
        });
        return done.Task;
    }

    /// <summary>Does work at once. Only for queued work.</summary>
    /// <returns>Its failure; null if there was none.</returns>
    public Exception? Try(Action work)
    {
        try
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            work();
            return null;
        }
        catch (Exception failure)
        {
            Disconnect();
            return failure;
        }
    }

    /// <summary>Gives up the state of the store's connection, if it has one. Does not throw. Only for queued work.</summary>
    public virtual void Disconnect()
    {
    }

    /// <summary>Refuses all work after that which is queued. Waits for that at most ten seconds, because a disk may hang.</summary>
    public virtual void Close()
    {
        var closed = RunAsync(() =>
        {
            Disconnect();
            return _isClosed = true;
        });
        _thread.Stop();
        Task.WaitAny([closed], CloseTimeout);
    }
}
