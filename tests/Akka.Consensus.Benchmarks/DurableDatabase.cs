using Akka.Consensus.Tests.Postgres;
using Npgsql;

namespace Akka.Consensus.Benchmarks;

/// <summary>PostgreSQL with fsync, in a temporary folder.</summary>
internal sealed class DurableDatabase : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-postgres-").FullName;
    private readonly PostgresLauncher _server;

    /// <param name="port">A TCP port on loopback; null for a Unix socket.</param>
    public DurableDatabase(int? port = null)
    {
        string[] listening = port is null
            ? [$"unix_socket_directories = '{_folder}'"]
            : ["listen_addresses = '127.0.0.1'", $"port = {port}"];
        _server = new PostgresLauncher(_folder);
        _server.Create([.. listening, "max_connections = 400", "fsync = on", "synchronous_commit = on"]);
        Connection = (port is null ? $"Host={_folder}" : $"Host=127.0.0.1;Port={port}") + ";Username=postgres;Database=postgres";
    }

    public string Connection { get; }

    public IEnumerable<int> ProcessIds() => Query("""
        SELECT pid FROM pg_stat_activity UNION ALL SELECT split_part(pg_read_file('postmaster.pid'), E'\n', 1)::int
        """).Select(id => (int)id);

    public IEnumerable<long> Query(string sql)
    {
        using var connection = new NpgsqlConnection(Connection);
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return rows.GetInt64(0);
    }

    public void Dispose()
    {
        _server.Kill();
        Directory.Delete(_folder, recursive: true);
    }
}
