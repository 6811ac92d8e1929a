using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>SQL Server and Azure SQL.</summary>
/// <remarks>Only <c>.ci/long sqlserver</c> runs these statements, so list each one in SqlServerDialectSpec, which parses it.</remarks>
internal sealed class SqlServerDialect(string provider) : PluginDialect
{
    public const string ReadUpdateability = "SELECT CAST(DATABASEPROPERTYEX(DB_NAME(), 'Updateability') AS nvarchar(128))";
    public const string ReadDelayedDurability = $"SELECT delayed_durability_desc {OfThisDatabase}";
    public const string DisableDelayedDurability = "ALTER DATABASE CURRENT SET DELAYED_DURABILITY = DISABLED";
    public const string ReadSnapshotReads = $"SELECT CAST(is_read_committed_snapshot_on AS int) {OfThisDatabase}";
    public const string EnableSnapshotReads = "ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT ON";

    // In Azure SQL Database, DB_ID() may differ from the id in sys.databases.
    private const string OfThisDatabase = "FROM sys.databases WHERE name = DB_NAME()";

    private const string SetLevel = "SET IMPLICIT_TRANSACTIONS OFF; SET TRANSACTION ISOLATION LEVEL READ COMMITTED";

    private static readonly string[] Both =
        ["Microsoft.Data.SqlClient.SqlConnection, Microsoft.Data.SqlClient", "System.Data.SqlClient.SqlConnection, System.Data.SqlClient"];

    public override string[] Drivers => provider.StartsWith("System.", StringComparison.Ordinal) ? Both[1..] : Both;

    public override ColumnTypes Types =>
        new("bigint IDENTITY PRIMARY KEY", "bigint", "int", "bit", size => $"nvarchar({size})", "varbinary(max)") { Time = "datetime2" };

    public override string Rollback => "IF @@TRANCOUNT > 0 ROLLBACK";

    // After a failed login, a pool would repeat the error for up to 60 s without trying, and so prolong an outage.
    public override string Adapt(string connectionString) => $"{connectionString};PoolBlockingPeriod=NeverBlock";

    public override string Quote(string name) => $"[{name}]";

    // Without XACT_ABORT, the statements after a failed one would run and commit.
    public override string Transaction(string statements) => $"{SetLevel}; SET XACT_ABORT ON; BEGIN TRANSACTION; {statements}; COMMIT";

    public override string Read(string query) => $"{SetLevel}; {query}";

    public override object SnapshotTime(DateTime time) => time;

    public override string UniqueConstraintOf(JournalNames table) => $"UQ_{table.Table}";

    public override string IndexOf(string columns) => $"IX_{columns}";

    public override string FindAnyTable => "SELECT TOP 1 1 FROM sys.tables WHERE is_ms_shipped = 0";

    public override string FindTable(JournalNames table) => $"SELECT OBJECT_ID(N{Literal(NameOf(table))})";

    // With IGNORE_DUP_KEY, the insert of a duplicate succeeds without a row.
    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT i.name, COL_NAME(c.object_id, c.column_id)
        FROM sys.indexes i JOIN sys.index_columns c ON c.object_id = i.object_id AND c.index_id = i.index_id
        WHERE i.object_id = OBJECT_ID(N{Literal(NameOf(table))}) AND i.is_unique = 1 AND i.is_disabled = 0 AND i.has_filter = 0
          AND i.ignore_dup_key = 0 AND c.key_ordinal > 0
        """;

    // The length is -1 for varbinary(max), and that of a pointer for image.
    public string ReadPayloadLimit(JournalNames table) => $"""
        SELECT CAST(max_length AS bigint), CASE is_nullable WHEN 1 THEN 'NULL' ELSE 'NOT NULL' END FROM sys.columns
        WHERE object_id = OBJECT_ID(N{Literal(NameOf(table))}) AND name = N{Literal(table.Payload)}
          AND TYPE_NAME(system_type_id) = 'varbinary' AND max_length > 0
        """;

    public string WidenPayload(JournalNames table, string nullability) =>
        $"ALTER TABLE {NameOf(table)} ALTER COLUMN {Quote(table.Payload)} varbinary(max) {nullability}";

    public override ShortColumn? FindShortColumn(DbConnection connection, JournalNames table) =>
        ShortColumnOf(connection, table, ReadPayloadLimit(table), nullability => WidenPayload(table, nullability));

    public override string? FindLoss(DbConnection connection, bool assumeDurable) => Text(connection, ReadDelayedDurability) is "FORCED"
        ? $"must sync every commit, but its delayed durability is FORCED. Change that: {DisableDelayedDurability}"
        : null;

    public override string? FindSeatObstacle(DbConnection connection)
    {
        if (Text(connection, ReadUpdateability) is "READ_ONLY")
            return $"is read-only, as a secondary replica is. {UsePrimary}";

        // Without row versions, the parts of one statement see different moments.
        return Text(connection, ReadSnapshotReads) is "0"
            ? "has READ_COMMITTED_SNAPSHOT off. Replicas would then report lost commits falsely, and a paused one would block the reads of "
            + $"all others. Change that while no other connection is open: {EnableSnapshotReads}"
            : null;
    }
}
