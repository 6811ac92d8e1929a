using System.Data.Common;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Files;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;
using Akka.Consensus.Serialization;
using Akka.Serialization;

namespace Akka.Consensus.Migrations;

/// <summary>Copies the journal of a former store into the data directory, before the node's first vote.</summary>
/// <remarks>
/// A voter must never have two usable journals, because the older one lacks votes. So the copy is checked and synced under another name,
/// then the source is retired, and only then does the copy become <c>journal.dat</c>. After a crash, the next start copies again, or
/// only renames if the source is retired. A failure before that leaves the source usable for the release that wrote it.
/// </remarks>
/// <param name="system">Has the serializers, and the application's plugins.</param>
/// <param name="settings">Names the former store.</param>
/// <param name="roles">The persistence ids of all roles.</param>
/// <param name="learner">The one that has the snapshot.</param>
internal sealed class StoreImport(ExtendedActorSystem system, JournalSettings settings, IReadOnlyList<string> roles, string learner)
{
    private readonly string _directory = Path.GetFullPath(settings.DataDirectory);

    private string LogPath => Path.Combine(_directory, JournalLog.FileName);

    private string CopyPath => CopyIn(_directory);

    /// <summary>Whether only the last rename is missing. A copy alone proves nothing: a former release may have voted since.</summary>
    private bool HasFinalCopy => File.Exists(CopyPath) && (SqliteStore.IsRetiredIn(_directory) || PluginStore.IsRetiredIn(_directory));

    private SerializerWithStringManifest Serializer =>
        (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(IEvent));

    /// <summary>Whether the node began beside the rows of a group. It must not bootstrap another, which would lack their data.</summary>
    public static bool FoundGroup(JournalSettings settings) => settings.Store != JournalSettings.File && File.Exists(GroupMark(settings));

    /// <summary>The complete copy, before it becomes the log file.</summary>
    public static string CopyIn(string directory) => Path.Combine(directory, "journal.imported");

    /// <summary>Call it under the directory's lock, before the log file is opened.</summary>
    /// <exception cref="JournalException">The former store cannot be read, is damaged, or is not this voter's.</exception>
    public void Run(HighWaterMark mark)
    {
        var hasLog = Path.Exists(LogPath);
        if (hasLog && SqliteStore.ExistsIn(_directory))
        {
            throw new JournalException($"The data directory has two journals, '{LogPath}' and '{SqliteStore.FileName}'. "
                + "Move away the one that this node did not use last.");
        }

        using (var source = hasLog ? null : Find())
        {
            if (source is not null && TryCopy(source, mark))
                return;
        }

        if (!hasLog && File.Exists(CopyPath))
            Resume();
        if (settings.Store != JournalSettings.File)
        {
            system.ConsensusLog().Warning("akka.consensus.journal.store = {0} only names the source of an import. This node keeps its "
                + "journal in '{1}', which must be on a durable disk. Remove the setting once all voters have started.",
                settings.Store, LogPath);
        }
    }

    /// <returns>False if the store has no journal of this voter.</returns>
    internal bool TryCopy(IFormerStore source, HighWaterMark mark)
    {
        try
        {
            var content = source.Claim(hadRows: mark.Found.Count > 0);
            if (content.HasGroup)
                PrivateAccess.Write(GroupMark(settings), "");
            if (!content.HasJournal)
                return false;
            var found = source.ReadRoles();
            MarkedRows.Require(source.Name, mark, found);
            CopySnapshot(source);
            RowFile.Create(CopyPath, found.SelectMany(role => ReadRows(source, role.Role, role.Last, mark.Of(role.Role).Last)));
            source.Retire();
            DiskSync.Move(CopyPath, LogPath);
        }
        catch (Exception failure) when (failure is DbException or IOException or SocketException or TimeoutException
            or UnauthorizedAccessException or InvalidCastException)
        {
            // A new node, or one that has lost its directory, may still have the setting long after the database is gone.
            var isNewNode = mark.Found.Count == 0 && !SqliteStore.ExistsIn(_directory) && !PluginStore.HasOwnerFile(_directory);
            throw new JournalException($"The journal '{source.Name}' cannot be imported into '{_directory}' "
                + $"({failure.Message.TrimEnd('.').ReplaceLineEndings(" ")}). Check that store and the disk, and start this node again."
                + (isNewNode ? " If the group no longer uses that store, remove akka.consensus.journal.store and its settings." : ""),
                failure);
        }

        system.ConsensusLog().Warning("This node has copied its journal from '{0}' to '{1}', and no longer uses the former store. Keep the "
            + "data directory on a durable disk. To go back to the previous version, set akka.consensus.journal.store = file, and "
            + "remove the former store's other settings.", source.Name, LogPath);
        return true;
    }

