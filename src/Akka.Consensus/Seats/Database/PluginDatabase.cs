using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>The few statements that Akka.Persistence.Sql cannot express, on the database of one of its plugins. Thread-safe.</summary>
/// <remarks>
/// Each method blocks, and throws an <see cref="IOException"/> if the database cannot be reached. It throws a
/// <see cref="ConsensusConfigurationException"/> if the provider is unknown, or the connection string is invalid.
/// </remarks>
internal sealed class PluginDatabase
{
    /// <summary>Begins each persistence id of a voter.</summary>
    public const string Prefix = "akka-consensus/";

    private const int ScanSeconds = 10;

    private readonly PluginConnector _connector;
    private readonly PluginDialect? _dialect;
    private readonly bool _assumeDurable;

    // Whether the voter has pools of its own on a server.
    private volatile bool _hasOwnPool;

    private PluginDatabase(PluginConnector connector, bool assumeDurable)
    {
        (_connector, _dialect, _assumeDurable) = (connector, PluginDialect.Find(connector.Provider), assumeDurable);
        Pool = new PluginPool(connector, own: null);
    }

    /// <summary>The pool of the voter's plugin. It is the application's until <see cref="VoterConnectionString"/> creates one.</summary>
    public PluginPool Pool { get; private set; }

    /// <inheritdoc cref="PluginConnector.Owner"/>
    public string Owner => _connector.Owner;

    /// <summary>Whether the provider is one whose database can be asked.</summary>
    public bool IsKnown => _dialect is not null;

    public bool IsServer => Dialect is not SqliteDialect;

    public DurabilityCheck Durability => new(Dialect, _assumeDurable);

    private JournalNames Names =>
        _connector.IsJournal ? JournalNames.Of(_connector.Settings) : JournalNames.OfSnapshots(_connector.Settings);

    private PluginDialect Dialect => _dialect ?? throw new ConsensusConfigurationException(
        $"The provider-name of {Owner} is '{_connector.Provider}'. A voter needs PostgreSQL, SqlServer, MySql, MySqlConnector "
        + "or SQLite.MS, because it cannot tell whether other databases sync each commit.");

    /// <summary>Reads a plugin's settings, without connecting.</summary>
    /// <param name="plugin">The journal's or the snapshot store's own section, with or without the plugin's defaults.</param>
    /// <param name="setup">May contain the plugin's <c>DataOptions</c>.</param>
    /// <param name="assumeDurable">Whether the operator vouches for the database.</param>
    /// <exception cref="ConsensusConfigurationException">Akka.Persistence.Sql is missing, or too old.</exception>
    public static PluginDatabase Of(Config plugin, ActorSystemSetup setup, bool assumeDurable = false) =>
        new(new PluginConnector(plugin, setup), assumeDurable);

    /// <summary>The warnings about two plugins' databases. A finding on both is given once, because they are usually the same.</summary>
    public static IEnumerable<string> Warnings(PluginDatabase journal, PluginDatabase snapshots, Func<PluginDatabase, string?> find)
    {
        var (ofJournal, ofSnapshots) = (find(journal), find(snapshots));
        if (ofJournal is not null)
            yield return $"The database of {journal.Owner} {ofJournal}";
        if (ofSnapshots is not null && ofSnapshots != ofJournal)
            yield return $"The database of {snapshots.Owner} {ofSnapshots}";
    }

    /// <summary>Refuses a database that could lose a commit. Switches SQLite to WAL mode.</summary>
    /// <exception cref="JournalException">The database does not sync each commit, or is a standby.</exception>
    public void RequireDurable()
    {
        if (Use(connection => Dialect.FindSeatObstacle(connection) ?? Durability.FindLoss(connection)) is { } problem)
            throw new JournalException($"The database of {Owner} {problem}");
    }

    /// <summary>Refuses a journal table that would accept a second row with the same number, or half of a write.</summary>
    /// <exception cref="JournalException">The table lacks the unique index, or has no transactions.</exception>
    /// <exception cref="IOException">The table is missing. A migration that runs beside the application may still create it.</exception>
    public void RequireUniqueIndex()
    {
        var table = JournalNames.Of(_connector.Settings);
        RequireTable(table);
        if (Use(connection => FindFault(connection, table)) is { } problem)
            throw new JournalException($"The table {Dialect.NameOf(table)} of {Owner} {problem}");
    }

    /// <summary>Seats have no tags, but the plugin deletes no row of the journal unless it can delete from that table too.</summary>
    /// <exception cref="IOException">The table is missing.</exception>
    public void RequireTagTable()
    {
        if (JournalNames.Of(_connector.Settings) is { TagTable: { } tags } journal)
            RequireTable(journal with { Table = tags });
    }

