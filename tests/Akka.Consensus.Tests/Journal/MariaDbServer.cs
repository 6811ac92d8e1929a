using System.Diagnostics;
using MySqlConnector;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A MariaDB server with its default limits, on a free port and in a temporary folder.</summary>
public sealed class MariaDbServer : IAsyncLifetime
{
    // The plugin's own statements read a table of information_schema that only MySQL has.
    private const string Tables = """
        CREATE TABLE journal (
          ordering BIGINT AUTO_INCREMENT PRIMARY KEY, created BIGINT NOT NULL, deleted BOOLEAN NOT NULL,
          persistence_id VARCHAR(255) NOT NULL, sequence_number BIGINT NOT NULL, message LONGBLOB NOT NULL, manifest VARCHAR(500),
          identifier INT, writer_uuid VARCHAR(128), UNIQUE (persistence_id, sequence_number));
        CREATE TABLE tags (
          ordering_id BIGINT, tag VARCHAR(64), sequence_nr BIGINT NOT NULL, persistence_id VARCHAR(255) NOT NULL,
          PRIMARY KEY (ordering_id, tag));
        CREATE TABLE snapshot (
          persistence_id VARCHAR(255), sequence_number BIGINT, created BIGINT NOT NULL, snapshot LONGBLOB, manifest VARCHAR(500),
          serializer_id INT, PRIMARY KEY (persistence_id, sequence_number))
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-mariadb-").FullName;
    private readonly int _port = FreePorts.Take(1);
    private Process? _server;
    private int _databases;

    private string Connection => $"Server=127.0.0.1;Port={_port};User ID=root;SslMode=None";

    /// <summary>Runs a statement, and returns its first value.</summary>
    public static object? Execute(string connectionString, string sql)
    {
        using var connection = new MySqlConnection(connectionString);
        connection.Open();
        using var command = new MySqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <returns>The connection string of a new database with the tables of Akka.Persistence.Sql.</returns>
    public string CreateDatabase()
    {
        var name = $"voter{Interlocked.Increment(ref _databases)}";
        Execute(Connection, $"CREATE DATABASE {name}; USE {name}; {Tables}");
        return $"{Connection};Database={name}";
    }

    public async Task InitializeAsync()
    {
        var log = Path.Combine(_folder, "server.log");
        await File.WriteAllTextAsync(log, "");
        _server = Process.Start("mariadbd",
        [
            "--no-defaults", $"--user={Environment.UserName}", $"--datadir={_folder}", $"--socket={_folder}/socket", $"--log-error={log}",
            "--bind-address=127.0.0.1", $"--port={_port}", "--skip-grant-tables",
        ]);
        await UntilAsync(() => Log().Contains("ready for connections", StringComparison.Ordinal), Log);

        string Log() => File.ReadAllText(log);
    }

    public async Task DisposeAsync()
    {
        using var server = _server;
        server?.Kill();
        await (server?.WaitForExitAsync() ?? Task.CompletedTask);
        Directory.Delete(_folder, recursive: true);
    }
}
