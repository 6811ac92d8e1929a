using System.Data.Common;
using System.Globalization;

namespace Akka.Consensus.Seats.Database;

/// <summary>What <see cref="PluginDatabase"/> must ask differently on each kind of database.</summary>
/// <remarks>A finding completes a sentence that begins with the database or the table, and includes the remedy.</remarks>
internal abstract class PluginDialect
{
    protected const string Application = "Application Name=akka-consensus";
    protected const string UsePrimary = "Connect to the primary, and never fail over to an asynchronous replica, which may lack votes.";

    /// <summary>Firewalls and NAT gateways forget a connection that is idle for some minutes, and then drop its packets.</summary>
    protected const int KeepAliveSeconds = 10;

    private const int SecondsPerYear = 365 * 24 * 3600;

    /// <summary>Connection settings that give the voter a pool of its own, without idle connections or a reset for each use.</summary>
    public abstract string VoterPool { get; }

    /// <summary>Follows the connection string for the statements of <see cref="PluginDatabase"/> that do not use that pool.</summary>
    public virtual string CheckSuffix => "";

    /// <summary>An expression that is 1 for <see cref="Core.Seats.CheckRows.HasStandby"/>, where a cancelled commit succeeds.</summary>
    public virtual string HasStandby => "0";

    /// <returns>Null for an unknown provider.</returns>
    public static PluginDialect? Find(string provider)
    {
        return provider is "SQLite.MS" ? new SqliteDialect()
            : Has("PostgreSQL") || Has("Npgsql") ? new PostgresDialect()
            : Has("MySql") || Has("MariaDB") ? new MySqlDialect(hasApplicationName: Has("MySqlConnector"))
            : Has("SqlServer") || Has("SqlClient") ? new SqlServerDialect()
            : null;

        bool Has(string name) => provider.Contains(name, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Follows <see cref="VoterPool"/>, and limits it to one connection, of which <paramref name="idle"/> stay open.</summary>
    /// <remarks>
    /// Npgsql closes all connections of a pool if the server refuses a further one. No statement waits for a connection while it has one,
    /// so the limit cannot cause a deadlock.
    /// </remarks>
    public virtual string LimitPool(int idle) => $";Max Pool Size=1;Min Pool Size={idle}";

    /// <summary>Ends the connection string of one of the voter's pools, and replaces the application's connection lifetime.</summary>
    /// <remarks>A driver has a pool for each distinct setting, and a lifetime of years has no other effect. 0 is no limit.</remarks>
    public virtual string NamePool(int pool) => $";Connection Lifetime={pool * SecondsPerYear}";

    /// <summary>Turns on TCP keepalives. It precedes the application's connection string, which may have a value of its own.</summary>
    /// <param name="connection">Shows the driver and the transport.</param>
    public virtual string KeepAlive(DbConnection connection) => "";

    public virtual string Quote(string name) => $"\"{name}\"";

    public virtual string NameOf(JournalNames table) => (table.Schema is null ? "" : $"{Quote(table.Schema)}.") + Quote(table.Table);

    /// <summary>The application's connection string, without what keeps blocking statements from running.</summary>
    public virtual string Adapt(string connectionString) => connectionString;

    /// <summary>Updates a row, and selects on the same server. The first result is the number of such rows.</summary>
    /// <param name="table">The quoted table.</param>
    /// <param name="change">The assignment.</param>
    /// <param name="row">The condition of the row.</param>
    /// <param name="query">A query without its first word.</param>
    public virtual string UpdateAndSelect(string table, string change, string row, string query) =>
        $"UPDATE {table} SET {change} WHERE {row}; SELECT (SELECT COUNT(*) FROM {table} WHERE {row}), {query}";

    /// <summary>A query that has a value only if the table exists.</summary>
    public abstract string FindTable(JournalNames table);

    /// <summary>A query that has a value only if the database has a table, other than those of the system.</summary>
    public abstract string FindAnyTable { get; }

    /// <summary>A query for the index and the column of each part of a key that is unique among all rows.</summary>
    public abstract string ListUniqueColumns(JournalNames table);

    /// <summary>A query for the persistence ids that may be a voter's.</summary>
    public string ListIds(JournalNames table)
    {
        // LIKE cannot use the index under most of PostgreSQL's collations. This range can, and contains our ids under each of them.
        var id = Quote(table.PersistenceId);
        return $"SELECT DISTINCT {id}, '' FROM {NameOf(table)} WHERE {id} > 'akka-cons' AND {id} < 'akka-cont'";
    }

    /// <summary>A query that is 1 if the journal has an event of this serializer, and otherwise 0.</summary>
    public string HasEventOf(JournalNames table, int serializer) => string.Create(CultureInfo.InvariantCulture,
        $"SELECT CASE WHEN EXISTS (SELECT 1 FROM {NameOf(table)} WHERE {Quote(table.Serializer!)} = {serializer}) THEN 1 ELSE 0 END");

    /// <summary>The payload column, if it holds fewer bytes than a piece may have; otherwise null.</summary>
    public virtual ShortColumn? FindShortColumn(DbConnection connection, JournalNames table) => null;

    public string CreateUniqueIndex(JournalNames table) =>
        $"CREATE UNIQUE INDEX {Quote($"{table.Table}_unique")} ON {NameOf(table)} "
        + $"({Quote(table.PersistenceId)}, {Quote(table.SequenceNumber)})";

    /// <summary>Why the database cannot hold seats, although it may keep its commits; null if it can.</summary>
    public virtual string? FindSeatObstacle(DbConnection connection) => null;

    /// <inheritdoc cref="DurabilityCheck.FindLoss"/>
    /// <param name="connection">The database.</param>
    /// <param name="assumeDurable">Whether the operator vouches for its storage.</param>
    public abstract string? FindLoss(DbConnection connection, bool assumeDurable);

    /// <inheritdoc cref="DurabilityCheck.FindRisk"/>
    public virtual string? FindLossRisk(DbConnection connection) => null;

    public virtual string? FindTableFault(DbConnection connection, JournalNames table) => null;

    /// <summary>A setting with which one process can block the seats of others.</summary>
    public virtual string? FindOutageRisk(DbConnection connection) => null;

    /// <summary>The connection string with a limit for open transactions; null if it cannot contain one.</summary>
    public virtual string? GuardedConnection(string connectionString) => null;

    /// <param name="connection">The database.</param>
    /// <param name="table">The table.</param>
    /// <param name="readLimit">A query for the payload column's capacity and nullability. It has no row if there is no limit.</param>
    /// <param name="widen">The statement that removes the limit, given the nullability.</param>
    protected ShortColumn? ShortColumnOf(DbConnection connection, JournalNames table, string readLimit, Func<string, string> widen) =>
        connection.Rows<long, string>(readLimit) is [var (capacity, nullability)] && capacity < PieceRange.PieceBytes
            ? new ShortColumn($"{Quote(table.Payload)} of the table {NameOf(table)}", (int)capacity, widen(nullability))
            : null;

    protected static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    protected static string? Text(DbConnection connection, string sql) =>
        connection.Query(sql) is { } value ? Convert.ToString(value, CultureInfo.InvariantCulture) : null;
}
