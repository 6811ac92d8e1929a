namespace Akka.Consensus.Cli;

/// <summary>Finds reasons why a local cluster cannot start, before anything is started or written.</summary>
internal static class LocalClusterChecks
{
    public static void Require(LocalCluster cluster)
    {
        RequireSameSize(cluster);
        foreach (var node in cluster.Nodes)
        {
            RequireStopped(node);
            RequireFreePort(node);
        }
    }

    /// <summary>Whether every port is free.</summary>
    public static bool PortsAreFree(LocalCluster cluster) => cluster.Nodes.All(node => Ports.IsFree(node.Port));

    // An additional founder would not count, and a missing one would be a lost voter.
    private static void RequireSameSize(LocalCluster cluster)
    {
        var before = Directory.Exists(cluster.Folder)
            ? Directory.EnumerateDirectories(cluster.Folder, "node-*").Count(IsNodeFolder)
            : 0;
        if (before != 0 && before != cluster.Nodes.Count && !cluster.Nodes.Any(node => node.Joins))
        {
            throw new CliException(
                $"{cluster.Folder} holds a cluster of {before} nodes. Give --nodes {before}, or another folder with --data.",
                ExitCodes.Usage);
        }
    }

    private static bool IsNodeFolder(string folder) => File.Exists(Path.Combine(folder, NodeSettings.ConfigFileName));

    private static void RequireStopped(LocalNode node)
    {
        if (PidFile.IsHeld(node.Folder, out var pid))
            throw PidFile.AlreadyRuns(node.Id, node.Folder, pid);
    }

    private static void RequireFreePort(LocalNode node)
    {
        if (!Ports.IsFree(node.Port))
            throw new CliException($"Port {node.Port} of {node.Id} is in use. Choose other ports with --base-port.");
    }
}
