using System.Data.Common;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Postgres;

namespace Akka.Consensus.Journal.Plugin;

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
    private PluginConnector.Lease? _lease;
    private CommitWatch? _commits;
    private bool _prepares;
    private bool _isLastOfPool;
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
        lock (_gate)
        {
            var keeps = false;
            try
            {
                var connection = (_lease ?? Open()).Connection;
                if (_commits is null)
                    Run(connection, check);
                else
                    _commits.Commit(() => Run(connection, check));
                keeps = KeepsConnection && !_isDisposed && !_isLastOfPool;
            }
            catch (Exception failure) when (failure is not IOException { InnerException: not null })
            {
                var denial = check.Update is not null && _lease is not null ? DatabaseErrors.FindDenial(failure) : null;
                (check.IsDenied, _hasFailed) = (denial is not null, true);

                // Our pool does not reset a connection, and MySQL's drivers would leave the failed transaction open.
                if (UsesPool && _lease is not null)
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

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Close();
        }
    }

    private IOException Explain(Exception failure, string? denial)
    {
        var message = connector.Explain(failure).Message;
        if (denial is not null)
            return new IOException($"{message} {denial}", failure);
        return new IOException(UsesPool ? pool.NoteFailure(failure, message) : message, failure);
    }

    private PluginConnector.Lease Open()
    {
        var lease = connector.Open(connectionString);
        (_lease, _commits, _prepares) = (lease, null, false);

        // The plugin shares the pool of the application's DataOptions, and needs a connection too.
        _isLastOfPool = connectionString is null && PluginPool.HasOneConnection(lease.Connection.ConnectionString);

        // The name may lead to another server now. The plugin must follow, even if the former primary still answers its reads.
        if (_hasFailed && !UsesPool)
            pool.ClearOwn();
        _hasFailed = false;
        var type = lease.Connection.GetType();
        if (type.Name != "NpgsqlConnection")
            return lease;
        (_commits = new CommitWatch()).Watch(lease.Connection);

        // Planning takes PostgreSQL longer than the statement. But a pooler may give a prepared statement's name to other clients too.
        // It invents a process id, since no server process belongs to the connection.
        _prepares = KeepsConnection && connectionString is not null && Equals(type.GetProperty("ProcessID")?.GetValue(lease.Connection),
            lease.Connection.QueryWithin(ReadSeconds, "SELECT pg_backend_pid()"));
        if (_prepares)
            lease.Connection.QueryWithin(ReadSeconds, PlanOnce);
        return lease;
    }

    private void Run(DbConnection connection, CheckRows check)
    {
        using var command = connection.CreateCommand();
        command.CommandText = statement.TextOf(check);
        command.CommandTimeout = (int?)check.Update?.Timeout.TotalSeconds ?? ReadSeconds;
        foreach (var (name, value) in statement.ParametersOf(check))
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        if (_prepares)
            command.Prepare();

        // A commit that fails does so after the result.
        using var reader = command.ExecuteReader();
        var isAnswered = false;
        do
        {
            for (; reader.Read(); isAnswered = true)
                CheckStatement.Read(check, reader, Deserialize);
        }
        while (reader.NextResult());
        if (!isAnswered)
            throw new InvalidDataException("The server has returned no result");
    }

    private void Close()
    {
        (var lease, _lease) = (_lease, null);
        try
        {
            if (UsesPool)
                pool.NoteUse();
            lease?.Dispose();
        }
        catch (Exception broken) when (broken is DbException or IOException)
        {
            // The statement has its own result, and the connection is gone either way.
        }
    }
}
