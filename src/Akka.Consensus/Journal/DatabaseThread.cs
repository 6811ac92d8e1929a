using System.Data.Common;

namespace Akka.Consensus.Journal;

/// <summary>
/// One connection to a database, and the thread that uses it. After a failure the connection is closed, which rolls back an open
/// transaction, and is opened again.
/// </summary>
/// <param name="name">The thread's name in a debugger.</param>
/// <param name="open">Opens a connection whose commits are on disk when they return.</param>
internal sealed class DatabaseThread(string name, Func<DbConnection> open) : StoreThread(name)
{
    private readonly Dictionary<string, DbCommand> _commands = [];
    private DbConnection? _connection;

    /// <summary>A statement with its parameters, <c>@p0</c>, <c>@p1</c> and so on. It is kept for reuse. Only for queued work.</summary>
    public DbCommand Command(string sql, params ReadOnlySpan<object> values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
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
    public override void Disconnect()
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
}
