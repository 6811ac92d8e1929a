namespace Akka.Consensus.Inspection;

/// <summary>The lines of the commands that show the Akka clusters.</summary>
internal static class ClusterLines
{
    private const int MaxShards = 12;

    public static IEnumerable<string> OfMembers(List<AkkaCluster> clusters) => clusters.Count == 0 ? [AkkaCluster.NoneKnown] :
    [
        .. Columns.Lines(
        [
            ["CLUSTER", "NODE", "ADDRESS", "STATUS", "REACHABLE", "OLDEST", "VERSION", "ROLES"],
            .. clusters.SelectMany(cluster => cluster.Members, (cluster, m) => new[]
            {
                cluster.Name, m.Name, m.Address, m.Status, m.IsReachable ? "yes" : "no", m.IsOldest ? "yes" : "no", m.Version,
                string.Join(',', m.Roles.DefaultIfEmpty(Words.None)),
            }),
        ]),
        $"Count: {Words.Count(clusters.Sum(cluster => cluster.Members.Count), "member")}",
        .. AkkaCluster.ProblemsOf(clusters),
    ];

    public static IEnumerable<string> Of(ClusterActors actors) =>
    [
        .. Columns.Lines([["CLUSTER", "SINGLETON", "NODE"], .. actors.Singletons.Select(s => new[] { s.Cluster, s.Path, NodeOf(s) })]),
        "",
        .. Columns.Lines(
        [
            ["CLUSTER", "REGION", "NODE", "COUNT", "SHARDS"],
            .. actors.Regions.Select(r => new[] { r.Cluster, r.Region, r.Node, $"{r.Shards.Count}", FirstShards(r) }),
        ]),
        $"Count: {Words.Count(actors.Singletons.Count, "singleton")}, {Words.Count(actors.Regions.Sum(r => r.Shards.Count), "shard")}",
        .. OfStopped(actors),
    ];

    public static IEnumerable<string> OfStopped(ClusterActors actors) =>
        actors.Singletons.Where(s => s.HasStopped).Select(s => StoppedSingleton.Describe(s.Path, s.Node));

    public static string FirstShards(HostedShards region) =>
        string.Join(", ", region.Shards.Take(MaxShards)) + (region.Shards.Count > MaxShards ? ", ..." : "");

    // A column of its own would change the lines that scripts parse.
    private static string NodeOf(HostedSingleton singleton) => singleton.HasStopped ? $"{singleton.Node}  (stopped)" : singleton.Node;
}
