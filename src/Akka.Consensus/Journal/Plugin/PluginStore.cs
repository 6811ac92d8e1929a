using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>
/// A voter's journal and snapshots in the application's Akka.Persistence.Sql plugins. The high-water mark is in the data directory.
/// </summary>
/// <remarks>
/// A plugin offers no lock, so the directory's lock keeps out a second process. That is enough only if no other directory can use the
/// rows. Therefore the directory has a random id, and the voter's first row in the plugin names it.
/// </remarks>
internal sealed class PluginStore : IJournalStore
{
    /// <summary>The file in the data directory that contains the directory's id.</summary>
    public const string OwnerFile = "journal.owner";

    private readonly JournalDirectory _directory;
    private readonly PluginOwner _owner;
    private readonly PluginEvents _events;
    private readonly DirectTable? _direct;
    private readonly PluginSnapshots _latest;
    private readonly PluginJournalTable _journal;
    private readonly PluginSnapshotTable _snapshots;
    private readonly PluginFormat _format = new();
    private PluginGroup? _group;

    private PluginStore(ExtendedActorSystem system, JournalSettings settings, JournalDirectory directory, HighWaterMark mark)
    {
        (_directory, Name, Mark) = (directory, settings.JournalPluginId, mark);
        var (plugins, config, own) = (Persistence.Persistence.Instance.Apply(system), system.Settings.Config, PluginSections.Own);
        system.Settings.InjectTopLevelFallback(Copy(settings.JournalPluginId, own.JournalId)
            .WithFallback(Copy(settings.SnapshotPluginId, own.SnapshotsId)));
        var prefix = $"{PluginDatabase.Prefix}{settings.Voter}/";

        // This store shares the application's pools. Pools of its own would need connections that the server may not have left.
        var (database, snapshots) = (DatabaseOf(settings.JournalPluginId), DatabaseOf(settings.SnapshotPluginId));
        var events = _events = new PluginEvents(
            new PluginThread(IJournalTable.ThreadName, system, plugins.JournalFor(own.JournalId)) { Pool = database.Pool }, prefix);
        _latest = new PluginSnapshots(
            new PluginThread(ISnapshotTable.ThreadName, system, plugins.SnapshotStoreFor(own.SnapshotsId)) { Pool = snapshots.Pool },
            prefix);
        if (database.ShowsCancelledCommits)
            _direct = database.OpenTable(prefix, keepsConnection: true, system.Serialization.FindSerializerForType(typeof(byte[])));
        var (format, journal) = (_format, new PluginJournal(new CommitTimes(), database.ShowsCancelledCommits));
        var hasWarned = false;
        var runner = new StatementRunner(events, _latest, format)
        {
            ExecuteDirectly = check => _direct!.Execute((CheckRows)check),
            Changed = ReportFindings,
            Interceptor = system.Settings.Setup.Get<StatementInterceptor>().Value,
        };
        _owner = new PluginOwner(events, format, directory.Path);
        _journal = new VoterJournalTable(events, runner, journal, format);
        _snapshots = new PluginSnapshotTable(_latest, system, format, _owner.Upgrade);

        PluginDatabase DatabaseOf(string id) => PluginDatabase.Of(config.GetConfig(id), system.Settings.Setup);

        // The application may never start its own instances, and then nothing else would create the tables.
        Config Copy(string from, string to) =>
            PluginSections.Copy(config.GetConfig(from), to, $"auto-initialize = {config.GetString($"{from}.auto-initialize", "on")}");

        void ReportFindings()
        {
            if (journal.Denial is { } denial && !hasWarned)
            {
                hasWarned = true;
                system.ConsensusLog().Warning("This voter cannot update its rows in the journal, so it cannot tell whether the synchronous "
                    + "standby has a commit that has timed out. A failover can then lose a vote. Allow the update, for example with GRANT "
                    + "UPDATE (created) ON journal, and restart the voter. {0}", denial);
            }

            if (journal.Loss is { } loss)
                Hold.Lose(JournalFailures.Damaged(Name, $"{char.ToLowerInvariant(loss[0])}{loss[1..^1]}"));
        }
    }

