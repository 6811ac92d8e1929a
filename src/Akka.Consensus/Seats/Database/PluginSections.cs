using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>Finds the two plugins of Akka.Persistence.Sql that the settings name, or else the application's default ones.</summary>
internal static class PluginSections
{
    public const string JournalClass = "Akka.Persistence.Sql.Journal.SqlWriteJournal";
    public const string SnapshotsClass = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore";

    /// <summary>How seats reach the two tables. With a data source, the plugins only name them, and are optional.</summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public static (string Name, PluginConnector Journal, PluginConnector Snapshots) OfSeats(Config config, ActorSystemSetup setup,
        JournalSettings settings)
    {
        var source = setup.Get<SeatDataSourceSetup>().Value?.DataSource;
        var (id, journal, snapshots) = Find(config, settings, isOptional: source is not null);
        return (source is null ? id : "the data source", new(journal, isJournal: true, setup, source),
            new(snapshots, isJournal: false, setup, source));
    }

    /// <summary>The journal's id, and the sections of both plugins.</summary>
    /// <param name="config">The ActorSystem's configuration.</param>
    /// <param name="settings">May name the plugins.</param>
    /// <param name="isOptional">Whether the section is empty for a default plugin of another kind.</param>
    /// <exception cref="ConsensusConfigurationException">One of them is not that of Akka.Persistence.Sql.</exception>
    public static (string JournalId, Config Journal, Config Snapshots) Find(Config config, JournalSettings settings,
        bool isOptional = false)
    {
        var (journal, snapshots) = (IdOf(settings.JournalPluginId, "journal"), IdOf(settings.SnapshotPluginId, "snapshot-store"));
        return (journal, SectionOf(journal, JournalClass, "journal-plugin-id"), SectionOf(snapshots, SnapshotsClass, "snapshot-plugin-id"));

        string IdOf(string given, string kind) => given.Length > 0 ? given : config.GetString($"akka.persistence.{kind}.plugin", "");

        Config SectionOf(string id, string type, string key)
        {
            if (id.Length > 0 && config.GetString($"{id}.class", "").Split(',')[0].Trim() == type)
                return config.GetConfig(id);
            if (isOptional && settings is { JournalPluginId: "", SnapshotPluginId: "" })
                return Config.Empty;
            throw new ConsensusConfigurationException(
                $"akka.consensus.{(settings.InDatabase ? "in-database" : "journal.store = plugin")} needs the journal and the snapshot "
                + $"store of Akka.Persistence.Sql, but {(id.Length > 0 ? $"'{id}' is not a {type}" : "one of them is not configured")}. "
                + $"Call WithSqlPersistence, or name the plugin in akka.consensus.journal.{key}.");
        }
    }
}
