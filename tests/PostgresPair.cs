using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Npgsql;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>
/// A PostgreSQL primary and its streaming standby, on two consecutive ports of 127.0.0.1. The standby is asynchronous at first. Each method
/// returns when its change is in effect.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "Only one of the projects that compile this file has a subclass.")]
internal class PostgresPair
{
    private const string Owner = "postgres";

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private Server _primary;
    private Server _standby;

    /// <param name="first">Runs the first primary.</param>
    /// <param name="second">Runs the first standby.</param>
    /// <param name="firstPort">The port of the first primary.</param>
    public PostgresPair(PostgresLauncher first, PostgresLauncher second, int firstPort) =>
        (_primary, _standby) = (new Server(first, firstPort), new Server(second, firstPort + 1));

    /// <summary>The port of the server that is the primary now.</summary>
    public int PrimaryPort => _primary.Port;

    /// <summary>The port of the other server. After <see cref="Promote"/>, that is the former primary.</summary>
    public int StandbyPort => _standby.Port;

    /// <summary>The number of commits on the primary that wait for the standby. Other sessions do not see their rows yet.</summary>
    public long WaitingCommits => (long)Execute(Owner, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")!;

    private string PrimaryAddress => $"host=127.0.0.1 port={PrimaryPort} user={Owner}";

    /// <summary>Creates and starts both servers.</summary>
    /// <param name="settings">Lines of postgresql.conf.</param>
    public void Create(params string[] settings)
    {
        // Without further WAL files, a base backup can lose the race with a checkpoint, and a standby that was cut off cannot follow.
        _primary.Launcher.Create([$"port = {PrimaryPort}", "listen_addresses = '127.0.0.1'", "wal_keep_size = 256MB", .. settings]);
        RebuildStandby();
    }

    /// <summary>Returns the connection string for a database.</summary>
    /// <param name="database">The name of the database.</param>
    /// <param name="port">The port of the standby or of a proxy; null for the server that is the primary now.</param>
    public string ConnectionTo(string database, int? port = null) =>
        $"Host=127.0.0.1;Port={port ?? PrimaryPort};Database={database};Username={Owner};Include Error Detail=true";

    /// <summary>Runs a SQL statement on a new connection. Its commit does not wait for the standby.</summary>
    /// <inheritdoc cref="ConnectionTo"/>
    /// <returns>The first value of the first row; null if there is none.</returns>
    public object? Execute(string database, string sql, int? port = null)
    {
        using var connection = new NpgsqlConnection($"{ConnectionTo(database, port)};Pooling=false;Options=-c synchronous_commit=local");
        connection.Open();
        using var command = new NpgsqlCommand(sql, connection);
        return command.ExecuteScalar();
    }

    /// <summary>From now on, each commit on the primary waits for the standby, which must be attached.</summary>
    public void MakeSynchronous()
    {
        Set("synchronous_standby_names", "*", PrimaryPort);
        Until("SELECT count(*) = 1 FROM pg_stat_replication WHERE sync_state = 'sync'");

        // Commits begin to wait only when the checkpointer has read the setting, which it does before it serves this request.
        Execute(Owner, "CHECKPOINT");
        UntilReplicated();
    }

    /// <summary>Waits until the standby has and shows all that the primary has committed so far.</summary>
    public void UntilReplicated()
    {
        var written = Execute(Owner, "SELECT pg_current_wal_flush_lsn()::text");
        Until($"SELECT count(*) = 1 FROM pg_stat_replication WHERE replay_lsn >= '{written}'");
    }

    /// <summary>The standby receives all earlier commits, and no later one. It keeps serving reads.</summary>
    public void CutOffStandby()
    {
        UntilReplicated();
        Set("primary_conninfo", "", StandbyPort);
        Until("SELECT count(*) = 0 FROM pg_stat_replication");
    }

    /// <summary>Ends <see cref="CutOffStandby"/>. The commits that wait for the standby complete.</summary>
    public void ReattachStandby()
    {
        Set("primary_conninfo", PrimaryAddress, StandbyPort);
        UntilReplicated();
    }

    /// <summary>
    /// Cancels the commits that wait for the standby now, as a driver's timeout does. The primary keeps each one, shows its rows, and
    /// reports success with a warning.
    /// </summary>
    /// <returns>Their number.</returns>
    public long CancelWaitingCommits() =>
        (long)Execute(Owner, "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")!;

    /// <summary>Ends the primary as a crash would.</summary>
    public void KillPrimary() => _primary.Launcher.Kill();

    /// <summary>
    /// Promotes the standby, and swaps the two roles. The new primary has no standby, and its commits wait for none. Unless it was killed,
    /// the former primary keeps running. If its standby was synchronous, it serves reads, but completes no commit.
    /// </summary>
    public void Promote()
    {
        Set("synchronous_standby_names", "", StandbyPort);
        Execute(Owner, "SELECT pg_promote(wait => false)", StandbyPort);
        (_primary, _standby) = (_standby, _primary);
        Until("SELECT NOT pg_is_in_recovery()");

        // Otherwise this server would follow that address again if it is demoted later.
        Set("primary_conninfo", "", PrimaryPort);
    }

    /// <summary>Makes the primary read-only, and promotes the standby. The former primary keeps running, with its connections.</summary>
    public void SwitchOver()
    {
        Set("default_transaction_read_only", "on", PrimaryPort);
        Until("SELECT current_setting('transaction_read_only') = 'on'");
        Until("SELECT count(*) = 0 FROM pg_stat_activity WHERE backend_xid IS NOT NULL");
        UntilReplicated();
        Promote();
    }

    /// <summary>Restarts the former primary as a standby that follows no server, and so keeps showing its own last rows.</summary>
    public void DemoteFormerPrimary()
    {
        _standby.Launcher.Kill();
        _standby.Launcher.StartAsStandby();
    }

    /// <summary>Replaces the other server, such as a former primary, with a new streaming standby of the primary.</summary>
    public void RebuildStandby()
    {
        _standby.Launcher.CreateStandby(PrimaryAddress, $"port = {StandbyPort}");
        UntilReplicated();
    }

    /// <summary>Ends both servers as a crash would.</summary>
    public void Kill()
    {
        _standby.Launcher.Kill();
        _primary.Launcher.Kill();
    }

    private void Set(string setting, string value, int port)
    {
        Execute(Owner, $"ALTER SYSTEM SET {setting} = '{value}'", port);
        Execute(Owner, "SELECT pg_reload_conf()", port);
    }

    private void Until(string condition)
    {
        for (var waited = Stopwatch.StartNew(); Execute(Owner, condition) is not true; Thread.Sleep(20))
        {
            if (waited.Elapsed > Limit)
                throw new TimeoutException($"This is still false on the primary after {Limit.TotalSeconds} s: {condition}");
        }
    }

    private sealed record Server(PostgresLauncher Launcher, int Port);
}
