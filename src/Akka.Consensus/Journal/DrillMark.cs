using Akka.Consensus.Files;

namespace Akka.Consensus.Journal;

/// <summary>The file <c>drill</c>: this node was restored only to try out a backup. It is read before the ActorSystem exists.</summary>
internal static class DrillMark
{
    /// <summary>Removes the file if the node is no drill, because an interrupted restore may have left it.</summary>
    public static void Set(string folder, bool isDrill)
    {
        if (isDrill)
            PrivateAccess.Write(PathIn(folder), "");
        else
            File.Delete(PathIn(folder));
    }

    public static bool Exists(string folder) => File.Exists(PathIn(folder));

    private static string PathIn(string folder) => Path.Combine(folder, "drill");
}
