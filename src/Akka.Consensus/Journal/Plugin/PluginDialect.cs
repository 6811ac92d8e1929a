using System.Data.Common;
using System.Globalization;
using System.Text;
using Akka.Consensus.Journal.Postgres;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>What <see cref="PluginDatabase"/> must ask differently on each kind of database.</summary>
/// <remarks>A finding completes a sentence that begins with the database or the table, and includes the remedy.</remarks>
internal abstract class PluginDialect
{
    private const string Application = "Application Name=akka-consensus";
    private const string UsePrimary = "Connect to the primary, and never fail over to an asynchronous replica, which may lack votes.";

    /// <summary>Connection settings that give the voter a pool of its own, without idle connections or a reset for each use.</summary>
    public abstract string VoterPool { get; }

    /// <summary>Follows the connection string for the statements of <see cref="PluginDatabase"/>.</summary>
    public virtual string CheckSuffix => "";

    /// <returns>Null for an unknown provider.</returns>
    public static PluginDialect? Find(string provider)
    {
        return provider is "SQLite.MS" ? new Sqlite()
            : Has("PostgreSQL") || Has("Npgsql") ? new Postgres()
            : Has("MySql") || Has("MariaDB") ? new MySql(hasApplicationName: Has("MySqlConnector"))
            : Has("SqlServer") || Has("SqlClient") ? new SqlServer()
            : null;

        bool Has(string name) => provider.Contains(name, StringComparison.OrdinalIgnoreCase);
    }

    public virtual string Quote(string name) => $"\"{name}\"";

    public virtual string NameOf(JournalNames table) => (table.Schema is null ? "" : $"{Quote(table.Schema)}.") + Quote(table.Table);

    /// <summary>A query that has a value only if the table exists.</summary>
    public abstract string FindTable(JournalNames table);

    /// <summary>A query for the index and the column of each part of a key that is unique among all rows.</summary>
    public abstract string ListUniqueColumns(JournalNames table);

    /// <summary>Why a commit could be lost; null if it cannot.</summary>
    public abstract string? FindLoss(DbConnection connection);

    public virtual string? FindTableFault(DbConnection connection, JournalNames table) => null;

    public virtual string? FindRisk(DbConnection connection) => null;

    /// <summary>The connection string with a limit for open transactions; null if it cannot contain one.</summary>
    public virtual string? GuardedConnection(string connectionString) => null;

    private static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static string? Text(DbConnection connection, string sql) =>
        connection.Query(sql) is { } value ? Convert.ToString(value, CultureInfo.InvariantCulture) : null;

    private sealed class Sqlite : PluginDialect
    {
        private const long SynchronousFull = 2;

        // The driver has a pool for each spelling of a connection string.
        public override string VoterPool => "";

        // A pooled connection would keep the file open.
        public override string CheckSuffix => ";Pooling=false";

        // SQLite has no schemas, and linq2db ignores the name.
        public override string NameOf(JournalNames table) => Quote(table.Table);

        public override string FindTable(JournalNames table) => $"SELECT 1 FROM pragma_table_info({Literal(table.Table)})";

        public override string ListUniqueColumns(JournalNames table) => $"""
            SELECT i.name, coalesce(c.name, '') FROM pragma_index_list({Literal(table.Table)}) i, pragma_index_info(i.name) c
            WHERE i."unique" AND NOT i.partial
            """;

        // With a rollback journal, FULL does not sync the journal's deletion, so a power failure may undo the last commit.
        public override string? FindLoss(DbConnection connection)
        {
            var (mode, synchronous) = (connection.Query("PRAGMA journal_mode=WAL"), connection.Query("PRAGMA synchronous"));
            return mode is "wal" && synchronous is long and >= SynchronousFull ? null
                : $"must be a file that syncs every commit, but its journal_mode is '{mode}' and synchronous is {synchronous}. Name a file "
                + "on a local disk in its connection-string.";
        }
    }

    private sealed class Postgres : PluginDialect
    {
        public override string VoterPool => $"{Application};Minimum Pool Size=0;No Reset On Close=true";

        public override string FindTable(JournalNames table) => $"SELECT to_regclass({Literal(NameOf(table))})::text";

        public override string ListUniqueColumns(JournalNames table) => $"""
            SELECT i.indexrelid::text, coalesce(a.attname::text, '')
            FROM pg_index i CROSS JOIN generate_series(0, i.indnkeyatts - 1) part
            LEFT JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = i.indkey[part]
            WHERE i.indrelid = to_regclass({Literal(NameOf(table))}) AND i.indisunique AND i.indisvalid AND i.indpred IS NULL
            """;

        public override string? FindLoss(DbConnection connection) => PostgresChecks.FindLoss(connection);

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

    private sealed class MySql(bool hasApplicationName) : PluginDialect
    {
        public override string VoterPool => "Minimum Pool Size=0;Connection Reset=false" + (hasApplicationName ? $";{Application}" : "");

        public override string Quote(string name) => $"`{name}`";

        // A schema is a database here, and linq2db ignores the name.
        public override string NameOf(JournalNames table) => Quote(table.Table);

        public override string FindTable(JournalNames table) => $"SELECT 1 FROM information_schema.tables WHERE {Is(table)}";

        // A key on the first characters of a column would refuse rows of other persistence ids.
        public override string ListUniqueColumns(JournalNames table) => $"""
            SELECT CAST(index_name AS CHAR), CAST(IF(sub_part IS NULL, coalesce(column_name, ''), '') AS CHAR)
            FROM information_schema.statistics WHERE {Is(table)} AND non_unique = 0
            """;

        public override string? FindLoss(DbConnection connection)
        {
            if (Text(connection, "SELECT @@read_only") is not ("0" or "OFF"))
                return $"is read-only, as a replica is. {UsePrimary}";

            // MariaDB's 3 syncs more often than 1.
            var flush = Text(connection, "SELECT @@innodb_flush_log_at_trx_commit");
            return flush is "1" or "3" ? null
                : $"must sync every commit, but innodb_flush_log_at_trx_commit is {flush}. Set it to 1 in the server's configuration.";
        }

        public override string? FindTableFault(DbConnection connection, JournalNames table) => Text(connection,
            $"SELECT engine FROM information_schema.tables WHERE {Is(table)} AND engine <> 'InnoDB'") is { } engine
            ? $"has the engine {engine}, but a voter needs InnoDB's transactions. Change it: ALTER TABLE {NameOf(table)} ENGINE = InnoDB"
            : null;

        // Only MariaDB has these variables.
        public override string? FindRisk(DbConnection connection) =>
            connection.Rows<string, string>("SHOW VARIABLES WHERE variable_name IN "
                + "('idle_transaction_timeout', 'idle_write_transaction_timeout')") is [(_, "0"), (_, "0")]
                ? "never ends an idle transaction. If a host is lost during a write, its open transaction can block the next holder of its "
                + "seat for hours. Set idle_write_transaction_timeout in the server's configuration, for example to 30."
                : null;

        private static string Is(JournalNames table) => $"table_schema = DATABASE() AND table_name = {Literal(table.Table)}";
    }

    private sealed class SqlServer : PluginDialect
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
}
