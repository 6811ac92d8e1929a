using System.Data.Common;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// The server settings that are required before a vote is written. A commit must be on disk when it returns. With <c>synchronous_commit</c>
/// or <c>fsync</c> off, a server crash could undo votes that other nodes have counted.
/// </summary>
internal static class PostgresChecks
{
    /// <summary>Refuses a server that could lose a commit made through this connection.</summary>
    /// <exception cref="JournalException">The server could lose a commit, or is a standby.</exception>
    public static void RequireDurable(DbConnection connection, string database)
    {
        if (FindLoss(connection) is { } problem)
            throw new JournalException($"The journal '{database}' {problem}");
    }

    /// <summary>Why a commit through this connection could be lost, as the end of a sentence with its remedy; null if it cannot.</summary>
    public static string? FindLoss(DbConnection connection) => connection.Query("SELECT pg_is_in_recovery()") is true
        ? "is on a standby server. Connect the voter to the primary, without failover, because a promoted standby can lose votes."
        : FindLoss(connection.Query("SELECT current_setting('synchronous_commit')"), connection.Query("SELECT current_setting('fsync')"));

    /// <summary>Why these settings could lose a commit; null if they cannot.</summary>
    /// <param name="synchronousCommit">The server's value of <c>synchronous_commit</c>.</param>
    /// <param name="fsync">The server's value of <c>fsync</c>.</param>
    public static string? FindLoss(object? synchronousCommit, object? fsync)
    {
        // remote_apply additionally waits for a standby
        if (synchronousCommit is not ("on" or "remote_apply"))
        {
            return $"must sync every commit, but synchronous_commit is '{synchronousCommit}' for this connection. Set it to on, for the "
                + "server, the database and the user, and in the connection string.";
        }

        return fsync is "on" ? null : $"must reach the disk, but fsync is '{fsync}' on its server. Set fsync = on in postgresql.conf.";
    }
}
