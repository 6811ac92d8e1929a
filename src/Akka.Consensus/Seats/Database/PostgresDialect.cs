using System.Data.Common;
using System.Text;

namespace Akka.Consensus.Seats.Database;

/// <summary>PostgreSQL, through Npgsql.</summary>
internal sealed class PostgresDialect : PluginDialect
{
    /// <summary>Whether the votes are prepared transactions.</summary>
    public bool IsPrepared { get; init; }

    public override string VoterPool => $"{Application};Minimum Pool Size=0;No Reset On Close=true";

    public override string HasStandby =>
        "CASE WHEN current_setting('synchronous_standby_names', true) <> '' OR pg_is_in_recovery() THEN 1 ELSE 0 END";

    public override string LimitPool(int idle) => $";Maximum Pool Size=1;Minimum Pool Size={idle}";

    // Npgsql fails to set this option on a Unix socket.
    public override string KeepAlive(DbConnection connection) =>
        connection.DataSource.StartsWith("tcp://", StringComparison.Ordinal) ? $"Tcp Keepalive Time={KeepAliveSeconds};" : "";

    // Npgsql multiplexes only asynchronous statements, and refuses the others. The key is not added blindly, since a driver may drop it.
    public override string Adapt(string connectionString) => connectionString.Contains("Multiplexing", StringComparison.OrdinalIgnoreCase)
        ? $"{connectionString};Multiplexing=false"
        : connectionString;

    // A proxy may send an update and a query to two servers. The server's defaults could make the updates of one row abort each other, or
    // hide the warning of a cancelled commit. Behind a pooler, only a transaction's own settings last.
    public override string UpdateAndSelect(string table, string change, string row, string query) => $"""
        BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL client_min_messages = warning;
        WITH updated AS (UPDATE {table} SET {change} WHERE {row} RETURNING 1) SELECT (SELECT COUNT(*) FROM updated), {query};
        COMMIT
        """;

    public override string FindAnyTable =>
        "SELECT 1 FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema') LIMIT 1";

    public override string FindTable(JournalNames table) => $"SELECT to_regclass({Literal(NameOf(table))})::text";

    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT i.indexrelid::text, coalesce(a.attname::text, '')
        FROM pg_index i CROSS JOIN generate_series(0, i.indnkeyatts - 1) part
        LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[part]
        WHERE i.indrelid = to_regclass({Literal(NameOf(table))}) AND i.indisunique AND i.indisvalid AND i.indpred IS NULL
        """;

    public override string? FindSeatObstacle(DbConnection connection) => connection.Query("SELECT pg_is_in_recovery()") is true
        ? "is on a standby server. Connect to the primary. A failover is safe only to a synchronous standby."
        : null;

    public override string? FindLoss(DbConnection connection, bool assumeDurable) =>
        PostgresChecks.FindLoss(connection, assumeDurable, IsPrepared);

    public override string? FindLossRisk(DbConnection connection) => PostgresChecks.FindLossRisk(connection);

    public override string? FindTableFault(DbConnection connection, JournalNames table) =>
        Text(connection, $"SELECT relpersistence::text FROM pg_class WHERE oid = to_regclass({Literal(NameOf(table))})") is "u"
            ? $"is unlogged, so a crash of the server empties it. Change that: ALTER TABLE {NameOf(table)} SET LOGGED"
            : null;

    // The uncommitted row of a paused process would block its successor's row.
    public override string GuardedConnection(string connectionString)
    {
        var given = new DbConnectionStringBuilder { ConnectionString = connectionString }.TryGetValue("Options", out var options)
            ? options : Environment.GetEnvironmentVariable("PGOPTIONS");
        var guarded = new StringBuilder(connectionString);
        DbConnectionStringBuilder.AppendKeyValuePair(guarded, "Options", $"{given} -c idle_in_transaction_session_timeout=10s".Trim());
        return guarded.ToString();
    }
}
