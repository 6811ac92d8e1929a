using System.Data;
using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>Executes <see cref="Sql"/> on one open connection. Not thread-safe.</summary>
internal sealed class SqlSession
{
    private readonly PluginDialect _dialect;
    private readonly CommitWatch? _commits;

    // Null unless the connection prepares statements. The driver parses the text of a new command again.
    private readonly Dictionary<string, DbCommand>? _prepared;

    /// <summary>It blocks, so create it within <see cref="TimedConnection.Run"/>.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="dialect">Its kind of database.</param>
    /// <param name="isKept">Whether it stays open for many statements.</param>
    /// <param name="isOwn">Whether the application never gets it, so that its settings may be changed.</param>
    public SqlSession(DbConnection connection, PluginDialect dialect, bool isKept, bool isOwn)
    {
        (_dialect, IsKept) = (dialect, isKept);
        _commits = CommitWatch.CanWatch(connection) ? new CommitWatch(connection) : null;
        _prepared = _commits is not null && isKept && connection.CanPrepare() ? [] : null;

        // Behind a pooler, other clients would get the settings of the session.
        if (isOwn && (_commits is null || _prepared is not null) && dialect.TuneSession is { } settings)
            connection.Query(settings);
    }

    public bool IsKept { get; }

    /// <param name="connection">The session's connection.</param>
    /// <param name="sql">The statements.</param>
    /// <param name="rows">Gets the rows of all results, as they arrive.</param>
    /// <exception cref="DbException">A statement has failed, or its commit was cancelled. Later ones were not executed.</exception>
    public async Task ExecuteAsync(DbConnection connection, Sql sql, List<object[]> rows)
    {
        _commits?.Reset();
        var prepared = sql.IsFrequent ? _prepared : null;
        var command = prepared?.GetValueOrDefault(sql.Text) ?? Create(connection, sql);
        using var temporary = prepared is null ? command : null;
        command.CommandTimeout = sql.Seconds;
        for (var i = 0; i < sql.Parameters.Length; i++)
            command.Parameters[i].Value = sql.Parameters[i].Value;
        try
        {
            if (prepared?.TryAdd(sql.Text, command) == true)
                await command.PrepareAsync().ConfigureAwait(false);
            await ReadAsync(command, rows).ConfigureAwait(false);
        }
        catch (DbException) when (connection.State == ConnectionState.Open && sql.Text.Contains("COMMIT", StringComparison.Ordinal))
        {
            // The failure has skipped the end of the transaction. This fails too if the database has ended it already.
            using var rollback = Create(connection, new Sql(_dialect.Rollback));
            await ((Task)rollback.ExecuteNonQueryAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }

        _commits?.ThrowIfCancelled();
    }

    private static DbCommand Create(DbConnection connection, Sql sql)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql.Text;
        foreach (var (name, _) in sql.Parameters)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = name;
            command.Parameters.Add(parameter);
        }

        return command;
    }

    /// <summary>Reads to the end, because a commit that fails does so after the result.</summary>
    private static async Task ReadAsync(DbCommand command, List<object[]> rows)
    {
        var reader = await command.ExecuteReaderAsync().ConfigureAwait(false);
        await using (reader.ConfigureAwait(false))
        {
            do
            {
                while (await reader.ReadAsync().ConfigureAwait(false))
                {
                    var row = new object[reader.FieldCount];
                    reader.GetValues(row);
                    rows.Add(row);
                }
            }
            while (await reader.NextResultAsync().ConfigureAwait(false));
        }
    }
}
