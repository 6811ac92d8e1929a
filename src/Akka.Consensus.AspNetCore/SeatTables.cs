using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Seats.Database;
using Akka.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Names the database and the tables of the seats, in the settings of Akka.Persistence.Sql. It loads no plugin. The application's
/// persistent actors get the same tables, but in sections of their own. So no call on Akka's builder can move the group.
/// </summary>
/// <param name="Database">The kind of database.</param>
/// <param name="ConnectionString">Null or empty if the application lacks it.</param>
/// <param name="Source">Replaces the connection string; null for none.</param>
internal sealed record SeatTables(ConsensusDatabase Database, string? ConnectionString, DbDataSource? Source = null)
{
    // PostgreSQL cuts names at 63 bytes, and the plugin derives the names of its indexes from those of the tables.
    private const int MaxPrefixLength = 20;

    private const string Journal = "akka.persistence.journal.sql";
    private const string Snapshots = "akka.persistence.snapshot-store.sql";
    private const string SeatsJournal = $"{SettingNames.SeatsPlugin}.journal";
    private const string SeatsSnapshots = $"{SettingNames.SeatsPlugin}.snapshots";

    private string Provider => Database switch
    {
        ConsensusDatabase.PostgreSql => "PostgreSQL",
        ConsensusDatabase.MySql => "MySqlConnector",
        ConsensusDatabase.SqlServer => "SqlServer",
        _ => SqliteDialect.Provider,
    };

    private string VersionedProvider => Database switch
    {
        ConsensusDatabase.PostgreSql => "PostgreSQL.15",
        ConsensusDatabase.MySql => "MySql.8.0.MySqlConnector",
        ConsensusDatabase.SqlServer => "SqlServer.2019.Microsoft",
        _ => SqliteDialect.Provider,
    };

    public static SeatTables Of(DbDataSource? source)
    {
        if (source is null)
            throw new ConsensusConfigurationException("The data source of AddConsensus is null. Register it as a service.");
        var driver = new PluginConnector(Config.Empty, isJournal: true, ActorSystemSetup.Empty, source).Provider;
        var database = PluginDialect.Find(driver) switch
        {
            PostgresDialect => ConsensusDatabase.PostgreSql,
            MySqlDialect => ConsensusDatabase.MySql,
            SqlServerDialect => ConsensusDatabase.SqlServer,
            SqliteDialect => ConsensusDatabase.Sqlite,
            _ => throw new ConsensusConfigurationException($"The data source of AddConsensus creates connections of the type {driver}. "
                + "Use one of Npgsql, MySqlConnector, Microsoft.Data.SqlClient or Microsoft.Data.Sqlite."),
        };
        return new(database, source.ConnectionString, source);
    }

    public void AddTo(AkkaConfigurationBuilder akka, ReplicaOptions replica, Func<string, string> key)
    {
        if (Source is null && string.IsNullOrWhiteSpace(ConnectionString))
        {
            throw new ConsensusConfigurationException("The connection string of AddConsensus is missing. Check its name in the "
                + $"configuration. For one process without a database, as in a test, set {key(nameof(replica.Development))} to true.");
        }

        var prefix = replica.TablePrefix ?? "";
        if (prefix.Length > MaxPrefixLength || prefix is [>= '0' and <= '9', ..]
            || !prefix.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_'))
        {
            throw new ConsensusConfigurationException($"{key(nameof(replica.TablePrefix))} must have at most {MaxPrefixLength} lower-case "
                + "letters, digits or '_', and must not begin with a digit.");
        }

        var settings = new Hocon("").Add("akka.persistence.journal.plugin", Journal)
            .Add("akka.persistence.snapshot-store.plugin", Snapshots);
        foreach (var (journal, snapshots) in new[] { (Journal, Snapshots), (SeatsJournal, SeatsSnapshots) })
        {
            foreach (var (id, type) in new[] { (journal, PluginSections.JournalClass), (snapshots, PluginSections.SnapshotsClass) })
            {
                settings.Add($"{id}.class", $"{type}, {SqlPlugin.Name}").Add($"{id}.plugin-id", id).Add($"{id}.provider-name", Provider)
                    .Add($"{id}.connection-string", Source is null ? ConnectionString : "")
                    .Add($"{id}.auto-initialize", replica.CreateTables ?? true)
                    .Add($"{id}.{PluginConnector.OwnerKey}", journal == SeatsJournal ? "AddConsensus" : null);
            }

            // The journal and the snapshots keep the plugin's names, so that an application which moves here from the separate calls finds
            // its group. Seats have no tags, but the plugin needs that table, which must not be the application's own "tags".
            settings.Add($"{journal}.default.journal.table-name", $"{prefix}journal")
                .Add($"{journal}.default.tag.table-name", $"{prefix}journal_tags")
                .Add($"{snapshots}.default.snapshot.table-name", $"{prefix}snapshot");
        }

        akka.AddHocon(settings.ToConfig(), HoconAddMode.Prepend);
        HostSetup.Of(akka).AddDefaults(new Hocon("akka.consensus.journal")
            .Add("journal-plugin-id", SeatsJournal).Add("snapshot-plugin-id", SeatsSnapshots).ToConfig());
        if (Source is not null)
            akka.AddSetup(new SeatDataSourceSetup(Source));
    }

    /// <summary>Gives the data source to the plugins of persistent actors, unless the application has given them a database.</summary>
    public void LendSource(AkkaConfigurationBuilder akka)
    {
        var config = akka.Configuration.Value;
        var plugins = Array.FindAll([Journal, Snapshots], id => config.GetString($"{id}.connection-string") is null or "");
        if (Source is not null)
            PluginDataOptions.Add(akka, Source, VersionedProvider, plugins);
    }
}
