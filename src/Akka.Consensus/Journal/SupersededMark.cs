using System.Globalization;
using Akka.Consensus.Files;
using Akka.Event;

namespace Akka.Consensus.Journal;

/// <summary>
/// The file <c>superseded</c>: this node's group was replaced by a restored one. Without it, the old nodes would be a majority again
/// whenever they restart before they meet the new group. It names the old group, so it says nothing about a later journal in the folder.
/// </summary>
internal static class SupersededMark
{
    /// <summary>The path of the file.</summary>
    public static string PathIn(string folder) => Path.GetFullPath(Path.Combine(folder, "superseded"));

    /// <summary>Writes the file. A node that cannot do so stops all the same.</summary>
    public static void Write(string folder, long group, string reason, ILoggingAdapter log)
    {
        try
        {
            PrivateAccess.Write(PathIn(folder), $"{Key(group)}\n{reason}\n");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            log.Warning("{0} cannot be written ({1}). Do not start this node again.", PathIn(folder), failure.Message);
        }
    }

    /// <summary>Why a member of this group must not run; null if it may.</summary>
    public static string? Read(string folder, long group) =>
        File.Exists(PathIn(folder)) && File.ReadAllLines(PathIn(folder)) is [var key, var reason, ..] && key == Key(group) ? reason : null;

    private static string Key(long group) => group.ToString("x16", CultureInfo.InvariantCulture);
}