    /// <summary>The store that may have this directory's journal; null for none.</summary>
    internal IFormerStore? Find()
    {
        if (SqliteStore.ExistsIn(_directory))
            return new SqliteStore(_directory);
        if (PluginStore.HasOwnerFile(_directory))
        {
            return settings.Store == JournalSettings.Plugin ? new PluginStore(system, settings, roles) : throw new JournalException(
                $"The voter of '{_directory}' has its journal in an Akka.Persistence plugin. To import it, start this node once with "
                + "akka.consensus.journal.store = plugin, and with that plugin's settings.");
        }

        return settings.Store switch
        {
            JournalSettings.PostgreSql => new PostgresStore(settings),
            JournalSettings.Plugin when !HasFinalCopy => new PluginStore(system, settings, roles),
            _ => null,
        };
    }

    // Its name makes it a file of the node's present id.
    private static string GroupMark(JournalSettings settings) => Path.Combine(settings.DataDirectory, "journal.former-group");

    /// <summary>Completes an import that was interrupted after the copy, when no source is left to copy from.</summary>
    private void Resume()
    {
        if (!HasFinalCopy)
        {
            throw new JournalException($"An import into '{_directory}' was interrupted, and its copy may be outdated. Start this node "
                + "with its former akka.consensus.journal.store and connection-string. Keep them until the import is complete.");
        }

        SqliteStore.MoveAside(_directory);
        DiskSync.Move(CopyPath, LogPath);
    }

    /// <summary>Makes the checks of a replay, so that no other voter's journal, and no damaged one, is retired.</summary>
    private IEnumerable<LogRecord> ReadRows(IFormerStore source, string role, long last, RowStamp marked)
    {
        var chain = new RowChain(source.Name, role, Serializer);
        while (chain.Count < last && source.ReadPage(role, chain.Count + 1) is [_, ..] page)
        {
            foreach (var (number, row) in page)
            {
                chain.Read(new StoredRow(row), number);
                if (number == marked.Number && chain.Last != marked)
                    throw JournalFailures.Damaged(source.Name, $"row {number} of '{role}' is not the one that this node has written");
                yield return new LogRecord(role, number, row);
            }
        }

        chain.Complete();
        if (chain.Count < last)
            throw JournalFailures.Damaged(source.Name, $"row {last} of '{role}' exists, but cannot be read");
    }

    private void CopySnapshot(IFormerStore source)
    {
        if (source.ReadSnapshot(learner) is not { } bytes || Parse(bytes) is not { } snapshot)
            return;
        using var file = SnapshotFile.Open(_directory, system.ConsensusLog());
        var table = new SqlSnapshotTable(system, file);
        try
        {
            table.Save(learner, snapshot, system.ConsensusLog());
        }
        finally
        {
            table.Thread.Close();
        }
    }

    private object? Parse(byte[] snapshot)
    {
        try
        {
            return Serializer.FromBinary(snapshot, ConsensusSerializer.SnapshotManifest);
        }
        catch (Exception damage) when (damage is not OutOfMemoryException)
        {
            system.ConsensusLog().Warning("The snapshot is damaged ({0}). This node will fetch a replacement from another node.",
                damage.Message);
            return null;
        }
    }
}
