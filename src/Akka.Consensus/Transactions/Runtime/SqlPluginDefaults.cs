using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>What the application's plugins of Akka.Persistence.Sql need in a cluster, unless it has chosen otherwise.</summary>
internal static class SqlPluginDefaults
{
    // A substitution can make an object contain itself.
    private const int MaxDepth = 8;

    private static readonly (string Kind, string Class, string Key, string Value)[] All =
    [
        // The plugin has one writer id per process, so the filter drops the events of an entity that has moved away and returned.
        ("journal", PluginSections.JournalClass, "replay-filter.mode", "off"),

        // Each recovery needs both plugins. With Akka's times, persistent actors stay away for a minute after an outage has ended.
        ("journal", PluginSections.JournalClass, "circuit-breaker.reset-timeout", "5s"),
        ("snapshot-store", PluginSections.SnapshotsClass, "circuit-breaker.reset-timeout", "5s"),

        // A half-open breaker throws at a second call. That restarts a snapshot store, which then never answers the call. So a recovery
        // waits for its timeout, and a participant takes no further snapshot. Each call still has its time limit.
        ("snapshot-store", PluginSections.SnapshotsClass, "circuit-breaker.max-failures", $"{int.MaxValue}"),
    ];

    /// <summary>The settings to add as a fallback, so that those in a plugin's own section take precedence.</summary>
    public static Config For(Config system)
    {
        var akkas = Persistence.Persistence.DefaultConfig();
        var sections = Sections(system.Root, []).ToList();
        return string.Join('\n',
            from setting in All
            let shared = $"akka.persistence.{setting.Kind}-plugin-fallback.{setting.Key}"
            where system.GetString(shared, akkas.GetString(shared)) == akkas.GetString(shared)
            from section in sections
            let isUsual = section.Path.SequenceEqual(["akka", "persistence", setting.Kind, "sql"])
            where section.Class == setting.Class || (isUsual && section.Class == "")
            select $"{string.Join('.', section.Path.Select(SettingValues.Quoted))}.{setting.Key} = {setting.Value}");
    }

    /// <summary>A plugin's section can be anywhere. The usual one lacks its class until the plugin has added its defaults.</summary>
    private static IEnumerable<(string[] Path, string Class)> Sections(HoconValue? value, string[] path) =>
        value?.GetObject() is not { } section || path.Length == MaxDepth ? []
            : section.Items.SelectMany(item => Sections(item.Value, [.. path, item.Key]))
                .Append((path, (section.GetKey("class")?.GetString() ?? "").Split(',')[0].Trim()));
}
