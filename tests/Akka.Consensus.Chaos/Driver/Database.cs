using Akka.Consensus.Chaos.Application;
using Npgsql;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>PostgreSQL on a Unix socket in the run's folder. A member that is cut off from the others can still write to it.</summary>
internal sealed class Database : IDisposable
{
    private readonly string _folder;

    public Database(string folder)
    {
        _folder = folder;
        Execute("initdb -D postgres -U postgres -A trust --no-sync");
        Execute($"pg_ctl start -D postgres -l postgres.log -o \"-k {folder} -h '' -N 300\"");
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

    public void Dispose() => Execute("pg_ctl stop -D postgres -m immediate");

    // Debian keeps these programs off PATH, and they refuse to run as root.
    private void Execute(string command) => Network.Shell($"""
        cd '{_folder}'
        for bin in /usr/lib/postgresql/*/bin; do PATH=$bin:$PATH; done
        unshare --map-user=65534 --map-group=65534 {command} > /dev/null
        """);
}
