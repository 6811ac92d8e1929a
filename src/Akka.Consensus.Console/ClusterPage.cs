using Akka.Consensus.Clustering.Downing;
using Akka.Consensus.Inspection;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>The members of the Akka clusters, and where their singletons and shards run.</summary>
internal static class ClusterPage
{
    public static Html Draw(ClusterActors actors, bool isConfirmed, bool mayAct) => $"""
        {Join(AkkaCluster.ProblemsOf(actors.Clusters), problem => Notice("bad", problem))}
        {Join(ClusterLines.OfStopped(actors), stopped => Notice("warn", stopped))}
        {(actors.Clusters.Count == 0 ? Of($"""<p class="empty">{AkkaCluster.NoneKnown}</p>""") : None)}
        {Join(actors.Clusters, cluster => Members(cluster, isConfirmed, mayAct))}
        <h2>Singletons</h2>
        {Table("Singletons", "Cluster|Singleton|Node", actors.Singletons,
            s => [s.Cluster, Of($"{Prose(s.Path)} {(s.HasStopped ? Badge("warn", "stopped") : None)}"), Who(s.Node)],
            "No singleton holds a lease.")}
        <h2>Shards</h2>
        {Table("Shards", "Cluster|Region|Node|Count#|Shards", actors.Regions,
            r => [r.Cluster, Prose(r.Region), Who(r.Node), r.Shards.Count, Prose(ClusterLines.FirstShards(r))], "No shard holds a lease.")}
        """;

    private static Html Members(AkkaCluster cluster, bool isConfirmed, bool mayAct) => $"""
        <h2>Members of {cluster.Name}</h2>
        {Table($"Members of {cluster.Name}", WithActions("Node|Address|Status|Version|Roles", mayAct), cluster.Members, m =>
        [
            Of($"{Who(m.Name)} {(m.IsOldest ? Badge("plain", "oldest") : None)}"), Who(m.Address),
            StatusOf(m, isConfirmed ? m.Status : $"was {m.Status}"),
            m.Version, Prose(string.Join(", ", m.Roles.DefaultIfEmpty(Words.None))),
            Of($"{Button("Leave", Url("leave", ("member", m.Id)))} {Button("Down", Url("down", ("member", m.Id)))}"),
        ], "It has no members.")}
        """;

    private static Html StatusOf(PublishedMember member, string status) =>
        member.IsReachable ? Badge(status == "up" ? "good" : "warn", status) : Badge("bad", $"{status}, unreachable");
}
