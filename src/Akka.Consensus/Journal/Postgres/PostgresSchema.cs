using System.Data.Common;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// The tables of a voter's database: the journal, with the usual columns of Akka.Persistence.Sql, and a table that names the voter and the
/// holding process. (The plugin creates the snapshot table.)
/// </summary>
internal static class PostgresSchema
{
    // The holder is the process that uses the database; null after it was released.
    private const string VoterTable = "CREATE TABLE akka_consensus_voter (voter TEXT NOT NULL PRIMARY KEY, holder TEXT)";

    // If the column was missing, a process of an earlier version may still use the database. The default value therefore marks it as held.
    private const string HolderColumn = "ALTER TABLE akka_consensus_voter ADD COLUMN IF NOT EXISTS holder TEXT DEFAULT 'a process of an "
        + "earlier version'";

    // The unique index refuses a second row with the same number. It fences off two processes that run as the same voter.
    private const string JournalTable = """
        CREATE TABLE journal (
          ordering BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
          created BIGINT NOT NULL,
          deleted BOOLEAN NOT NULL,
          persistence_id VARCHAR(255) NOT NULL,
          sequence_number BIGINT NOT NULL,
          message BYTEA NOT NULL,
          tags TEXT,
          manifest TEXT NOT NULL,
          identifier INTEGER NOT NULL,
          writer_uuid TEXT,
          CONSTRAINT journal_rows UNIQUE (persistence_id, sequence_number)
        )
        """;

    private const string UniqueRows = """
        SELECT count(*) FROM pg_index i
        WHERE i.indrelid = to_regclass('journal') AND i.indisunique AND i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL
          AND ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = i.indrelid
            AND a.attnum = ANY (i.indkey::int2[]) ORDER BY 1)
            = ARRAY['persistence_id', 'sequence_number']
        """;

    /// <summary>Refuses a database that does not belong to this voter. An empty database is accepted and becomes this voter's.</summary>
    /// <param name="connection">An open connection.</param>
    /// <param name="database">The database, for messages.</param>
    /// <param name="voter">The voter.</param>
    /// <exception cref="JournalException">The database belongs to another program or another voter.</exception>
    /// <exception cref="JournalCorruptException">A table or index is missing or has changed.</exception>
    public static void RequireOurs(DbConnection connection, string database, string voter)
    {
        if (IsMissing(connection))
        {
            if (Exists(connection, "journal") || Exists(connection, "snapshot"))
            {
                throw new JournalException($"The database '{database}' has the tables of another journal. "
                    + "Name a separate, empty database in akka.consensus.journal.connection-string.");
            }

            return;
        }

        if (Owner(connection) is not { } name)
            throw JournalFailures.Damaged(database, "it does not record its owner");
        if (name != voter)
        {
            throw new JournalException($"The database '{database}' is the journal of the voter '{name}', and this is '{voter}'. "
                + "Every voter needs a database of its own. Correct akka.consensus.journal.connection-string, or this node's "
                + "name, node-id or group. A voter that replaces another under a new node-id needs an empty database.");
        }

        if (!Exists(connection, "journal"))
            throw JournalFailures.Damaged(database, "the table of its rows is missing");
        if (connection.Query(UniqueRows) is not > 0L)
            throw JournalFailures.Damaged(database, "its unique index on (persistence_id, sequence_number) is missing");
    }

    /// <summary>Refuses a database that lacks rows known to have been on disk.</summary>
    /// <exception cref="JournalCorruptException">Rows are missing.</exception>
    public static void RequireRows(DbConnection connection, string database, HighWaterMark mark)
    {
        if (!IsMissing(connection))
            MarkedRows.Require(database, mark, LastRows(connection));
        else if (mark.Found.Count > 0)
            throw JournalFailures.Damaged(database, $"it is empty, but '{mark.Path}' records that it had rows");
    }

    /// <summary>
    /// Creates the tables in an empty database, and records the new holder. Writing this every time proves that the server accepts a commit
    /// now, not only at the first vote.
    /// </summary>
    /// <returns>The former holder, if it did not release the database; otherwise null.</returns>
    /// <exception cref="DbException">The server did not accept the commit.</exception>
    public static string? TakeOver(DbConnection connection, string voter, string holder)
    {
        using var transaction = connection.BeginTransaction();
        if (IsMissing(connection))
        {
            connection.Query(VoterTable);
            CreateJournal(connection);
        }

        connection.Query(HolderColumn);
        var former = connection.Query("SELECT holder FROM akka_consensus_voter") as string;
        connection.Query("INSERT INTO akka_consensus_voter (voter, holder) VALUES ($1, $2) ON CONFLICT (voter) DO UPDATE SET holder = "
            + "excluded.holder",
            voter, holder);
        transaction.Commit();
        return former;
    }

    /// <summary>Creates an empty journal.</summary>
    public static void CreateJournal(DbConnection connection) => connection.Query(JournalTable);

    /// <summary>The voter to which the database belongs; null for none.</summary>
    public static string? Owner(DbConnection connection) =>
        IsMissing(connection) ? null : connection.Query("SELECT string_agg(voter, ', ') FROM akka_consensus_voter") as string;

    /// <summary>Records another voter. A holder can no longer write, and the database still counts as not released.</summary>
    public static void ChangeOwner(DbConnection connection, string voter)
    {
        connection.Query(HolderColumn);
        connection.Query("UPDATE akka_consensus_voter SET voter = $1, holder = holder || ' (replaced)'", voter);
    }

    /// <summary>Reads the holder in a transaction that writes, so that a standby refuses it, and its commit waits like any other.</summary>
    /// <remarks>
    /// A row lock is written to the WAL. Unlike an update, it leaves no dead row for the fence to scan, and the holder's connections do not
    /// wait for one another.
    /// </remarks>
    /// <returns>The process that holds the database; null for none.</returns>
    public static string? LockHolder(DbConnection connection, int? seconds)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT holder FROM akka_consensus_voter FOR SHARE";
        command.CommandTimeout = seconds ?? command.CommandTimeout;
        using var reader = command.ExecuteReader();
        var holder = reader.Read() ? reader[0] as string : null;

        // The commit follows the row. This waits for it, and throws on a timeout, which closing the reader would ignore.
        reader.NextResult();
        return holder;
    }

    /// <summary>Releases the database, if this process still holds it.</summary>
    public static void Release(DbConnection connection, string holder, int seconds) =>
        connection.QueryWithin(seconds, "UPDATE akka_consensus_voter SET holder = NULL WHERE holder = $1", holder);

    /// <summary>Whether a table exists.</summary>
    public static bool Exists(DbConnection connection, string table) =>
        connection.Query("SELECT to_regclass($1)::text", table) is not null;

    private static bool IsMissing(DbConnection connection) => !Exists(connection, "akka_consensus_voter");

    private static List<(string PersistenceId, long Number)> LastRows(DbConnection connection) =>
        connection.Rows<string, long>("SELECT persistence_id, max(sequence_number) FROM journal GROUP BY persistence_id");
}
