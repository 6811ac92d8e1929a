using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>Checks the database of a plugin of Akka.Persistence.Sql, and creates its tables. Thread-safe.</summary>
/// <remarks>
/// Each method blocks, and throws an <see cref="IOException"/> if the database cannot be reached. It throws a
/// <see cref="ConsensusConfigurationException"/> if the provider is unknown, or the connection string is invalid.
/// </remarks>
/// <param name="link">Reaches the database.</param>
/// <param name="assumeDurable">Whether the operator vouches for the database.</param>
internal sealed class PluginDatabase(DatabaseLink link, bool assumeDurable)
{
    /// <summary>Begins each persistence id of a voter.</summary>
    public const string Prefix = "akka-consensus/";

    private const int ScanSeconds = 10;

    public PluginConnector Connector => link.Connector;

    /// <summary>Whether the provider is one whose database can be asked.</summary>
    public bool IsKnown => PluginDialect.Find(Connector.Provider) is not null;

    public DurabilityCheck Durability => new(Dialect, assumeDurable);

    /// <summary>Whether the database had no table at all before <see cref="EnsureTable"/> created one.</summary>
    public bool WasEmpty { get; private set; }

    private string Owner => Connector.Owner;

    private JournalNames Names => Connector.Names;

    private PluginDialect Dialect => Connector.Dialect;

    /// <summary>Reads a plugin's settings, without connecting. Each call then uses a connection like those of the plugin.</summary>
    public static PluginDatabase Of(Config plugin, bool isJournal, ActorSystemSetup setup, bool assumeDurable = false) =>
        new(new DatabaseLink(new PluginConnector(plugin, isJournal, setup)), assumeDurable);

    /// <summary>Refuses a database that could lose a commit. Switches SQLite to WAL mode.</summary>
    /// <exception cref="JournalException">The database does not sync each commit, or is a standby.</exception>
    public void RequireDurable()
    {
        if (Use(connection => Dialect.FindSeatObstacle(connection) ?? Durability.FindLoss(connection)) is { } problem)
            throw new JournalException($"The database of {Owner} {problem}");
    }

    /// <summary>Creates the table, or its unique index, if that is missing and the plugin's auto-initialize is on.</summary>
    /// <inheritdoc cref="RequireTable" path="/exception"/>
    public void EnsureTable()
    {
        if (Connector.Settings.GetBoolean("auto-initialize", true))
        {
            if (!Exists(Names))
                CreateTables();
            else if (Connector.IsJournal && !Use(HasUniqueIndex))
                Create(Dialect.Commit(Dialect.CreateUniqueIndex(Names)), isThere: () => Use(HasUniqueIndex));
        }

        RequireTable();
    }

    /// <summary>Also refuses a journal table that would accept a second row with the same number, or half of a write.</summary>
    /// <exception cref="JournalException">The journal table lacks the unique index, or has no transactions.</exception>
    /// <exception cref="IOException">The table is missing. A migration that runs beside the application may still create it.</exception>
    public void RequireTable()
    {
        if (!Exists(Names))
        {
            throw new IOException($"The table {Dialect.NameOf(Names)} of {Owner} does not exist, or this user may not see it. Create it, "
                + "or turn on the plugin's auto-initialize. If the application creates it, it must do that before the host starts, and "
                + "before it uses a lock.");
        }

        if (Connector.IsJournal && Use(FindFault) is { } problem)
            throw new JournalException($"The table {Dialect.NameOf(Names)} of {Owner} {problem}");
    }

    /// <summary>Whether the table has a row whose persistence id begins with this text, which begins with <see cref="Prefix"/>.</summary>
    public bool HasRows(string persistenceIdPrefix) => FindIds(persistenceIdPrefix).Count > 0;

    /// <summary>Whether voters with the former store <c>plugin</c> have formed a group with this name.</summary>
    /// <remarks>A leader stores its ballot first. The other roles' rows may be those of a bootstrap that never completed.</remarks>
    public bool HasGroup(string group, bool countsSeats = false) => FindIds($"{Prefix}{group}/").Exists(id =>
        id.StartsWith($"{Prefix}{group}/#seat", StringComparison.Ordinal) ? countsSeats
            : id.EndsWith($"/{group}-proposer", StringComparison.Ordinal));

    /// <summary>Whether the journal has an event of this serializer. No index helps, so it may time out.</summary>
    public bool HasRowsOf(DbConnection connection, int serializer) => connection.Query(Dialect.FindTable(Names)) is not null
        && connection.Query(Dialect.HasEventOf(Names, serializer), ScanSeconds) is 1 or 1L;

    /// <inheritdoc cref="DurabilityCheck.FindRisk"/>
    public string? FindLossRisk() => !assumeDurable && Use(Durability.FindRisk) is { } risk ? $"The database of {Owner} {risk}" : null;

    /// <inheritdoc cref="PluginDialect.FindShortColumn"/>
    public ShortColumn? FindShortColumn() => Use(connection => Dialect.FindShortColumn(connection, Names));

    public T Use<T>(Func<DbConnection, T> use) => link.Use(use);

    private List<string> FindIds(string prefix) => !Exists(Names) ? []
        : [.. link.Execute(new Sql(Dialect.Read(Dialect.ListIds(Names)))).Select(row => (string)row[0])
            .Where(id => id.StartsWith(prefix, StringComparison.Ordinal))];

    private bool Exists(JournalNames table) => Use(connection => connection.Query(Dialect.FindTable(table))) is not null;

    private void CreateTables()
    {
        WasEmpty |= Use(connection => connection.Query(Dialect.FindAnyTable)) is null;
        foreach (var (table, sql) in new TableDefinitions(Dialect).Of(Names).Where(each => !Exists(each.Table)))
            Create(sql, isThere: () => Exists(table));
    }

    private void Create(string sql, Func<bool> isThere)
    {
        try
        {
            link.Execute(new Sql(sql));
        }
        catch (IOException failure)
        {
            // Replicas that start together race for it.
            if (isThere())
                return;
            throw new IOException($"The tables of {Owner} cannot be created ({ConnectionMistakes.WordsOf(failure.GetBaseException())}). "
                + "Correct that, or create the tables yourself and turn off the plugin's auto-initialize. If your application has a "
                + "table of the same name, give the plugin other table names.", failure);
        }
    }

    private bool HasUniqueIndex(DbConnection connection) =>
        connection.Rows<string, string>(Dialect.ListUniqueColumns(Names)).GroupBy(row => row.First, row => row.Second)
            .Any(index => index.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals([Names.PersistenceId, Names.SequenceNumber]));

    private string? FindFault(DbConnection connection) => Dialect.FindTableFault(connection, Names) ?? (HasUniqueIndex(connection) ? null
        : "has no unique index on persistence id and sequence number, so two processes could take the same seat. Create it: "
        + Dialect.CreateUniqueIndex(Names));
}
