using Akka.Actor;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Seats.Database;
using Akka.Persistence;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Starts the application's SQL plugins before shards and singletons arrive. The first read takes seconds, in which .NET compiles linq2db.
/// In a rollout, each caller of a moved entity would wait for that.
/// </summary>
internal static class PersistenceWarmUp
{
    private const string Id = "akka.consensus.warm-up";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>Reads in the background. Only with a seat are the tables known to exist, so that no replicas race to create them.</summary>
    public static void Begin(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (config.GetBoolean("akka.consensus.in-database") && LeaseCheck.Of(system).Singletons.Any()
            && Uses("journal", PluginSections.JournalClass) && Uses("snapshot-store", PluginSections.SnapshotsClass))
            _ = ReadAsync(system);

        bool Uses(string kind, string type) => config.GetString($"akka.persistence.{kind}.plugin", "") is [_, ..] plugin
            && config.GetString($"{plugin}.class", "").StartsWith(type, StringComparison.Ordinal);
    }

    // The first entity meets any failure again, and reports it.
    private static async Task ReadAsync(ActorSystem system) => await Task.Run(() =>
    {
        var plugins = Persistence.Persistence.Instance.Apply(system);
        return (Task)Task.WhenAll(
            plugins.SnapshotStoreFor("").Ask<object>(new LoadSnapshot(Id, SnapshotSelectionCriteria.Latest, long.MaxValue), Limit),
            plugins.JournalFor("").Ask<object>(reader => new ReplayMessages(1, long.MaxValue, long.MaxValue, Id, reader), Limit, default));
    }).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
