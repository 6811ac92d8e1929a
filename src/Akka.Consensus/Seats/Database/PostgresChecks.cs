using System.Data.Common;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>
/// The server settings that are required before a vote is written. A commit must be on disk when it returns. With <c>synchronous_commit</c>
/// or <c>fsync</c> off, a server crash could undo votes that other nodes have counted.
/// </summary>
internal static class PostgresChecks
{
    // A logical subscriber is connected to a database, and a standby is not. A backup or an archiver replays nothing. But an ordinary user
    // sees only the names of these clients, and which of them take a base backup, whose second connection has the same name. If standbys
    // are named as synchronous and none of them runs, commits wait. But a list that names only archivers waits for no standby.
    private const string FindAsynchronousStandby = """
        SELECT min(r.application_name) FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
        WHERE current_setting('synchronous_standby_names')
            ~* '^$|^((first|any)?\s*\d+\s*\()?([\s,"]*(pg_receivewal|barman_\w+))+[\s")]*$'
          AND a.datid IS NULL AND (r.state IS NULL OR r.replay_lsn IS NOT NULL)
          AND r.application_name !~ '^(pg_basebackup|pg_receivewal|barman_)'
          AND r.application_name NOT IN (SELECT application_name FROM pg_stat_replication JOIN pg_stat_progress_basebackup USING (pid))
        """;

    /// <summary>Why a commit through this connection could be lost, as the end of a sentence with its remedy; null if it cannot.</summary>
    public static string? FindLoss(DbConnection connection, bool assumeDurable)
    {
        if (connection.Query("SELECT pg_is_in_recovery()") is true)
            return "is on a standby server. Connect to the primary. A failover is safe only to a synchronous standby.";
        return FindLoss(connection.Query("SELECT current_setting('synchronous_commit')"),
            connection.Query("SELECT current_setting('fsync')"), assumeDurable);
    }

    /// <summary>Why these settings could lose a commit; null if they cannot.</summary>
    /// <param name="synchronousCommit">The server's value of <c>synchronous_commit</c>.</param>
    /// <param name="fsync">The server's value of <c>fsync</c>.</param>
    /// <param name="assumeDurable">Whether the operator vouches for the database.</param>
    public static string? FindLoss(object? synchronousCommit, object? fsync, bool assumeDurable = false)
    {
        // The remote values also wait for the primary's disk. With off, a commit returns before any storage has it, so nobody can vouch.
        var waits = synchronousCommit is "on" or "remote_write" or "remote_apply" || (assumeDurable && synchronousCommit is "local");
        if (!waits)
        {
            return $"must sync every commit, but synchronous_commit is '{synchronousCommit}' for this connection. Set it to on, for the "
                + "server, the database and the user, and in the connection string.";
        }

        return fsync is "on" || assumeDurable ? null
            : $"must reach the disk, but fsync is '{fsync}' on its server. Set fsync = on in postgresql.conf. "
            + JournalSettings.AssumeDurableHint;
    }

    /// <summary>Why a failover could lose a commit, in the same form; null if there is no sign of that.</summary>
    public static string? FindLossRisk(DbConnection connection)
    {
        try
        {
            return connection.Query(FindAsynchronousStandby) is not string standby ? null
                : $"has standbys, such as '{standby}', and none is synchronous. A failover to one of them can lose votes, and then a lock "
                + "can have two holders. Set synchronous_standby_names. If those standbys are never promoted, set "
                + "akka.consensus.journal.assume-durable = on instead.";
        }
        catch (DbException hidden) when (hidden is { SqlState: not null, IsTransient: false })
        {
            // A service may hide these views, or lack them.
            return null;
        }
    }
}
