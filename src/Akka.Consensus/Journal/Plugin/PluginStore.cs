using System.Text;
using Akka.Actor;
using Akka.Consensus.Files;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>
/// A voter's journal and snapshots in the application's Akka.Persistence.Sql plugins. The high-water mark is in the data directory.
/// </summary>
/// <remarks>
/// A plugin offers no lock, so the directory's lock keeps out a second process. That is enough only if no other directory can use the
/// rows. Therefore the directory has a random id, and the voter's first row in the plugin names it.
/// </remarks>
internal sealed class PluginStore : IJournalStore, IJournalRows
{
    /// <summary>The file in the data directory that contains the directory's id.</summary>
    public const string OwnerFile = "journal.owner";

    // The persistence id of the row with the directory's id. A role's id has a hyphen, so it cannot be the same.
    private const string Owner = "owner";

    private readonly JournalDirectory _directory;
    private readonly PluginJournalTable _journal;
    private readonly PluginSnapshotTable _snapshots;

    private PluginStore(ExtendedActorSystem system, JournalSettings settings, JournalDirectory directory, HighWaterMark mark)
    {
        (_directory, Name, Mark) = (directory, settings.JournalPluginId, mark);
        var plugins = Persistence.Persistence.Instance.Apply(system);
        var (journal, snapshots) = (plugins.JournalFor(settings.JournalPluginId), plugins.SnapshotStoreFor(settings.SnapshotPluginId));
        var prefix = $"akka-consensus/{settings.Voter}/";
        _journal = new PluginJournalTable(new PluginThread(IJournalTable.ThreadName, system, journal), prefix);
        _snapshots = new PluginSnapshotTable(new PluginThread(ISnapshotTable.ThreadName, system, snapshots), prefix, system);
    }

    /// <inheritdoc />
    public string Name { get; }

    /// <inheritdoc />
    public HighWaterMark Mark { get; }

    /// <inheritdoc />
    public IJournalRows Rows => this;

    /// <inheritdoc />
    public string? Notice => null;

    /// <inheritdoc />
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
            store._snapshots.Latest(Owner);
            store.Claim(settings.Voter);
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

    /// <inheritdoc />
    public void RequireRows(IEnumerable<string> persistenceIds)
    {
        try
        {
            MarkedRows.Require(Name, Mark, persistenceIds.Select(id => (id, _journal.Highest(id))));
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            throw new JournalException($"The journal '{Name}' cannot be read ({failure.Message.TrimEnd('.')}). Check its database.",
                failure);
        }
    }

    /// <inheritdoc />
    public IJournalTable OpenTable(ExtendedActorSystem system) => _journal;

    /// <inheritdoc />
    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) => _snapshots;

    /// <inheritdoc />
    public bool IsDamage(Exception failure) => PluginChecks.IsDamage(failure);

    /// <inheritdoc />
    public void Dispose()
    {
        Mark.Dispose();
        _directory.Dispose();
    }

    /// <returns>The settings with the ids of the default plugins in place of empty ones.</returns>
    private static JournalSettings CheckPlugins(ExtendedActorSystem system, JournalSettings settings)
    {
        // Adds the defaults of Akka.Persistence to the configuration.
        Persistence.Persistence.Instance.Apply(system);
        var config = system.Settings.Config;
        var (journal, snapshots) = (IdOf(settings.JournalPluginId, "journal"), IdOf(settings.SnapshotPluginId, "snapshot-store"));
        PluginChecks.Require(config, journal, "Akka.Persistence.Sql.Journal.SqlWriteJournal", "journal-plugin-id");
        PluginChecks.Require(config, snapshots, "Akka.Persistence.Sql.Snapshot.SqlSnapshotStore", "snapshot-plugin-id");
        return settings with { JournalPluginId = journal, SnapshotPluginId = snapshots };

        string IdOf(string given, string kind) => given.Length > 0 ? given : config.GetString($"akka.persistence.{kind}.plugin", "");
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

    private void Claim(string voter)
    {
        var file = Path.Combine(_directory.Path, OwnerFile);
        if (_journal.Read(Owner, from: 1, to: 1, max: 1) is [var owner, ..])
        {
            if (!File.Exists(file) || owner.Payload is not StoredRow row || !row.Bytes.AsSpan().SequenceEqual(File.ReadAllBytes(file)))
            {
                throw new JournalException($"The journal '{Name}' has rows of the voter '{voter}' that belong to another data directory "
                    + $"than '{_directory.Path}'. Another process may be voting with them. Start this voter with its own directory. If "
                    + "that is lost, replace the voter with one that has a new id.");
            }

            return;
        }

        if (Mark.Found.Count > 0)
            throw JournalFailures.Damaged(Name,
                $"it has no record of the voter '{voter}', but '{Mark.Path}' records that rows were on disk");
        if (!File.Exists(file))
            CreateId(file);

        // If two directories claim the voter at once, the journal's unique index refuses one.
        _journal.Write([new Persistent(new StoredRow(File.ReadAllBytes(file)), sequenceNr: 1, Owner)]);
    }

    // The file gets its final name only when it is on disk, so a file with that name is complete.
    private static void CreateId(string path)
    {
        var making = path + ".new";
        File.Delete(making);
        using (var file = PrivateAccess.Create(making))
        {
            file.Write(Encoding.ASCII.GetBytes(Guid.NewGuid().ToString("N")));
            DiskSync.File(file);
        }

        DiskSync.Move(making, path);
    }
}
