using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>PostgreSQL, through Npgsql.</summary>
internal sealed class PostgresDialect : PluginDialect
{
    // The server's settings could hide the warning of a cancelled commit. Behind a pooler, only a transaction's own settings last.
    private const string ShowWarnings = "set_config('client_min_messages', 'warning', true)";

    private static readonly string[] Columns = ["@ids", "@numbers", "@payloads", "@serializers", "@manifests", "@writers"];

    // The insert into the last table, which is the only one for most instances.
    private volatile Tuple<JournalNames, string>? _insert;

    /// <summary>Whether the votes are prepared transactions.</summary>
    public bool IsPrepared { get; init; }

    public override string[] Drivers => ["Npgsql.NpgsqlConnection, Npgsql"];

    public override ColumnTypes Types => new("bigserial PRIMARY KEY", "bigint", "integer", "boolean", _ => "text", "bytea");

    public override string IsStandby => "CASE WHEN pg_is_in_recovery() THEN 1 ELSE 0 END";

    // PostgreSQL would plan for each range of numbers. Without knowing the stream, it may prefer to read the whole table.
    public override string TuneSession => """
        SELECT set_config(name, CASE name WHEN 'plan_cache_mode' THEN 'force_generic_plan' ELSE 'off' END, false)
        FROM pg_settings WHERE name IN ('plan_cache_mode', 'enable_seqscan')
        """;

    // The server runs each statement as it arrives. If the sender is lost or paused before the commit, no idle timeout applies, and the row
    // blocks its number. Ending that session is as safe as any lost connection, and its sender has timed out by then.
    public override string EndAbandoned => $"""
        SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
        WHERE application_name = '{Application}' AND usename = session_user AND datname = current_database()
          AND backend_xid IS NOT NULL AND wait_event = 'ClientRead' AND xact_start < now() - interval '{Sql.UsualSeconds} s'
        """;

    // Npgsql fails to set this option on a Unix socket.
    public override string OwnDefaults(string given, Type driver)
    {
        var options = new DbConnectionStringBuilder { ConnectionString = given };
        var hosts = options.TryGetValue("Host", out var host) || options.TryGetValue("Server", out host) ? $"{host}" : "";
        return hosts.AsSpan().ContainsAny('/', '\\', '@') ? "" : $"Tcp Keepalive Time={KeepAliveSeconds};";
    }

    public override string Literal(bool value) => value ? "true" : "false";

    // Npgsql multiplexes only asynchronous statements, and refuses the others. The key is not added blindly, since a driver may drop it.
    public override string Adapt(string connectionString) => connectionString.Contains("Multiplexing", StringComparison.OrdinalIgnoreCase)
        ? $"{connectionString};Multiplexing=false"
        : connectionString;

    // The server's default level could make the updates of one row abort each other. The name is for EndAbandoned.
    public override string Transaction(string statements) =>
        $"BEGIN ISOLATION LEVEL READ COMMITTED; SET LOCAL application_name = '{Application}'; {statements}; COMMIT";

    /// <summary>Its text is the same for any number of rows.</summary>
    public override Sql Insert(JournalNames table, EventRows rows)
    {
        var columns = rows.ColumnsOf(table);
        if (_insert is not { } insert || !ReferenceEquals(insert.Item1, table))
        {
            _insert = insert = new(table, $"{InsertInto(table)} SELECT {CommonValues(table)}, * "
                + $"FROM unnest({string.Join(", ", Columns[..columns.Length])}) WHERE (SELECT {ShowWarnings}) IS NOT NULL");
        }

        var parameters = new (string, object)[columns.Length + 1];
        parameters[^1] = ("@created", DateTime.UtcNow.Ticks);
        for (var i = 0; i < columns.Length; i++)
            parameters[i] = (Columns[i], columns[i]);
        return new Sql(insert.Item2, parameters) { IsFrequent = true };
    }

    // A proxy may send an update and a query to two servers.
    public override string UpdateAndSelect(string table, string change, string row, string query) => Transaction(
        "SET LOCAL client_min_messages = warning; "
        + $"WITH updated AS (UPDATE {table} SET {change} WHERE {row} RETURNING 1) SELECT (SELECT COUNT(*) FROM updated), {query}");

    // The plugin does not quote these names.
    public override string UniqueConstraintOf(JournalNames table) => $"{table.Table}_uq".ToLowerInvariant();

    public override string IndexOf(string columns) => base.IndexOf(columns).ToLowerInvariant();

    public override string FindAnyTable =>
        "SELECT 1 FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema') LIMIT 1";

    public override string FindTable(JournalNames table) => $"SELECT to_regclass({Literal(NameOf(table))})::text";

    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT i.indexrelid::text, coalesce(a.attname::text, '')
        FROM pg_index i CROSS JOIN generate_series(0, i.indnkeyatts - 1) part
        LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[part]
        WHERE i.indrelid = to_regclass({Literal(NameOf(table))}) AND i.indisunique AND i.indisvalid AND i.indpred IS NULL
        """;

    public override string? FindSeatObstacle(DbConnection connection) => !CommitWatch.CanWatch(connection)
        ? $"is reached through a {connection.GetType().Name}, which hides the warning of a cancelled commit. Give the seats an "
            + $"NpgsqlDataSource, with {nameof(SeatDataSourceSetup)}."
        : connection.Query("SELECT pg_is_in_recovery()") is true
            ? "is on a standby server. Connect to the primary. A failover is safe only to a synchronous standby."
            : null;

    public override string? FindLoss(DbConnection connection, bool assumeDurable) =>
        PostgresChecks.FindLoss(connection, assumeDurable, IsPrepared);

    public override string? FindLossRisk(DbConnection connection) => PostgresChecks.FindLossRisk(connection);

    public override string? FindTableFault(DbConnection connection, JournalNames table) =>
        Text(connection, $"SELECT relpersistence::text FROM pg_class WHERE oid = to_regclass({Literal(NameOf(table))})") is "u"
            ? $"is unlogged, so a crash of the server empties it. Change that: ALTER TABLE {NameOf(table)} SET LOGGED"
            : null;
}
