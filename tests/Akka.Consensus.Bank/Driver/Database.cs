using System.Diagnostics;
using Npgsql;

namespace Akka.Consensus.Bank.Driver;

/// <summary>PostgreSQL with fsync, on a Unix socket in the given folder.</summary>
internal sealed class Database : IDisposable
{
    private readonly string _folder;

    public Database(string folder)
    {
        _folder = folder;
        Run("initdb", "-U", "postgres", "-A", "trust", "--no-sync");
        Run("pg_ctl", "start", "-l", "postgres.log", "-o", $"-k '{folder}' -h '' -N 400 -c fsync=on -c synchronous_commit=on");
    }

    public string Connection => $"Host={_folder};Username=postgres";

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

    public void Dispose() => Run("pg_ctl", "stop", "-m", "immediate");

    // Debian keeps these programs off PATH, and they refuse to run as root.
    private void Run(params string[] command)
    {
        var script = $"""
            for bin in /usr/lib/postgresql/*/bin $AKKA_CONSENSUS_POSTGRES; do PATH=$bin:$PATH; done
            {(Environment.IsPrivilegedProcess ? "chown nobody . && /sbin/runuser -u nobody --" : "")} "$@" -D postgres > /dev/null
            """;
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", script, "sh", .. command]) { WorkingDirectory = _folder })!;
        shell.WaitForExit();
        if (shell.ExitCode != 0)
            throw new InvalidOperationException($"{command[0]} has failed. Is PostgreSQL on PATH, or in AKKA_CONSENSUS_POSTGRES?");
    }
}
