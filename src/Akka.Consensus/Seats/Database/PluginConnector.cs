using System.Data.Common;
using System.Reflection;
using Akka.Actor.Setup;
using Akka.Configuration;

namespace Akka.Consensus.Seats.Database;

/// <summary>Connects to a plugin's database as Akka.Persistence.Sql does: through linq2db. Thread-safe.</summary>
/// <remarks>Both are loaded by name, so that only the applications that use them need them.</remarks>
internal sealed class PluginConnector
{
    private const BindingFlags Direct = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic
        | BindingFlags.DoNotWrapExceptions;

    private static readonly Version OldestPlugin = new(1, 5, 73);

    private readonly object? _dataOptions;

    // The type of the driver's connections; null until one was opened.
    private volatile Type? _driver;

    /// <param name="plugin">The plugin's own section.</param>
    /// <param name="setup">May contain <c>DataOptions</c>, which replace the section's connection string.</param>
    /// <exception cref="ConsensusConfigurationException">Akka.Persistence.Sql is missing, or too old.</exception>
    public PluginConnector(Config plugin, ActorSystemSetup setup)
    {
        RequireVersion(PluginType("SqlPersistence").Assembly.GetName().Version!);
        IsJournal = !plugin.GetString("class", "").Contains("SqlSnapshotStore", StringComparison.Ordinal);
        var defaults = PluginType("SqlPersistence").GetField(IsJournal ? "DefaultJournalConfiguration" : "DefaultSnapshotConfiguration");
        Owner = IsJournal ? "the journal plugin" : "the snapshot plugin";
        Settings = plugin.WithFallback((Config)defaults!.GetValue(null)!);
        _dataOptions = FindDataOptions(setup, Settings.GetString("plugin-id"));
        Provider = (_dataOptions is null ? Settings.GetString("provider-name") : ProviderOf(_dataOptions)) ?? "";
        ConnectionString = _dataOptions is null ? Settings.GetString("connection-string") ?? "" : null;
    }

    /// <summary>False for the snapshot store.</summary>
    public bool IsJournal { get; }

    /// <summary>The plugin, for messages.</summary>
    public string Owner { get; }

    /// <summary>The plugin's section with its defaults.</summary>
    public Config Settings { get; }

    /// <summary>The name of linq2db's provider.</summary>
    public string Provider { get; }

    /// <summary>Null if the application has given <c>DataOptions</c>.</summary>
    public string? ConnectionString { get; }

    /// <summary>Null unless the application has given <c>DataOptions</c> that have a connection string.</summary>
    public string? ConnectionStringOfOptions => Property(Property(_dataOptions, "ConnectionOptions"), "ConnectionString") as string;

    /// <summary>Our package does not reference the plugin, so NuGet cannot enforce its version.</summary>
    /// <exception cref="ConsensusConfigurationException">The plugin is too old.</exception>
    public static void RequireVersion(Version plugin)
    {
        if (plugin < OldestPlugin)
        {
            throw new ConsensusConfigurationException($"Akka.Persistence.Sql {plugin.ToString(3)} is not supported. Reference the package "
                + $"Akka.Persistence.Sql, {OldestPlugin} or later, in your application. It also works with an older "
                + "Akka.Persistence.Sql.Hosting.");
        }
    }

    /// <summary>Whether both plugins are known to use the same database.</summary>
    public bool SharesDatabase(PluginConnector other) =>
        ConnectionString == other.ConnectionString && Equals(_dataOptions, other._dataOptions);

    /// <summary>Runs statements on an open connection, and closes it.</summary>
    /// <exception cref="IOException">A statement has failed.</exception>
    public T Use<T>(TimedConnection connection, Func<DbConnection, T> use)
    {
        try
        {
            using (connection)
                return connection.Run(TimedConnection.LongestCall, use);
        }
        catch (Exception failure) when (failure is not ConsensusConfigurationException)
        {
            throw Explain(failure);
        }
    }

    /// <param name="connectionString">Null for the <c>DataOptions</c>.</param>
    /// <exception cref="IOException">The database cannot be reached.</exception>
    /// <exception cref="ConsensusConfigurationException">The provider, the driver or the connection string cannot work.</exception>
    public TimedConnection Open(string? connectionString)
    {
        if (ConnectionMistakes.FindStrayPassword(Owner, ConnectionString) is { } stray)
            throw new ConsensusConfigurationException(stray);
        var type = Load("LinqToDB.Data.DataConnection, linq2db");
        var timed = new TimedConnection();
        try
        {
            object[] arguments = [connectionString is null ? _dataOptions! : OptionsFor(connectionString)];

            // linq2db 5 has only the property.
            var open = type.GetMethod("OpenDbConnection", Type.EmptyTypes) ?? type.GetProperty("Connection")?.GetMethod
                ?? throw new MissingMethodException(type.Name, "OpenDbConnection");
            timed.Open(() => (IDisposable)Activator.CreateInstance(type, Direct, binder: null, arguments, culture: null)!, owner =>
            {
                var connection = (DbConnection)open.Invoke(owner, Direct, binder: null, [], culture: null)!;
                _driver = connection.GetType();
                return connection;
            });
            return timed;
        }
        catch (Exception failure) when (failure is not ConsensusConfigurationException)
        {
            timed.Dispose();

            // linq2db itself loads the driver by reflection.
            var cause = failure is TargetInvocationException { InnerException: { } inner } ? inner : failure;
            if (ConnectionMistakes.Find(cause, Owner, Provider, ConnectionString) is { } mistake)
                throw new ConsensusConfigurationException(mistake);
            throw Explain(cause);
        }
    }

