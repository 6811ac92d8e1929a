using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>MySQL and MariaDB.</summary>
internal sealed class MySqlDialect(string provider) : PluginDialect
{
    private const string Flush = "innodb_flush_log_at_trx_commit";
    private const string FindLogReader = "SELECT 1 FROM information_schema.processlist WHERE command LIKE 'Binlog Dump%' LIMIT 1";
    private const string ReadReplication =
        "SHOW GLOBAL STATUS WHERE variable_name = 'Slaves_connected' OR variable_name LIKE 'Rpl_semi_sync%'";

    // The server's default could be READ UNCOMMITTED. A binary log of statements would refuse READ COMMITTED.
    private const string SetLevel = "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ";
    private const string Connector = "MySqlConnector";

    private static readonly string[] Both =
        [$"{Connector}.MySqlConnection, {Connector}", "MySql.Data.MySqlClient.MySqlConnection, MySql.Data"];

    // Where the provider names neither, linq2db prefers MySql.Data too.
    public override string[] Drivers => provider.Contains(Connector, StringComparison.Ordinal) ? Both[..1] : [Both[1], Both[0]];

    public override ColumnTypes Types =>
        new("BIGINT AUTO_INCREMENT PRIMARY KEY", "BIGINT", "INT", "BOOLEAN", length => $"VARCHAR({length})", "LONGBLOB");

    // Otherwise each query about the server would leave a transaction open.
    public override string TuneSession => "SET autocommit = 1";

    // MySql.Data implements this option with a call that only Windows has.
    public override string OwnDefaults(string given, Type driver) => driver.Namespace is Connector ? $"Keepalive={KeepAliveSeconds};" : "";

    public override string OwnSuffix(Type driver) => driver.Namespace is Connector ? base.OwnSuffix(driver) : "";

    public override string Quote(string name) => $"`{name}`";

    // A schema is a database here, and linq2db ignores the name.
    public override string NameOf(JournalNames table) => Quote(table.Table);

    public override string Transaction(string statements) => $"{SetLevel}; START TRANSACTION; {statements}; COMMIT";

    // A failed statement then leaves no transaction open. The commits matter only on a server without autocommit.
    public override string Commit(string statement) => $"{statement}; COMMIT";

    public override string Read(string query) => $"{SetLevel}; {query}; COMMIT";

    // Deleting a row that does not exist locks its gap, so two voters would deadlock.
    public override string Replace(string existing, string row) => Commit($"REPLACE {row}");

    public override string UniqueConstraintOf(JournalNames table) => table.PersistenceId;

    public override string FindAnyTable => "SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() LIMIT 1";

    public override string FindTable(JournalNames table) => $"SELECT 1 FROM information_schema.tables WHERE {Is(table)}";

    // A key on the first characters of a column would refuse rows of other persistence ids.
    public override string ListUniqueColumns(JournalNames table) => $"""
        SELECT CAST(index_name AS CHAR), CAST(IF(sub_part IS NULL, coalesce(column_name, ''), '') AS CHAR)
        FROM information_schema.statistics WHERE {Is(table)} AND non_unique = 0
        """;

    public override ShortColumn? FindShortColumn(DbConnection connection, JournalNames table) => ShortColumnOf(connection, table, $"""
        SELECT CAST(character_octet_length AS SIGNED), IF(is_nullable = 'YES', 'NULL', 'NOT NULL') FROM information_schema.columns
        WHERE {Is(table)} AND column_name = {Literal(table.Payload)} AND character_octet_length > 0
        """, nullability => $"ALTER TABLE {NameOf(table)} MODIFY {Quote(table.Payload)} LONGBLOB {nullability}");

    // A reader of Aurora sets only the second.
    public override string? FindSeatObstacle(DbConnection connection) =>
        IsOn(connection, "read_only") || IsOn(connection, "innodb_read_only") ? $"is read-only, as a replica is. {UsePrimary}" : null;

    // MariaDB's 3 syncs more often than 1.
    public override string? FindLoss(DbConnection connection, bool assumeDurable) =>
        !assumeDurable && Variable(connection, Flush) is not (null or "1" or "3") and var flush
            ? $"must sync every commit, but {Flush} is {flush}. Set it to 1 in the server's configuration. {DurabilityCheck.WaiverHint}"
            : null;

    public override string? FindLossRisk(DbConnection connection) =>
        IsOn(connection, "log_bin") ? FindUnsyncedLog(connection) ?? FindAsynchronousReplica(connection) : null;

    public override string? FindTableFault(DbConnection connection, JournalNames table) => Text(connection,
        $"SELECT engine FROM information_schema.tables WHERE {Is(table)} AND engine <> 'InnoDB'") is { } engine
        ? $"has the engine {engine}, but a voter needs InnoDB's transactions. Change it: ALTER TABLE {NameOf(table)} ENGINE = InnoDB"
        : null;

    // With a binary log, InnoDB syncs only the prepared transaction. A recovery rolls that back unless the binary log has it.
    private static string? FindUnsyncedLog(DbConnection connection) =>
        Variable(connection, Flush) is not "3" && Variable(connection, "sync_binlog") is not (null or "1") and var sync
            ? $"has a binary log, but sync_binlog is {sync}. A power failure can undo its last commits, and then {DurabilityCheck.Harm}. "
            + $"Set sync_binlog to 1 in the server's configuration. {DurabilityCheck.WaiverHint}"
            : null;

    // MariaDB counts its replicas for every user. MySQL shows them only as processes, and only with the privilege PROCESS. Neither tells
    // a replica from another reader of the binary log.
    private static string? FindAsynchronousReplica(DbConnection connection)
    {
        var status = connection.Rows<string, string>(ReadReplication).ToDictionary(StringComparer.OrdinalIgnoreCase);
        if ((Has("Rpl_semi_sync_master_status") && Has("Rpl_semi_sync_master_clients"))
            || (Has("Rpl_semi_sync_source_status") && Has("Rpl_semi_sync_source_clients")))
            return null;
        var hasReplica = status.ContainsKey("Slaves_connected") ? Has("Slaves_connected") : connection.Query(FindLogReader) is not null;
        return !hasReplica ? null
            : "has replicas, or other readers of its binary log, and none is synchronous. A failover to one of them can lose votes, and "
            + $"then {DurabilityCheck.Harm}. Turn on semisynchronous replication. {DurabilityCheck.ReplicaHint}";

        bool Has(string name) => status.GetValueOrDefault(name) is not (null or "0" or "OFF");
    }

    // SELECT would fail on a compatible server that lacks the variable.
    private static string? Variable(DbConnection connection, string name) =>
        connection.Rows<string, string>($"SHOW VARIABLES WHERE variable_name = {Literal(name)}") is [var (_, value)] ? value : null;

    private static bool IsOn(DbConnection connection, string name) => Variable(connection, name) is not (null or "0" or "OFF");

    private static string Is(JournalNames table) => $"table_schema = DATABASE() AND table_name = {Literal(table.Table)}";
}
