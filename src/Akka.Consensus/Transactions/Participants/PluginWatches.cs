using System.Collections.Concurrent;
using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>The checks of a journal and a snapshot store, which all their participants in this process share.</summary>
/// <param name="Journal">Null unless the plugin is that of Akka.Persistence.Sql, on a database that we can ask.</param>
/// <param name="Snapshots">The same. Also null if the snapshots are in the journal's database, which then loses neither or both.</param>
internal sealed record PluginWatches(DatabaseWatch? Journal, DatabaseWatch? Snapshots)
{
    /// <summary>Call it after the actor has read its plugins, because they create their tables first.</summary>
    public static PluginWatches Of(ActorSystem system, IPersistentIdentity actor) => SystemExtension<Known>.Of(system, _ => new())
        .GetOrAdd((actor.JournalPluginId, actor.SnapshotPluginId), _ => new(() => Create(system, actor))).Value;

    /// <inheritdoc cref="DatabaseWatch.CheckOnceAsync"/>
    public Task CheckOnceAsync() =>
        Task.WhenAll(Journal?.CheckOnceAsync() ?? Task.CompletedTask, Snapshots?.CheckOnceAsync() ?? Task.CompletedTask);

    private static PluginWatches Create(ActorSystem system, IPersistentIdentity actor)
    {
        if (!DatabaseWatch.Applies(system))
            return new(null, null);
        var plugins = Persistence.Persistence.Instance.Apply(system);
        var journal = DatabaseOf(system, plugins.JournalFor(actor.JournalPluginId), PluginSections.JournalClass);
        var snapshots = DatabaseOf(system, plugins.SnapshotStoreFor(actor.SnapshotPluginId), PluginSections.SnapshotsClass);
        var isSeparate = snapshots is not null && journal?.Connector.SharesDatabase(snapshots.Connector) != true;
        return new(Watch(journal, isJournal: true), Watch(isSeparate ? snapshots : null, isJournal: false));

        DatabaseWatch? Watch(PluginDatabase? database, bool isJournal) =>
            database is null ? null : new PluginWatch(system, database, isJournal)
            {
                Degrades = isJournal,
                IsServer = database.Connector.Dialect is not SqliteDialect,
            };
    }

    private static PluginDatabase? DatabaseOf(ActorSystem system, IActorRef plugin, string type)
    {
        // A database in memory has its own refusal, with a better remedy.
        if (AkkaJournal.SectionOf(plugin, type) is not { } section
            || ParticipantChecks.IsSqliteInMemory(section.GetString("connection-string")))
            return null;
        var database = PluginDatabase.Of(section, isJournal: type == PluginSections.JournalClass, system.Settings.Setup,
            Consensus.Get(system).Settings.Journal.AssumeDurable);
        return database.IsKnown ? database : null;
    }

    private sealed class Known : ConcurrentDictionary<(string? Journal, string? Snapshots), Lazy<PluginWatches>>, IExtension;

    /// <summary>A lost snapshot loses no vote while its events are kept, so a snapshot store is never refused.</summary>
    private sealed class PluginWatch(ActorSystem system, PluginDatabase database, bool isJournal) : DatabaseWatch(system,
        isJournal ? "The database of the participants' journal" : "the database of their snapshots", database.Durability)
    {
        protected override T Use<T>(Func<DbConnection, T> use) => database.Use(use);

        protected override bool HasBeenUsed(DbConnection connection) =>
            !isJournal || database.HasRowsOf(connection, ConsensusSerializer.Id);
    }
}
