using System.Data.Common;
using System.Diagnostics;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Seats.Database;

/// <summary>A connection on which every call has a time limit, and starts no trace. Not thread-safe.</summary>
/// <remarks>
/// A driver's timeouts do not cover all of its calls, and the application can turn them off. A call to a host that has vanished then lasts
/// until TCP gives up, after about 15 minutes. So blocking calls run on another thread, which is left behind with such a connection. That
/// thread also has no ambient transaction, whose rollback would undo votes.
/// </remarks>
internal sealed class TimedConnection : IDisposable
{
    /// <summary>Enough for a driver to try three hosts with its default timeout.</summary>
    public static readonly TimeSpan LongestCall = TimeSpan.FromSeconds(45);

    // After its timeout, a driver takes up to 2 s to cancel the statement.
    private const int CancelSeconds = 3;

    private static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(3);

    private readonly WorkerThreads<Action> _thread = new("akka.consensus.database", 1, work => work());
    private DbConnection? _connection;
    private IDisposable? _owner;
    private Task _call = Task.CompletedTask;

    // The drivers start an activity for each statement. Below a parent that is not recorded, the usual samplers drop it.
    private Activity? _parent;

    /// <summary>Gets the open connection in <see cref="Dispose"/>; null for nothing.</summary>
    public Action<DbConnection>? BeforeClose { private get; set; }

    /// <summary>The limit for a statement that has this timeout.</summary>
    public static TimeSpan LimitOf(int seconds) => TimeSpan.FromSeconds(seconds + CancelSeconds);

    /// <param name="create">Creates the connection, or the object that owns it.</param>
    /// <param name="open">Gets that object, and opens its connection.</param>
    /// <param name="closing">Ends the wait.</param>
    /// <exception cref="TimeoutException">The database has not responded.</exception>
    public void Open(Func<IDisposable> create, Func<IDisposable, DbConnection> open, CancellationToken closing = default) =>
        Run(LongestCall, _ =>
        {
            _parent = new Activity("akka.consensus.database").Start();
            return _connection = open(_owner = create());
        }, closing);

    /// <param name="limit">How long to wait.</param>
    /// <param name="use">May continue after the limit, so it must change nothing that the caller reads.</param>
    /// <param name="closing">Ends the wait.</param>
    /// <exception cref="TimeoutException">The database has not responded. Dispose of the connection.</exception>
    public T Run<T>(TimeSpan limit, Func<DbConnection, T> use, CancellationToken closing = default)
    {
        var call = Post(() => use(_connection!));
        Wait(_call = call, limit, hasProgressed: () => false, closing);
        return call.Result;
    }

    /// <summary>Starts a call that does not block, and so needs no other thread. The caller limits its wait.</summary>
    public Task Start(Func<DbConnection, Task> use) => _call = UntracedAsync(use);

    /// <summary>Blocks until a call ends, and throws its failure.</summary>
    /// <exception cref="TimeoutException">The call has made no progress for the limit. Dispose of the connection.</exception>
    public static void Wait(Task call, TimeSpan limit, Func<bool> hasProgressed, CancellationToken closing)
    {
        while (Task.WaitAny([call], (int)limit.TotalMilliseconds, closing) < 0)
        {
            if (!hasProgressed())
                throw new TimeoutException($"The server did not respond within {limit.TotalSeconds:0} s.");
        }

        call.GetAwaiter().GetResult();
    }

    /// <summary>Closes the connection after its last call, and ignores the failures of both. Each statement has its own result.</summary>
    public void Dispose()
    {
        var (call, isIdle) = (_call, _call.IsCompleted);
        var closing = Post(() =>
        {
            call.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
            using (_owner)
                BeforeClose?.Invoke(_connection!);
            return Done.Instance;
        });
        _thread.Stop();
        _ = closing.ContinueWith(failed => failed.Exception, default, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        if (isIdle)
            Task.WaitAny([closing], CloseTime);
    }

    private async Task UntracedAsync(Func<DbConnection, Task> use)
    {
        Activity.Current = _parent;
        await use(_connection!).ConfigureAwait(false);
    }

    private Task<T> Post<T>(Func<T> call)
    {
        var done = new TaskCompletionSource<T>();
        _thread.Add(() =>
        {
            try
            {
                Activity.Current = _parent;
                done.SetResult(call());
            }
            catch (Exception failure)
            {
                done.SetException(failure);
            }
        });
        return done.Task;
    }
}
