using System.Globalization;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>
/// A PostgreSQL server for these specs, on a free port and in a temporary folder that is deleted afterwards. Databases are created on
/// demand.
/// </summary>
public sealed class PostgresServer : IAsyncLifetime
{
    private const string Owner = "postgres";

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-postgres-").FullName;
    private readonly int _port = FreePorts.Take(1);
    private readonly int _maxPreparedTransactions;
    private readonly PostgresLauncher _launcher;
    private int _databases;

    public PostgresServer()
        : this(maxPreparedTransactions: 64)
    {
    }

    internal PostgresServer(int maxPreparedTransactions)
    {
        _maxPreparedTransactions = maxPreparedTransactions;
        _launcher = new PostgresLauncher(_folder) { InitOptions = ["-E", "UTF8", "--no-locale"] };
    }

    /// <summary>Returns the connection string for a database of the server.</summary>
    /// <param name="database">The name of the database.</param>
    /// <param name="port">The port of a proxy; null for the server itself.</param>
    public string ConnectionTo(string database, int? port = null) => string.Create(CultureInfo.InvariantCulture,
        $"Host=127.0.0.1;Port={port ?? _port};Database={database};Username={Owner};Include Error Detail=true");

    /// <summary>The port of the server.</summary>
    public int Port => _port;

    /// <summary>The name of a database as it appears in messages.</summary>
    public string NameOf(string database) => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{_port}/{database}");

    /// <summary>Creates an empty database.</summary>
    /// <returns>Its name.</returns>
    public string CreateDatabase()
    {
        var name = $"voter{Interlocked.Increment(ref _databases)}";
        Execute(Owner, $"CREATE DATABASE {name}");
        return name;
    }

    /// <summary>Runs a SQL statement on a new connection.</summary>
    /// <returns>The first value of the first row; null if there is none.</returns>
    public object? Execute(string database, string sql)
    {
        using var connection = new NpgsqlConnection(ConnectionTo(database) + ";Pooling=false");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>Restarts the server. Its sessions end.</summary>
    public void Restart()
    {
        Stop();
        Start();
    }

    /// <summary>Stops the server. Its sessions end.</summary>
    public void Stop() => _launcher.Stop();

    /// <summary>Starts the server after <see cref="Stop"/>.</summary>
    public void Start() => _launcher.Start();

    public Task InitializeAsync()
    {
        _launcher.Create($"port = {_port}", "listen_addresses = '127.0.0.1'", "shared_buffers = 16MB",
            $"max_prepared_transactions = {_maxPreparedTransactions}");
        return Task.CompletedTask;
    }

    public Task DisposeAsync()
    {
        _launcher.Kill();
        Directory.Delete(_folder, recursive: true);
        return Task.CompletedTask;
    }
}
