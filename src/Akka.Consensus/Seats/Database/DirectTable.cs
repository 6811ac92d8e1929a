using System.Data.Common;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>Executes <see cref="CheckRows"/> on one of the plugin's tables, without the plugin, one at a time. Thread-safe.</summary>
/// <param name="connector">Reaches the database.</param>
/// <param name="connectionString">Null for the application's <c>DataOptions</c>.</param>
/// <param name="statement">The SQL.</param>
/// <param name="pool">The plugin's pool.</param>
internal sealed class DirectTable(PluginConnector connector, string? connectionString, CheckStatement statement, PluginPool pool)
    : IDisposable
{
    private const int ReadSeconds = 10;

    // PostgreSQL would plan for each range of numbers. Without knowing the stream, it may prefer to read the whole table.
    private const string PlanOnce = """
        SELECT set_config(name, CASE name WHEN 'plan_cache_mode' THEN 'force_generic_plan' ELSE 'off' END, false)
        FROM pg_settings WHERE name IN ('plan_cache_mode', 'enable_seqscan')
        """;

    private readonly Lock _gate = new();
    private Link? _link;
    private bool _hasFailed;
    private bool _isDisposed;

    /// <summary>Whether the connection comes from the plugin's pool.</summary>
    public bool UsesPool { get; init; }

    /// <summary>Whether the connection stays open, so that a server without a free one does not end a hold.</summary>
    public bool KeepsConnection { get; init; }

    /// <summary>Turns the stored form of a row into its content.</summary>
    public Func<byte[], byte[]> Deserialize { get; init; } = stored => stored;

    /// <exception cref="IOException">The statement has failed, or its commit was cancelled.</exception>
    public void Execute(CheckRows check)
    {
        var seconds = (int?)check.Update?.Timeout.TotalSeconds ?? ReadSeconds;
        Use(check, link => CheckStatement.Read(check, link.Connection.Run(TimedConnection.LimitOf(seconds), connection =>
        {
            object[] row = [];
            if (link.Commits is null)
                return Run(connection, check, seconds, link.Prepares);
            link.Commits.Commit(() => row = Run(connection, check, seconds, link.Prepares));
            return row;
        }), Deserialize));
    }

    /// <summary>Runs other queries on the same connection.</summary>
    /// <returns>Null after <see cref="Dispose"/>.</returns>
    /// <exception cref="IOException">A query has failed.</exception>
    public string? Query(Func<DbConnection, string?> query)
    {
        string? result = null;
        lock (_gate)
        {
            if (!_isDisposed)
                Use(check: null, link => result = link.Connection.Run(TimedConnection.LimitOf(ReadSeconds), query));
        }

        return result;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Close();
        }
    }

    private void Use(CheckRows? check, Action<Link> use)
    {
        lock (_gate)
        {
            var keeps = false;
            try
            {
                var link = _link ?? Open();
                use(link);
                keeps = KeepsConnection && !_isDisposed && !link.IsLastOfPool;
            }
            catch (Exception failure) when (failure is not IOException { InnerException: not null })
            {
                var denial = check?.Update is not null && _link is not null ? DatabaseErrors.FindDenial(failure) : null;
                check?.IsDenied = denial is not null;
                _hasFailed = true;

                // Our pool does not reset a connection, and MySQL's drivers would leave the failed transaction open.
                if (UsesPool && _link is not null)
                    pool.ClearOwn();
                Close();
                throw Explain(failure, denial);
            }
            finally
            {
                // The server may be a standby by now. A new connection resolves the host again.
                if (!keeps)
                    Close();
            }
        }
    }

    private IOException Explain(Exception failure, string? denial)
    {
        var message = connector.Explain(failure).Message;
        if (denial is not null)
            return new IOException($"{message} {denial}", failure);
        return new IOException(UsesPool ? pool.NoteFailure(failure, message) : message, failure);
    }

    private Link Open()
    {
        var opened = _link = new Link(UsesPool ? pool.Open() : connector.Open(connectionString));

        // The name may lead to another server now. The plugin must follow, even if the former primary still answers its reads.
        if (_hasFailed && !UsesPool)
            pool.ClearOwn();
        _hasFailed = false;
        return _link = opened.Connection.Run(TimedConnection.LimitOf(ReadSeconds), connection => Prepare(opened, connection));
    }

    private Link Prepare(Link link, DbConnection connection)
    {
        // The plugin shares the pool of the application's DataOptions, and needs a connection too.
        link = link with { IsLastOfPool = connectionString is null && PluginPool.HasOneConnection(connection.ConnectionString) };
        if (connection.GetType().Name != "NpgsqlConnection")
            return link;
        var commits = new CommitWatch(connection);
        var prepares = KeepsConnection && connectionString is not null && connection.CanPrepare(ReadSeconds);
        if (prepares)
            connection.QueryWithin(ReadSeconds, PlanOnce);
        return link with { Commits = commits, Prepares = prepares };
    }

    private object[] Run(DbConnection connection, CheckRows check, int seconds, bool prepares)
    {
        using var command = connection.CreateCommand();
        (command.CommandText, command.CommandTimeout) = (statement.TextOf(check), seconds);
        foreach (var (name, value) in statement.ParametersOf(check))
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        if (prepares)
            command.Prepare();

        // A commit that fails does so after the result.
        using var reader = command.ExecuteReader();
        object[]? row = null;
        do
        {
            while (reader.Read())
                reader.GetValues(row = new object[reader.FieldCount]);
        }
        while (reader.NextResult());
        return row ?? throw new InvalidDataException("The server has returned no result");
    }

    private void Close()
    {
        (var link, _link) = (_link, null);
        if (UsesPool)
            pool.NoteUse();
        link?.Connection.Dispose();
    }

    /// <summary>An open connection, and what is known about it.</summary>
    private sealed record Link(TimedConnection Connection, CommitWatch? Commits = null, bool Prepares = false, bool IsLastOfPool = false);
}
