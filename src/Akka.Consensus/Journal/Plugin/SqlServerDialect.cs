using System.Data.Common;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>SQL Server and Azure SQL.</summary>
internal sealed class SqlServerDialect : PluginDialect
{
    // The driver sends its reset together with the next statement.
    public override string VoterPool => $"{Application};Min Pool Size=0";

    public override string Quote(string name) => $"[{name}]";

    public override string FindTable(JournalNames table) => $"SELECT OBJECT_ID(N{Literal(NameOf(table))})";

    // With IGNORE_DUP_KEY, the insert of a duplicate succeeds without a row.
    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT i.name, COL_NAME(c.object_id, c.column_id)
        FROM sys.indexes i JOIN sys.index_columns c ON c.object_id = i.object_id AND c.index_id = i.index_id
        WHERE i.object_id = OBJECT_ID(N{Literal(NameOf(table))}) AND i.is_unique = 1 AND i.is_disabled = 0 AND i.has_filter = 0
          AND i.ignore_dup_key = 0 AND c.key_ordinal > 0
        """;

    // In Azure SQL Database, DB_ID() may differ from the id in sys.databases.
    public override string? FindLoss(DbConnection connection) =>
        Text(connection, "SELECT CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS nvarchar(128))") is "READ_ONLY"
            ? $"is read-only, as a secondary replica is. {UsePrimary}"
        : Text(connection, "SELECT delayed_durability_desc FROM sys.databases WHERE name = DB_NAME()") is "FORCED"
            ? "must sync every commit, but its delayed durability is FORCED. Change that: "
            + "ALTER DATABASE CURRENT SET DELAYED_DURABILITY = DISABLED"
        : null;
}
