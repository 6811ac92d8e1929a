using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>The application's two plugins of Akka.Persistence.Sql, and the settings of a voter's own instances of them.</summary>
/// <param name="JournalId">The journal's id.</param>
/// <param name="SnapshotsId">The snapshot store's id.</param>
internal sealed record PluginSections(string JournalId, string SnapshotsId)
{
    public const string JournalClass = "Akka.Persistence.Sql.Journal.SqlWriteJournal";
    public const string SnapshotsClass = "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore";

    /// <summary>The ids of the voter's own instances. Their queues and circuit breakers are not the application's.</summary>
    public static PluginSections Own { get; } = new("akka.consensus-plugins.journal", "akka.consensus-plugins.snapshot-store");

    /// <summary>The plugins that the settings name, or else the application's default ones.</summary>
    public static PluginSections Of(Config config, JournalSettings settings)
    {
        return new PluginSections(IdOf(settings.JournalPluginId, "journal"), IdOf(settings.SnapshotPluginId, "snapshot-store"));

        string IdOf(string given, string kind) => given.Length > 0 ? given : config.GetString($"akka.persistence.{kind}.plugin", "");
    }

    /// <summary>The journal's id, and the sections of both plugins.</summary>
    /// <exception cref="ConsensusConfigurationException">One of them is not that of Akka.Persistence.Sql.</exception>
    public static (string JournalId, Config Journal, Config Snapshots) Find(Config config, JournalSettings settings)
    {
        var (journal, snapshots) = Of(config, settings);
        return (journal, SectionOf(journal, JournalClass, "journal-plugin-id"), SectionOf(snapshots, SnapshotsClass, "snapshot-plugin-id"));

        Config SectionOf(string id, string type, string key)
        {
            if (id.Length > 0 && config.GetString($"{id}.class", "").Split(',')[0].Trim() == type)
                return config.GetConfig(id);
            throw new ConsensusConfigurationException(
                $"akka.consensus.{(settings.InDatabase ? "in-database" : "journal.store = plugin")} needs the journal and the snapshot "
                + $"store of Akka.Persistence.Sql, but {(id.Length > 0 ? $"'{id}' is not a {type}" : "one of them is not configured")}. "
                + $"Call WithSqlPersistence, or name the plugin in akka.consensus.journal.{key}.");
        }
    }

    /// <summary>A copy of a plugin's section under another id.</summary>
    /// <param name="section">The application's section.</param>
    /// <param name="id">The new id.</param>
    /// <param name="changes">Settings that take precedence.</param>
    /// <param name="omitted">Keys that fall back to the plugin's defaults.</param>
    public static Config Copy(Config section, string id, string changes, params string[] omitted)
    {
        // A voter has one request in flight and paces its own retries. An open breaker would only delay its return.
        var changed = ConfigurationFactory.ParseString($"""
            auto-initialize = off
            replay-filter.mode = off
            circuit-breaker.max-failures = {int.MaxValue}
            {changes}
            """).WithFallback(section);
        var copy = new HoconObject();
        foreach (var (key, value) in changed.AsEnumerable().ExceptBy(omitted, entry => entry.Key))
            copy.Items[key] = value;
        var root = new HoconValue();
        root.AppendValue(copy);
        return id.Split('.').Reverse().Aggregate(new Config(new HoconRoot(root)), (inner, key) => inner.Root.AtKey(key));
    }
}
