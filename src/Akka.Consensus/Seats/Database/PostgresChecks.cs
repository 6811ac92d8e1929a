using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>
/// The server settings that are required before a vote is written. A commit must be on disk when it returns. With <c>synchronous_commit</c>
/// or <c>fsync</c> off, a server crash could undo votes that other nodes have counted.
/// </summary>
internal static class PostgresChecks
{
    // A logical subscriber is connected to a database, and a standby is not. A backup or an archiver replays nothing. But an ordinary user
    // sees only the names of these clients, and which of them take a base backup, whose second connection has the same name. Neither a
    // backup nor a client that has flushed nothing can confirm a commit.
    private const string ListClients = """
        SELECT r.application_name, CASE
            WHEN a.datid IS NOT NULL OR (r.state IS NOT NULL AND r.replay_lsn IS NULL)
              OR r.application_name ~ '^(pg_receivewal|barman_)' THEN 'Other'
            WHEN r.sync_state = 'sync' THEN 'SynchronousStandby' ELSE 'Standby' END
        FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)
        WHERE (r.state IS NULL OR r.flush_lsn IS NOT NULL) AND r.application_name !~ '^(pg_basebackup|barman_streaming_backup)'
          AND r.application_name NOT IN (SELECT application_name FROM pg_stat_replication JOIN pg_stat_progress_basebackup USING (pid))
        """;

    private enum Client
    {
        /// <summary>An archiver or a logical subscriber. It can confirm a commit, but cannot be promoted.</summary>
        Other,
        Standby,

        /// <summary>Only a privileged user sees this.</summary>
        SynchronousStandby,
    }

    /// <summary>Why a commit through this connection could be lost, as the end of a sentence with its remedy; null if it cannot.</summary>
    /// <param name="connection">The database.</param>
    /// <param name="assumeDurable">Whether the operator vouches for the database.</param>
    /// <param name="isPrepared">Whether the votes are prepared transactions, which always wait for the primary's disk.</param>
    public static string? FindLoss(DbConnection connection, bool assumeDurable, bool isPrepared = false)
    {
        // The remote values also wait for the primary's disk. With off, a commit returns before any storage has it, so nobody can vouch.
        var commit = Setting(connection, "synchronous_commit");
        var waitsOnlyForDisk = commit is "local" || (commit is "off" && isPrepared);
        var isDiskEnough = assumeDurable || (isPrepared && Setting(connection, "synchronous_standby_names") is "");
        if (commit is not ("on" or "remote_write" or "remote_apply") && !(waitsOnlyForDisk && isDiskEnough))
        {
            return $"must sync every commit, but synchronous_commit is '{commit}' for this connection. Set it to on, for the server, the "
                + "database and the user, and in the connection string.";
        }

        var fsync = Setting(connection, "fsync");
        return fsync is "on" || assumeDurable ? null
            : $"must reach the disk, but fsync is '{fsync}' on its server. Set fsync = on in postgresql.conf. {DurabilityCheck.WaiverHint}";
    }

    /// <summary>Why a failover could lose a commit, in the same form; null if there is no sign of that.</summary>
    public static string? FindLossRisk(DbConnection connection)
    {
        var clients = connection.Rows<string, string>(ListClients)
            .ConvertAll(row => (Name: row.First, Kind: Enum.Parse<Client>(row.Second)));
        var standby = clients.Where(client => client.Kind == Client.Standby).Select(client => client.Name).Min(StringComparer.Ordinal);
        if (standby is null || clients.Exists(client => client.Kind == Client.SynchronousStandby))
            return null;

        // If standbys are named as synchronous and none of them runs, commits wait. But a list of archivers waits for no standby.
        var names = StandbyNames.Parse(Setting(connection, "synchronous_standby_names"));
        if (names.Names.All(name => name is "pg_receivewal" || name.StartsWith("barman_", StringComparison.Ordinal)))
            return Describe("none is synchronous", "Set synchronous_standby_names.");

        // Among clients of equal rank, the order of connecting decides, and an ordinary user cannot see the result.
        var confirming = clients.Where(client => names.RankOf(client.Name) is not null)
            .OrderBy(client => names.RankOf(client.Name)).ThenBy(client => client.Kind).Take(names.Required).ToList();
        return confirming.Count < names.Required || confirming.Exists(client => client.Kind == Client.Standby) ? null
            : Describe($"'{confirming[0].Name}', which is no standby, can confirm its commits in their place",
                "List only the standbys' application names in synchronous_standby_names, without '*'.");

        string Describe(string cause, string remedy) => $"has standbys, such as '{standby}', and {cause}. A failover to one of them can "
            + $"lose votes, and then {DurabilityCheck.Harm}. {remedy} {DurabilityCheck.ReplicaHint}";
    }

    private static string Setting(DbConnection connection, string name) => $"{connection.Query($"SELECT current_setting('{name}')")}";
}