    public string Name { get; }

    public HighWaterMark Mark { get; }

    public string? Notice => _group?.Notice;

    public bool HasFormerJournal => _group is { HasExisted: true };

    public string? Problem => _journal.Problem;

    public JournalHold Hold => _directory.Hold;

    /// <summary>Checks the plugins, locks the data directory, and checks that the voter's rows belong to it.</summary>
    /// <exception cref="JournalException">The plugins or the directory cannot be used. Nothing stays locked.</exception>
    /// <exception cref="ConsensusConfigurationException">A plugin is not that of Akka.Persistence.Sql, or is misconfigured.</exception>
    public static PluginStore Open(ExtendedActorSystem system, JournalSettings settings)
    {
        settings = CheckPlugins(system, settings);
        var directory = JournalDirectory.Acquire(settings.DataDirectory);
        HighWaterMark? mark = null;
        PluginStore? store = null;
        try
        {
            RefuseOtherJournal(directory.Path);
            mark = directory.OpenMark(settings.JournalPluginId);
            store = new PluginStore(system, settings, directory, mark);

            // A snapshot store that does not work would otherwise only make the learner restart forever.
            store._latest.Latest(PluginOwner.Id);
            store._group = PluginGroup.Find(system.Settings, settings.JournalPluginId);
            store._owner.Claim(store.Name, settings.Voter, mark);
            PluginChecks.Inspect(system, settings, store._format);
            return store;
        }
        catch (Exception failure)
        {
            store?._journal.Thread.Close();
            store?._snapshots.Thread.Close();
            mark?.Dispose();
            directory.Dispose();
            if (failure is not (IOException or TimeoutException or UnauthorizedAccessException))
                throw;
            throw new JournalException($"The journal '{settings.JournalPluginId}' cannot be used ({failure.Message.TrimEnd('.')}). Check "
                + $"its database, that of '{settings.SnapshotPluginId}', and the data directory.", failure);
        }
    }

    public void RequireRows(IEnumerable<string> persistenceIds)
    {
        try
        {
            MarkedRows.Require(Name, Mark, persistenceIds.Select(id => (id, _events.Highest(id))));
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            throw new JournalException($"The journal '{Name}' cannot be read ({failure.Message.TrimEnd('.')}). Check its database.",
                failure);
        }
    }

    public void ReportRetries(Action<string> report) => _journal.Retrying = report;

    public IJournalTable OpenTable(ExtendedActorSystem system) => _journal;

    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) => _snapshots;

    public bool IsDamage(Exception failure) => PluginChecks.IsDamage(failure);

    public void Dispose()
    {
        _direct?.Dispose();
        Mark.Dispose();
        _directory.Dispose();
    }

    /// <returns>The settings with the ids of the default plugins in place of empty ones.</returns>
    private static JournalSettings CheckPlugins(ExtendedActorSystem system, JournalSettings settings)
    {
        // Adds the defaults of Akka.Persistence to the configuration.
        Persistence.Persistence.Instance.Apply(system);
        var (journal, snapshots) = PluginSections.Of(system.Settings.Config, settings);
        PluginChecks.Require(system.Settings.Config, journal, PluginSections.JournalClass, "journal-plugin-id", settings.AssumeDurable);
        PluginChecks.Require(system.Settings.Config, snapshots, PluginSections.SnapshotsClass, "snapshot-plugin-id",
            settings.AssumeDurable);
        return settings with { JournalPluginId = journal, SnapshotPluginId = snapshots };
    }

    private static void RefuseOtherJournal(string directory)
    {
        string[] journals = [Path.Combine(directory, JournalLog.FileName), Path.Combine(directory, JournalFile.FileName)];
        if (Array.Find(journals, Path.Exists) is { } file)
        {
            throw new JournalException($"This voter's journal is '{file}', and cannot be migrated to a plugin. Revert "
                + "akka.consensus.journal.store, or replace the voter with a new one. If you have just restored a backup there, restore it "
                + "again into an empty data directory, with the plugin's settings in --config.");
        }
    }
}
