using System.Globalization;
using Akka.Consensus.Files;

namespace Akka.Consensus.Journal;

/// <summary>
/// The file <c>restored</c>: an operator has restored or recovered a group on this node. Only such a node stops the old group. The file
/// names the new group, so it says nothing about a later journal in the folder.
/// </summary>
internal static class RestoredMark
{
    public static void Write(string folder, long group) => PrivateAccess.Write(PathIn(folder), Key(group));

    public static bool Exists(string folder, long group) => File.Exists(PathIn(folder)) && File.ReadAllText(PathIn(folder)) == Key(group);

    private static string PathIn(string folder) => Path.GetFullPath(Path.Combine(folder, "restored"));

    private static string Key(long group) => group.ToString("x16", CultureInfo.InvariantCulture);
}
