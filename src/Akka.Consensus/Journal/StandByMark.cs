using Akka.Consensus.Files;

namespace Akka.Consensus.Journal;

/// <summary>
/// The file <c>stand-by</c>: this node was a client of a group that had enough learners. Its journal is empty, so after a restart only
/// this file keeps it from bootstrapping a second group.
/// </summary>
internal static class StandByMark
{
    public static void Write(string folder) => PrivateAccess.Write(PathIn(folder), "");

    public static bool Exists(string folder) => File.Exists(PathIn(folder));

    private static string PathIn(string folder) => Path.GetFullPath(Path.Combine(folder, "stand-by"));
}
