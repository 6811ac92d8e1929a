using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>SQLite, through Microsoft.Data.Sqlite.</summary>
internal sealed class SqliteDialect : PluginDialect
{
    public const string Provider = "SQLite.MS";

    private const long SynchronousFull = 2;

    public override string[] Drivers => ["Microsoft.Data.Sqlite.SqliteConnection, Microsoft.Data.Sqlite"];

    public override ColumnTypes Types =>
        new("INTEGER NOT NULL PRIMARY KEY AUTOINCREMENT", "INTEGER", "INTEGER", "Bit", length => $"NVarChar({length})", "VarBinary");

    // The driver waits 150 ms before it tries a busy file again. SQLite itself begins with 1 ms.
    public override string TuneSession => "PRAGMA busy_timeout = 1000";

    public override string OwnSuffix(Type driver) => "";

    // A pooled connection would keep the file open.
    public override string Adapt(string connectionString) => $"{connectionString};Pooling=false";

    // SQLite takes an unknown name in double quotes for a text, which would look like a damaged row.
    public override string Quote(string name) => $"`{name}`";

    public override string Transaction(string statements) => $"BEGIN IMMEDIATE; {statements}; COMMIT";

    // SQLite has no schemas, and linq2db ignores the name.
    public override string NameOf(JournalNames table) => Quote(table.Table);

    public override string FindAnyTable => "SELECT 1 FROM sqlite_master WHERE type = 'table' LIMIT 1";

    public override string FindTable(JournalNames table) => $"SELECT 1 FROM pragma_table_info({Literal(table.Table)})";

    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT i.name, coalesce(c.name, '') FROM pragma_index_list({Literal(table.Table)}) i, pragma_index_info(i.name) c
        WHERE i."unique" AND NOT i.partial
        """;

    public override string? FindLoss(DbConnection connection, bool assumeDurable)
    {
        if (IsOnNetwork(connection.DataSource))
        {
            return assumeDurable ? null : $"is the file '{connection.DataSource}' on a network share. SQLite needs WAL mode to keep each "
                + $"commit, and that does not work across hosts. Use a local disk, or a database server. {DurabilityCheck.WaiverHint}";
        }

        // With a rollback journal, FULL does not sync the journal's deletion, so a power failure may undo the last commit.
        var (mode, synchronous) = (connection.Query("PRAGMA journal_mode=WAL"), connection.Query("PRAGMA synchronous"));
        if (mode is "memory")
        {
            return "is in memory, so no other replica could open it, and a restart would lose its votes. Name a file in the connection "
                + "string. For one process without a database, as in a test, call WithConsensusForDevelopment.";
        }

        return mode is "wal" && synchronous is long and >= SynchronousFull ? null
            : $"must be a file that syncs every commit, but its journal_mode is '{mode}' and synchronous is {synchronous}. Name a file "
            + "on a local disk in the connection string.";
    }

    // On Windows, DriveInfo takes only paths with a drive letter. Elsewhere it describes the file system of any path.
    private static bool IsOnNetwork(string file) => Path.IsPathRooted(file)
        && (file.StartsWith(@"\\", StringComparison.Ordinal) || new DriveInfo(file).DriveType == DriveType.Network);
}
