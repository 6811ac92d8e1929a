using Akka.Consensus.Chaos.Application;
using Akka.Consensus.Tests.Postgres;
using Npgsql;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>
/// PostgreSQL on a Unix socket in the run's folder. A member that is cut off from the others can still write to it. Members with seats
/// reach it over the network instead, so that it can fall silent.
/// </summary>
internal sealed class Database : IDisposable
{
    private readonly string _folder;
    private readonly Layout _layout;
    private readonly PostgresLauncher _server;

    public Database(string folder, Layout layout)
    {
        (_folder, _layout) = (folder, layout);
        _server = new PostgresLauncher(folder) { UsesUserNamespace = true };
        _server.Create($"unix_socket_directories = '{folder}'", $"listen_addresses = '{(layout.HasSeats ? Layout.DatabaseHost : "")}'",
            "max_connections = 300", "max_prepared_transactions = 100");
        if (layout.HasBank)
            RunClient("psql", "-q", "-c", TableAccounts.Schema);
    }

    public void Start() => _server.Start();

    /// <summary>Ends the server as a crash would.</summary>
    public void Stop() => _server.Kill();

    public void Dump() => RunClient("pg_dump", "-f", "dump.sql", _layout.DatabaseName);

    /// <summary>Replaces a database with the last dump.</summary>
    public void Restore(string name)
    {
        RunClient("psql", "-q", "-d", "template1", "-c", $"DROP DATABASE IF EXISTS {name} (FORCE)", "-c", $"CREATE DATABASE {name}");
        RunClient("psql", "-q", "-d", name, "-v", "ON_ERROR_STOP=1", "-f", "dump.sql");
    }

    public long Number(string query)
    {
        using var connection = new NpgsqlConnection($"{Bank.ConnectionTo(_folder)};Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand(query, connection);
        return (long)command.ExecuteScalar()!;
    }

    /// <summary>Makes all writes to the journal wait, and optionally its reads too, until a task completes.</summary>
    public async Task StallAsync(bool withReads, Task until)
    {
        // The lock itself waits for the open write of a paused member.
        await using var connection = new NpgsqlConnection($"{Bank.ConnectionTo(_folder)};Pooling=false;Command Timeout=0");
        await connection.OpenAsync();
        await using var stall = await connection.BeginTransactionAsync();
        await using var command = new NpgsqlCommand($"LOCK TABLE journal IN {(withReads ? "ACCESS " : "")}EXCLUSIVE MODE", connection);
        await command.ExecuteNonQueryAsync();
        await until;
    }

    public void Dispose() => Stop();

    private void RunClient(string program, params string[] arguments) =>
        _server.Run(program, ["-h", _folder, "-U", "postgres", .. arguments]);
}
