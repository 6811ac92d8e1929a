using Akka.Consensus.Chaos.Application;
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

    public Database(string folder, Layout layout)
    {
        (_folder, _layout) = (folder, layout);
        Execute("initdb -D postgres -U postgres -A trust --no-sync");
        File.AppendAllText(Path.Combine(folder, "postgres", "pg_hba.conf"), "host all all samenet trust\n");
        File.AppendAllText(Path.Combine(folder, "postgres", "postgresql.conf"), "max_prepared_transactions = 100\n");
        Start();
        if (layout.HasBank)
            Execute($"psql {Client} -q -c \"{TableAccounts.Schema}\"");
    }

    private string Client => $"-h '{_folder}' -U postgres";

    private string Host => _layout.HasSeats ? Layout.DatabaseHost : "";

    public void Start() => Execute($"pg_ctl start -D postgres -l postgres.log -o \"-k {_folder} -h '{Host}' -N 300\"");

    /// <summary>Ends the server as a crash would.</summary>
    public void Stop() => Execute("pg_ctl stop -D postgres -m immediate");

    public void Dump() => Execute($"pg_dump {Client} -f dump.sql {_layout.DatabaseName}");

    /// <summary>Replaces a database with the last dump.</summary>
    public void Restore(string name)
    {
        Execute($"psql {Client} -q -d template1 -c 'SET client_min_messages = error' -c 'DROP DATABASE IF EXISTS {name} (FORCE)' "
            + $"-c 'CREATE DATABASE {name}'");
        Execute($"psql {Client} -q -d {name} -v ON_ERROR_STOP=1 -f dump.sql");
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

    // Debian keeps these programs off PATH, and they refuse to run as root.
    private void Execute(string command) => Network.Shell($"""
        cd '{_folder}'
        for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
        unshare --map-user=65534 --map-group=65534 {command} > /dev/null
        """);
}
