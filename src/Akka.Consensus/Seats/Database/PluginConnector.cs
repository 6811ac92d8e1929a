using System.Data.Common;
using System.Reflection;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Seats.Database;

/// <summary>Connects to the database of a plugin of Akka.Persistence.Sql, without the plugin. Thread-safe.</summary>
internal sealed class PluginConnector
{
    /// <summary>The key of a section that no plugin reads, whose value says where the application has named that database.</summary>
    public const string OwnerKey = "consensus-owner";

    private readonly DbDataSource? _source;
    private readonly DataOptionsSource? _options;

    /// <param name="plugin">The plugin's own section, with or without its defaults.</param>
    /// <param name="isJournal">False for the snapshot store.</param>
    /// <param name="setup">May contain <c>DataOptions</c>, which replace the section's connection string.</param>
    /// <param name="source">Replaces both; null for none.</param>
    public PluginConnector(Config plugin, bool isJournal, ActorSystemSetup setup, DbDataSource? source = null)
    {
        (IsJournal, _source) = (isJournal, source);
        Owner = source is not null ? "the data source"
            : plugin.GetString(OwnerKey, isJournal ? "the journal plugin" : "the snapshot plugin");
        Settings = JournalNames.MappingOf(plugin, isJournal) == "default" ? plugin : plugin.WithFallback(SqlPlugin.DefaultsOf(isJournal));
        if (source is not null)
        {
            using var unopened = source.CreateConnection();
            Provider = unopened is Microsoft.Data.Sqlite.SqliteConnection ? SqliteDialect.Provider : unopened.GetType().FullName!;
            return;
        }

        var usualId = isJournal ? "akka.persistence.journal.sql" : "akka.persistence.snapshot-store.sql";
        _options = DataOptionsSource.Find(setup, plugin.GetString("plugin-id", usualId));
        Provider = (_options is null ? plugin.GetString("provider-name") : _options.Provider) ?? "";
        ConnectionString = _options is null ? plugin.GetString("connection-string") ?? "" : null;
    }

    /// <summary>False for the snapshot store.</summary>
    public bool IsJournal { get; }

    /// <summary>Where the connections come from, for messages.</summary>
    public string Owner { get; }

    /// <summary>The plugin's section.</summary>
    public Config Settings { get; }

    /// <summary>The name of linq2db's provider, or of the driver.</summary>
    public string Provider { get; }

    /// <summary>Null if only the application can create connections, through its data source or its <c>DataOptions</c>.</summary>
    public string? ConnectionString { get; }

    /// <summary>The connection string of those, if they show one.</summary>
    public string? ConnectionStringOfSource => _source?.ConnectionString ?? _options?.ConnectionString;

    /// <summary>What has that connection string, for messages.</summary>
    public string SourceName => _options is null ? Owner : "DataOptions";

    public JournalNames Names => field ??= JournalNames.Of(Settings, IsJournal);

    /// <exception cref="ConsensusConfigurationException">The provider is unknown.</exception>
    public PluginDialect Dialect => field ??= PluginDialect.Find(Provider) ?? throw new ConsensusConfigurationException(
        $"The provider-name of {Owner} is '{Provider}'. A voter needs PostgreSQL, SqlServer, MySql, MySqlConnector or SQLite.MS, because "
        + "it cannot tell whether other databases sync each commit. The name is case-sensitive.");

    /// <summary>Whether both plugins are known to use the same database.</summary>
    public bool SharesDatabase(PluginConnector other) =>
        (ConnectionString, _options, _source) == (other.ConnectionString, other._options, other._source);

    /// <param name="isOwn">Whether to bypass the application's pool. That needs a <see cref="ConnectionString"/>.</param>
    /// <param name="closing">Ends the wait.</param>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    /// <exception cref="ConsensusConfigurationException">The provider, the driver or the connection string cannot work.</exception>
    public TimedConnection Open(bool isOwn, CancellationToken closing = default)
    {
        if (ConnectionMistakes.FindStrayPassword(Owner, ConnectionString) is { } stray)
            throw new ConsensusConfigurationException(stray);
        var (timed, dialect) = (new TimedConnection(), Dialect);
        try
        {
            timed.Open(() => _options?.CreateOwner() ?? _source?.CreateConnection() ?? Create(dialect, isOwn), Open, closing);
            return timed;
        }
        catch (Exception failure)
        {
            timed.Dispose();
            if (failure is ConsensusConfigurationException || closing.IsCancellationRequested)
                throw;
            var cause = failure is TargetInvocationException { InnerException: { } inner } ? inner : failure;
            if (ConnectionMistakes.Find(cause, Owner, Provider, ConnectionString) is { } mistake)
                throw new ConsensusConfigurationException(mistake);
            if (ConnectionMistakes.FindMissingFolder(cause, Owner, ConnectionString ?? ConnectionStringOfSource) is { } missing)
                throw new ConsensusConfigurationException(missing);
            throw Explain(cause);
        }
    }

    public IOException Explain(Exception cause, string remedy = "") =>
        new($"The database of {Owner} cannot be used ({ConnectionMistakes.WordsOf(cause)}).{remedy}", cause);

    private DbConnection Open(IDisposable owner)
    {
        if (owner is not DbConnection connection)
            return DataOptionsSource.Open(owner);

        // A data source may be able to get its token only asynchronously.
        if (_source is null)
            connection.Open();
        else
            connection.OpenAsync().GetAwaiter().GetResult();
        return connection;
    }

    private DbConnection Create(PluginDialect dialect, bool isOwn)
    {
        var driver = dialect.Drivers.Select(Type.GetType).FirstOrDefault(type => type is not null)
            ?? throw new ConsensusConfigurationException(
                $"The driver of '{Provider}' is missing. Reference its package, {dialect.Drivers[0].Split(", ")[1]}.");
        var given = dialect.Adapt(ConnectionString!);

        // Of two values for a key, each driver takes the last.
        var complete = isOwn ? $"{dialect.OwnDefaults(given, driver)}{given}{dialect.OwnSuffix(driver)};Pooling=false" : given;
        return (DbConnection)Activator.CreateInstance(driver, complete)!;
    }
}
