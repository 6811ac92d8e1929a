using System.Data.Common;
using System.Globalization;

namespace Akka.Consensus.Seats.Database;

/// <summary>The connection settings and the SQL that differ between the kinds of database.</summary>
/// <remarks>A finding completes a sentence that begins with the database or the table, and includes the remedy.</remarks>
internal abstract class PluginDialect
{
    protected const string Application = "akka-consensus";
    protected const string UsePrimary = "Connect to the primary, and never fail over to an asynchronous replica, which may lack votes.";

    /// <summary>Firewalls and NAT gateways forget a connection that is idle for some minutes, and then drop its packets.</summary>
    protected const int KeepAliveSeconds = 10;

    /// <summary>The types of the drivers' connections, with their assemblies. The first that the application has is used.</summary>
    public abstract string[] Drivers { get; }

    public abstract ColumnTypes Types { get; }

    /// <summary>An expression for <see cref="Core.Seats.CheckRows.IsStandby"/>.</summary>
    public virtual string IsStandby => "0";

    /// <summary>Sets up a connection of our own; null if that needs nothing.</summary>
    public virtual string? TuneSession => null;

    /// <summary>Ends the transactions of seats whose commit has not arrived; null if a server runs only complete texts.</summary>
    public virtual string? EndAbandoned => null;

    public virtual string Rollback => "ROLLBACK";

    /// <returns>Null for an unknown provider.</returns>
    public static PluginDialect? Find(string provider)
    {
        return provider is SqliteDialect.Provider ? new SqliteDialect()
            : Has("PostgreSQL") || Has("Npgsql") ? new PostgresDialect()
            : Has("MySql") || Has("MariaDB") ? new MySqlDialect(provider)
            : Has("SqlServer") || Has("SqlClient") ? new SqlServerDialect(provider)
            : null;

        bool Has(string name) => provider.Contains(name, StringComparison.Ordinal);
    }

    /// <summary>Precedes the application's connection string for a connection of our own, so the application can override it.</summary>
    public virtual string OwnDefaults(string given, Type driver) => "";

    /// <summary>Follows that string.</summary>
    public virtual string OwnSuffix(Type driver) => $";Application Name={Application}";

    public virtual string Quote(string name) => $"\"{name}\"";

    public string Quote(params string[] names) => string.Join(", ", names.Select(Quote));

    public virtual string Literal(bool value) => value ? "1" : "0";

    public virtual string NameOf(JournalNames table) => (table.Schema is null ? "" : $"{Quote(table.Schema)}.") + Quote(table.Table);

    /// <summary>The application's connection string, with what our statements need.</summary>
    public virtual string Adapt(string connectionString) => connectionString;

    /// <summary>Runs statements atomically, and commits them before any that follows, whatever the session's settings are.</summary>
    public abstract string Transaction(string statements);

    /// <summary>The same for one statement.</summary>
    public virtual string Commit(string statement) => Transaction(statement);

    /// <summary>Runs a query on the rows that are committed when it begins, and leaves no transaction open.</summary>
    public virtual string Read(string query) => query;

    /// <summary>One statement that inserts rows into the journal table.</summary>
    public virtual Sql Insert(JournalNames table, EventRows rows)
    {
        List<(string, object)> parameters = [("@created", DateTime.UtcNow.Ticks)];
        var columns = rows.ColumnsOf(table);
        var names = new string[columns.Length];
        var values = rows.Ids.Select((_, row) =>
        {
            // Most columns have one value in all rows, and the drivers look up each parameter by a linear search.
            for (var i = 0; i < columns.Length; i++)
            {
                if (row == 0 || !Equals(columns[i].GetValue(row), columns[i].GetValue(row - 1)))
                    parameters.Add((names[i] = $"@value{parameters.Count}", columns[i].GetValue(row)!));
            }

            return $"({CommonValues(table)}, {string.Join(", ", names)})";
        });
        return new Sql($"{InsertInto(table)} VALUES {string.Join(", ", values)}", [.. parameters]);
    }

    /// <summary>Stores a row in place of an existing one, and commits.</summary>
    /// <param name="existing">The table, and the condition of the existing row.</param>
    /// <param name="row">An insert without its first word.</param>
    public virtual string Replace(string existing, string row) => Transaction($"DELETE FROM {existing}; INSERT {row}");

    public virtual object SnapshotTime(DateTime time) => time.Ticks;

    /// <summary>Updates a row, and selects on the same server. The first result is the number of such rows.</summary>
    /// <param name="table">The quoted table.</param>
    /// <param name="change">The assignment.</param>
    /// <param name="row">The condition of the row.</param>
    /// <param name="query">A query without its first word.</param>
    public virtual string UpdateAndSelect(string table, string change, string row, string query) =>
        Transaction($"UPDATE {table} SET {change} WHERE {row}; SELECT (SELECT COUNT(*) FROM {table} WHERE {row}), {query}");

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
        return $"SELECT DISTINCT {id} FROM {NameOf(table)} WHERE {id} > 'akka-cons' AND {id} < 'akka-cont'";
    }

    /// <summary>A query that is 1 if the journal has an event of this serializer, and otherwise 0.</summary>
    public string HasEventOf(JournalNames table, int serializer) => string.Create(CultureInfo.InvariantCulture,
        $"SELECT CASE WHEN EXISTS (SELECT 1 FROM {NameOf(table)} WHERE {Quote(table.Serializer)} = {serializer}) THEN 1 ELSE 0 END");

    /// <summary>The payload column, if it holds fewer bytes than a piece may have; otherwise null.</summary>
    public virtual ShortColumn? FindShortColumn(DbConnection connection, JournalNames table) => null;

    /// <summary>The plugin's name for the journal's unique constraint; null if it creates an index instead.</summary>
    public virtual string? UniqueConstraintOf(JournalNames table) => null;

    /// <summary>The plugin's name for an index, given the names of its table and its columns.</summary>
    public virtual string IndexOf(string columns) => $"{columns}_idx";

    public string CreateUniqueIndex(JournalNames table) =>
        $"CREATE UNIQUE INDEX {Quote(UniqueConstraintOf(table) ?? $"{table.Table}_uq")} ON {NameOf(table)} "
        + $"({Quote(table.PersistenceId, table.SequenceNumber)})";

    /// <summary>Why the database cannot hold seats, although it may keep its commits; null if it can.</summary>
    public virtual string? FindSeatObstacle(DbConnection connection) => null;

    /// <inheritdoc cref="DurabilityCheck.FindLoss"/>
    /// <param name="connection">The database.</param>
    /// <param name="assumeDurable">Whether the operator vouches for its storage.</param>
    public abstract string? FindLoss(DbConnection connection, bool assumeDurable);

    /// <inheritdoc cref="DurabilityCheck.FindRisk"/>
    public virtual string? FindLossRisk(DbConnection connection) => null;

    public virtual string? FindTableFault(DbConnection connection, JournalNames table) => null;

    /// <summary>The head of an insert. Its columns are those of <see cref="CommonValues"/>, and then those of the rows.</summary>
    protected string InsertInto(JournalNames table)
    {
        string?[] columns =
        [
            table.Deleted, table.Created, table.Tags, table.PersistenceId, table.SequenceNumber, table.Payload, table.Serializer,
            table.Manifest, table.Writer,
        ];
        return $"INSERT INTO {NameOf(table)} ({Quote([.. columns.OfType<string>()])})";
    }

    protected string CommonValues(JournalNames table) => $"{Literal(false)}, @created{(table.Tags is null ? "" : ", ''")}";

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