    /// <summary>Whether the database has no table that this user can see. False if it does not tell.</summary>
    public bool IsEmpty()
    {
        try
        {
            return Use(connection => connection.Query(Dialect.FindAnyTable)) is null;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Whether the table has a row whose persistence id begins with this text, which begins with <see cref="Prefix"/>.</summary>
    public bool HasRows(string persistenceIdPrefix) => FindIds(persistenceIdPrefix).Count > 0;

    /// <summary>Whether the journal has an event of this serializer. No index helps, so it may time out.</summary>
    public bool HasRowsOf(DbConnection connection, int serializer) => connection.Query(Dialect.FindTable(Names)) is not null
        && connection.QueryWithin(ScanSeconds, Dialect.HasEventOf(Names, serializer)) is 1 or 1L;

    /// <summary>The table's persistence ids that begin with this text, which begins with <see cref="Prefix"/>.</summary>
    public List<string> FindIds(string persistenceIdPrefix)
    {
        var table = Names;
        var sql = Dialect.ListIds(table);
        var rows = Use(connection => connection.Query(Dialect.FindTable(table)) is null ? [] : connection.Rows<string, string>(sql));
        return [.. rows.Select(row => row.First).Where(found => found.StartsWith(persistenceIdPrefix, StringComparison.Ordinal))];
    }

    /// <summary>Prepares direct statements on the plugin's table, without connecting.</summary>
    /// <param name="prefix">Precedes each persistence id.</param>
    /// <param name="keepsConnection">See <see cref="DirectTable.KeepsConnection"/>.</param>
    /// <param name="serializer">The plugin's serializer of bytes.</param>
    public DirectTable OpenTable(string prefix, bool keepsConnection, Akka.Serialization.Serializer serializer)
    {
        // A connection that is kept must not take the only one of the pool.
        var unpooled = _connector.ConnectionString is { } given ? $"{Dialect.Adapt(given)};{Dialect.VoterPool};Pooling=false" : null;
        return new DirectTable(_connector, unpooled, new CheckStatement(Dialect, Names, prefix), Pool)
        {
            UsesPool = unpooled is null || (_hasOwnPool && !keepsConnection),
            KeepsConnection = keepsConnection,
            Deserialize = serializer.FromBinary<byte[]>,
        };
    }

    /// <summary>The connection string for the voter's own plugins, which has a pool of its own; null with <c>DataOptions</c>.</summary>
    /// <remarks>The other methods use that pool from now on, so that they leave no connection in the application's.</remarks>
    /// <param name="isJournal">The journal's pool keeps its connection. That also separates it from the pool of the snapshots.</param>
    public string? VoterConnectionString(bool isJournal)
    {
        if (_connector.ConnectionString is not { } given)
            return null;

        // Of two values for a key, each driver takes the last.
        var limit = PluginPool.HasOneConnection(given) ? "" : Dialect.LimitPool(idle: isJournal ? 1 : 0);
        var plain = $"{Dialect.Adapt(given)};{Dialect.VoterPool}{limit}";
        plain = _connector.Use(_connector.Open($"{plain};Pooling=false"), Dialect.KeepAlive) + plain;
        var own = Dialect.GuardedConnection(plain) is { } guarded && Accepts(guarded + Dialect.NamePool(0)) ? guarded : plain;

        // SQLite has no limit on connections, but its pool must be cleared too, because it keeps the file open.
        Pool = new PluginPool(_connector, [.. Enumerable.Range(0, PluginPool.Count).Select(pool => own + Dialect.NamePool(pool))])
        {
            ClearsWhenIdle = IsServer,
        };
        _hasOwnPool = IsServer;
        return Pool.ConnectionStringOf(0);
    }

    /// <inheritdoc cref="PluginConnector.SharesDatabase"/>
    public bool SharesDatabase(PluginDatabase other) => _connector.SharesDatabase(other._connector);

    /// <inheritdoc cref="DurabilityCheck.FindRisk"/>
    /// <param name="table">Lends its connection; null to use another one.</param>
    public string? FindLossRisk(DirectTable? table = null) =>
        _assumeDurable ? null : table is null ? Use(Durability.FindRisk) : table.Query(Durability.FindRisk);

    /// <inheritdoc cref="PluginDialect.FindOutageRisk"/>
    public string? FindOutageRisk() => Use(Dialect.FindOutageRisk);

    /// <inheritdoc cref="PluginDialect.FindShortColumn"/>
    public ShortColumn? FindShortColumn() => Use(connection => Dialect.FindShortColumn(connection, Names));

    /// <summary>Runs statements on a connection like those of the plugin.</summary>
    public T Use<T>(Func<DbConnection, T> use) => _connector.Use(_hasOwnPool ? Pool.Open()
        : _connector.Open(_connector.ConnectionString is { } given ? Dialect.Adapt(given) + Dialect.CheckSuffix : null), use);

    private void RequireTable(JournalNames table)
    {
        if (Use(connection => connection.Query(Dialect.FindTable(table))) is null)
        {
            throw new IOException($"The table {Dialect.NameOf(table)} of {Owner} does not exist, or this user may not see it."
                + (_connector.Settings.GetBoolean("auto-initialize") ? "" : " Create it, or turn on the plugin's auto-initialize "
                    + "(CreateTables, with AddConsensus). If the application creates it, it must do that before the host starts, between "
                    + "Build() and Run()."));
        }
    }

    private string? FindFault(DbConnection connection, JournalNames table)
    {
        string[] key = [table.PersistenceId, table.SequenceNumber];
        var isUnique = connection.Rows<string, string>(Dialect.ListUniqueColumns(table)).GroupBy(row => row.First, row => row.Second)
            .Any(index => index.ToHashSet(StringComparer.OrdinalIgnoreCase).SetEquals(key));
        return Dialect.FindTableFault(connection, table) ?? (isUnique ? null
            : "has no unique index on persistence id and sequence number, so two processes could take the same seat. Create it: "
            + Dialect.CreateUniqueIndex(table));
    }

    private bool Accepts(string connectionString)
    {
        try
        {
            return _connector.Use(_connector.Open(connectionString), _ => true);
        }
        catch (Exception failure) when (failure is ConsensusConfigurationException
            or IOException { InnerException: DbException { SqlState: not null, IsTransient: false } })
        {
            return false;
        }
    }
}
