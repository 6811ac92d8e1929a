using System.Security.Cryptography;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Files;

namespace Akka.Consensus.Journal;

/// <summary>
/// The file <c>node.id</c>, in the folder of a node that has a name. An id lives as long as its journal: a folder without a journal gets a
/// new one, and so does a node that the group has removed.
/// </summary>
internal static class NodeIdentity
{
    private const string FileName = "node.id";
    private const string Removed = "removed";
    private const string JournalPrefix = "journal.";

    private static readonly string[] OfAnIncarnation = ["applying-", "snapshots.db", JournalPrefix];

    /// <summary>The id under which a node starts on a folder.</summary>
    /// <exception cref="ConsensusConfigurationException">The name is invalid, or the folder is another node's.</exception>
    /// <exception cref="JournalException">The folder cannot be written to.</exception>
    public static NodeId Resolve(string name, string folder)
    {
        if (!PlainText.IsValid(name, NodeName.MaxLength) || name.Any(c => c == NodeName.Separator || char.IsWhiteSpace(c) || c < ' '))
        {
            throw new ConsensusConfigurationException(
                $"akka.consensus.name must have at most {NodeName.MaxLength} characters, without spaces and '{NodeName.Separator}'.");
        }

        try
        {
            PrivateAccess.CreateFolder(folder);
            var (id, isRemoved) = Read(folder);
            if (!isRemoved && FilesWith(JournalPrefix, folder).Any())
                return Require(id ?? new NodeId(name), name, folder);
            using var alone = OwnFile.OpenLocked(Path.Combine(folder, JournalDirectory.LockFile));
            if (isRemoved)
                SetAside(folder, id!.Value);
            id = NodeName.Incarnation(name, BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))));
            PrivateAccess.Write(Path.Combine(folder, FileName), $"{id}\n");
            return id.Value;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw JournalDirectory.Unusable(Path.GetFullPath(folder), failure);
        }
    }

    /// <summary>Whether a node with a name has used the folder.</summary>
    public static bool ExistsIn(string folder) => File.Exists(Path.Combine(folder, FileName));

    /// <summary>Refuses an empty data directory while another one has this node's journal, which would be lost unnoticed.</summary>
    public static void RefuseMove(string name, string from, string to)
    {
        if (!ExistsIn(to) && Read(from) is ({ } id, IsRemoved: false) && NodeName.Of(id) == name && FilesWith(JournalPrefix, from).Any())
        {
            throw new ConsensusConfigurationException($"The data directory '{Path.GetFullPath(to)}' has no journal, but that of '{name}' "
                + $"is in '{Path.GetFullPath(from)}'. Move those files into the data directory, or delete them if they are outdated.");
        }
    }

    /// <summary>Records that the next start needs a new id.</summary>
    public static void MarkRemoved(string folder, NodeId id) => PrivateAccess.Write(Path.Combine(folder, FileName), $"{id}\n{Removed}\n");

    private static (NodeId? Id, bool IsRemoved) Read(string folder) =>
        Path.Combine(folder, FileName) is var path && File.Exists(path) && File.ReadAllLines(path) is [var id, .. var rest]
            ? (new NodeId(id), rest is [Removed, ..])
            : (null, false);

    // Not a search pattern: on Windows the file system interprets those, and Wine finds nothing for "journal.*".
    private static IEnumerable<string> FilesWith(string prefix, string folder) =>
        Directory.GetFiles(folder).Where(file => Path.GetFileName(file).StartsWith(prefix, StringComparison.Ordinal));

    private static NodeId Require(NodeId id, string name, string folder) => NodeName.Of(id) == name
        ? id
        : throw new ConsensusConfigurationException($"The data directory '{Path.GetFullPath(folder)}' belongs to the node "
            + $"'{NodeName.Of(id)}', but akka.consensus.name is '{name}'. Give this node its own data directory, or an empty one.");

    /// <summary>The last journal is kept, because a transaction in doubt may still need it.</summary>
    private static void SetAside(string folder, NodeId id)
    {
        var aside = Path.Combine(folder, $"{Removed}-{Uri.EscapeDataString(id.Value)}");
        foreach (var earlier in Directory.GetDirectories(folder, $"{Removed}-*").Where(other => other != aside))
            Directory.Delete(earlier, recursive: true);
        PrivateAccess.CreateFolder(aside);
        foreach (var file in OfAnIncarnation.SelectMany(prefix => FilesWith(prefix, folder)))
            File.Move(file, Path.Combine(aside, Path.GetFileName(file)), overwrite: true);
        DiskSync.Folder(folder);
    }
}
