using System.Data.Common;
using Akka.Consensus.Threads;

namespace Akka.Consensus.Journal;

/// <summary>
/// One connection to a database, and the thread that uses it. Work is done in order, and does not need the .NET thread pool, which the
/// application may exhaust. After a failure the connection is opened again. Thread-safe, except where noted.
/// </summary>
/// <param name="name">The thread's name in a debugger.</param>
/// <param name="open">Opens a connection whose commits are on disk when they return.</param>
internal sealed class DatabaseThread(string name, Func<DbConnection> open)
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(10);

    private readonly WorkerThreads<Action> _thread = new(name, 1, work => work());
    private readonly Dictionary<string, DbCommand> _commands = [];
    private DbConnection? _connection;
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
    /// <returns>Its failure, which also rolls back an open transaction; null if there was none.</returns>
    public Exception? Try(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (Exception failure)
        {
            Disconnect();
            return failure;
        }
    }

    /// <summary>A statement with its parameters, <c>@p0</c>, <c>@p1</c> and so on. It is kept for reuse. Only for queued work.</summary>
    public DbCommand Command(string sql, params ReadOnlySpan<object> values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            _connection ??= open();
            _commands.Add(sql, command = _connection.CreateCommand());
            command.CommandText = sql;
            for (var i = 0; i < values.Length; i++)
            {
                var parameter = command.CreateParameter();
                parameter.ParameterName = $"@p{i}";
                command.Parameters.Add(parameter);
            }
        }

        for (var i = 0; i < values.Length; i++)
            command.Parameters[i].Value = values[i];
        return command;
    }

    /// <summary>Closes the connection, and frees the parameters of its statements. Does not throw. Only for queued work.</summary>
    public void Disconnect()
    {
        try
        {
            foreach (var command in _commands.Values)
                command.Dispose();
            _connection?.Dispose();
        }
        catch (Exception)
        {
            // A pooled connection rolls back as it closes, which fails if the server has gone. On this thread that would end the process.
        }

        _commands.Clear();
        _connection = null;
    }

    /// <summary>Closes the connection after all queued work. Waits for that at most ten seconds, because a disk may hang.</summary>
    public void Close()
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
