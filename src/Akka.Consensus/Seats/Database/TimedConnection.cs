using System.Data.Common;
using System.Runtime.ExceptionServices;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Seats.Database;

/// <summary>A connection on which every call has a time limit. Not thread-safe.</summary>
/// <remarks>
/// A driver's timeouts do not cover all of its calls, and the application can turn them off. A call to a host that has vanished then lasts
/// until TCP gives up, after about 15 minutes. So the calls run on another thread, which is left behind with such a connection. That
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
    private bool _isAbandoned;

    /// <summary>Called when a call exceeds its limit.</summary>
    public Action? Abandoned { private get; set; }

    /// <summary>The limit for a statement that has this timeout.</summary>
    public static TimeSpan LimitOf(int seconds) => TimeSpan.FromSeconds(seconds + CancelSeconds);

    /// <param name="create">Creates the object of linq2db that owns the connection.</param>
    /// <param name="open">Gets that object, and opens its connection.</param>
    /// <exception cref="TimeoutException">The database has not responded.</exception>
    public void Open(Func<IDisposable> create, Func<IDisposable, DbConnection> open) =>
        Run(LongestCall, _ => _connection = open(_owner = create()));

    /// <param name="limit">How long to wait.</param>
    /// <param name="use">May continue after the limit, so it must change nothing that the caller reads.</param>
    /// <exception cref="TimeoutException">The database has not responded. Dispose of the connection.</exception>
    public T Run<T>(TimeSpan limit, Func<DbConnection, T> use)
    {
        T result = default!;
        var call = Post(() => result = use(_connection!));
        if (!call.Wait(limit))
        {
            _isAbandoned = true;
            Abandoned?.Invoke();
            throw new TimeoutException($"The server did not respond within {limit.TotalSeconds:0} s.");
        }

        call.Result?.Throw();
        return result;
    }

    /// <summary>Like <see cref="Run"/>, for calls that do not block, and so need no other thread.</summary>
    public Task RunAsync(TimeSpan limit, Func<DbConnection, Task> use) => use(_connection!).WaitAsync(limit);

    /// <summary>Ignores a failure, because each statement has its own result, and the connection is gone either way.</summary>
    public void Dispose()
    {
        var closing = Post(() => _owner?.Dispose());
        _thread.Stop();
        if (!_isAbandoned)
            closing.Wait(CloseTime);
    }

    /// <returns>The call's failure; null if it has succeeded.</returns>
    private Task<ExceptionDispatchInfo?> Post(Action call)
    {
        var done = new TaskCompletionSource<ExceptionDispatchInfo?>();
        _thread.Add(() =>
        {
            try
            {
                call();
                done.SetResult(null);
            }
            catch (Exception failure)
            {
                done.SetResult(ExceptionDispatchInfo.Capture(failure));
            }
        });
        return done.Task;
    }
}