    public IOException Explain(Exception cause) =>
        new($"The database of {Owner} cannot be used ({ConnectionMistakes.WordsOf(cause)}).", cause);

    /// <summary>Closes the pooled connections of a connection string that was opened before. It neither connects nor throws.</summary>
    public void ClearPool(string connectionString) => TryClear(() =>
    {
        using var connection = (DbConnection)Activator.CreateInstance(_driver!, connectionString)!;
        ClearPoolOf(connection);
    });

    /// <summary>The same for the application's pool. With <c>DataOptions</c>, only a connection tells which pool that is.</summary>
    public void ClearPoolOfApplication() => TryClear(() => Use(Open(ConnectionString), connection =>
    {
        ClearPoolOf(connection);
        return Done.Instance;
    }));

    /// <summary>The pool stays as it is if the server is away, or the driver differs. The next failed write tries again.</summary>
    private static void TryClear(Action clear)
    {
        try
        {
            clear();
        }
        catch (Exception failure) when (failure is IOException or DbException or ConsensusConfigurationException
            or TargetInvocationException or MemberAccessException)
        {
        }
    }

    /// <summary>Each driver has this static method, but Npgsql's does not find the pool of a data source.</summary>
    private static void ClearPoolOf(DbConnection connection)
    {
        var type = connection.GetType();
        var source = type.GetProperty("NpgsqlDataSource", Direct)?.GetValue(connection);
        if (source?.GetType().GetMethod("Clear", Direct, Type.EmptyTypes) is { } clear)
            clear.Invoke(source, []);
        else
            type.GetMethod("ClearPool", [type])?.Invoke(null, [connection]);
    }

    /// <summary>Builds <c>DataOptions</c> by the same call as the plugin, so that it works with the same versions of linq2db.</summary>
    private object OptionsFor(string connectionString)
    {
        const string Name = "UseConnectionString";
        var (options, extensions) = (Load("LinqToDB.DataOptions, linq2db"), Load("LinqToDB.DataOptionsExtensions, linq2db"));
        var configure = extensions.GetMethod(Name, [options, typeof(string), typeof(string)])
            ?? throw new MissingMethodException(extensions.Name, Name);
        return configure.Invoke(null, [Activator.CreateInstance(options), LinqName(Provider), connectionString])!;
    }

    // The plugin accepts these names of linq2db 5, which linq2db 6 has dropped.
    private static string LinqName(string provider) => provider switch
    {
        "MySql.Official" => "MySql.Data.MySqlClient",
        "MySql.5.7" or "MySql.8.0" => "MySql",
        _ => provider,
    };

    private static object? FindDataOptions(ActorSystemSetup setup, string pluginId)
    {
        object?[] arguments = [pluginId, null];
        if (Find("MultiDataOptionsSetup") is { } several)
            several.GetType().GetMethod("TryGetDataOptionsFor")!.Invoke(several, arguments);
        return arguments[1] ?? Property(Find("DataOptionsSetup"), "DataOptions");

        object? Find(string name)
        {
            var get = typeof(ActorSystemSetup).GetMethod(nameof(ActorSystemSetup.Get))!.MakeGenericMethod(PluginType($"Config.{name}"));
            var option = get.Invoke(setup, []);
            return Property(option, "HasValue") is true ? Property(option, "Value") : null;
        }
    }

    private static string? ProviderOf(object dataOptions)
    {
        var connection = Property(dataOptions, "ConnectionOptions");
        return (Property(Property(connection, "DataProvider"), "Name") ?? Property(connection, "ProviderName")) as string;
    }

    private static object? Property(object? of, string name) => of?.GetType().GetProperty(name, Direct)!.GetValue(of);

    private static Type PluginType(string name) => Load($"Akka.Persistence.Sql.{name}, Akka.Persistence.Sql");

    private static Type Load(string name) => Type.GetType(name) ?? throw new ConsensusConfigurationException(
        $"The type '{name}' is missing. Reference the package Akka.Persistence.Sql, {OldestPlugin} or later, in your application.");
}
