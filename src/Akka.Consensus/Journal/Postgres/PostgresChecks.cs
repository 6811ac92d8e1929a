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
        if (connection.Query("SELECT pg_is_in_recovery()") is true)
        {
            throw new JournalException($"The journal '{database}' is on a standby server. "
                + "Connect the voter to the primary, without failover, because a promoted standby can lose votes.");
        }

        Verify(database, connection.Query("SELECT current_setting('synchronous_commit')"),
            connection.Query("SELECT current_setting('fsync')"));
    }

    /// <summary>Refuses settings that could lose a commit.</summary>
    /// <param name="database">The database, for the message.</param>
    /// <param name="synchronousCommit">The server's value of <c>synchronous_commit</c>.</param>
    /// <param name="fsync">The server's value of <c>fsync</c>.</param>
    /// <exception cref="JournalException">A setting is not on.</exception>
    public static void Verify(string database, object? synchronousCommit, object? fsync)
    {
        // remote_apply additionally waits for a standby
        if (synchronousCommit is not ("on" or "remote_apply"))
        {
            throw new JournalException($"The journal '{database}' must sync every commit, but synchronous_commit is '{synchronousCommit}' "
                + "for this connection. Set it to on, for the server, the database and the user, and in the connection string.");
        }

        if (fsync is not "on")
        {
            throw new JournalException(
                $"The journal '{database}' must reach the disk, but fsync is '{fsync}' on its server. Set fsync = on in postgresql.conf.");
        }
    }
}
