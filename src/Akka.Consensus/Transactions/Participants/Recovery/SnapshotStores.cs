using Akka.Configuration;
using Akka.Consensus.Objects;

namespace Akka.Consensus.Transactions;

/// <summary>Judges the application's snapshot stores by their configuration.</summary>
internal static class SnapshotStores
{
    public const string None = "akka.persistence.no-snapshot-store";

    public const string Local = "akka.persistence.snapshot-store.local";

    private const string DefaultKey = "akka.persistence.snapshot-store.plugin";

    /// <summary>Akka's default is files below the working directory, which nobody chose.</summary>
    public static bool IsChosen(Config config) => config.GetString(DefaultKey) is not (Local or "");

    /// <summary>Whether the application has only Akka's default store, and that is empty. Starting it would create its folder.</summary>
    public static bool HasNoFiles(Config config) => !IsChosen(config) && config.GetString($"{Local}.dir") is var folder
        && ApplicationCode.TryGet(() => !Directory.Exists(folder) || !Directory.EnumerateFiles(folder).Any());

    /// <summary>Why a later recovery may not get a snapshot that this store has accepted; null if it will.</summary>
    public static string? FindWeakness(Config config, string? pluginId)
    {
        var plugin = pluginId is [_, ..] ? pluginId : config.GetString(DefaultKey);
        var section = (config.GetConfig(plugin) ?? Config.Empty)
            .WithFallback(config.GetConfig("akka.persistence.snapshot-store-plugin-fallback"));
        var type = section.GetString("class", "");
        if (type.Contains("LocalSnapshotStore", StringComparison.Ordinal))
            return $"{plugin} keeps its snapshots in local files. Use a snapshot store that all nodes share.";
        if (type.Contains("MemorySnapshotStore", StringComparison.Ordinal))
            return $"{plugin} keeps its snapshots in memory. Use a durable snapshot store.";
        return section.GetBoolean("snapshot-is-optional") ? $"{plugin}.snapshot-is-optional is on. Turn it off." : null;
    }
}
