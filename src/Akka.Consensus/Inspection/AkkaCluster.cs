using Akka.Consensus.Clustering.Downing;
using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Inspection;

/// <summary>An Akka cluster that uses the group, as one of its members has described it.</summary>
/// <param name="Name">See <see cref="Names.ClusterName"/>.</param>
/// <param name="Members">Its members, by name.</param>
internal sealed record AkkaCluster(string Name, IReadOnlyList<PublishedMember> Members)
{
    public const string NoneKnown = "No Akka cluster is known. Its members appear here if they call WithConsensusClustering().";

    /// <summary>The view of a member that has crashed stays until its session expires. A newer one of the same cluster hides it.</summary>
    public static async Task<List<AkkaCluster>> ReadAsync(ConsensusInspector.Source source)
    {
        var entries =
            from held in await source.SearchAllAsync(ClusterLocks.ViewPrefix).ConfigureAwait(false)
            let parts = held.Name[ClusterLocks.ViewPrefix.Length..].Split('/', 3)
            let member = PublishedMember.Parse(parts[^1], held.Value)
            where member is not null
            orderby held.Token.Value descending
            group member by parts[0];
        var (clusters, seen) = (new List<AkkaCluster>(), new HashSet<string>());
        foreach (var view in entries.Where(view => !seen.Overlaps(view.SelectMany(KeysOf))))
        {
            seen.UnionWith(view.SelectMany(KeysOf));
            clusters.Add(new AkkaCluster(ClusterLocks.SystemOf(view.First().Id),
                [.. view.DistinctBy(member => member.Id).Select(member => Correct(member, source))
                    .OrderBy(member => new Core.NodeId(member.Name), Core.Members.NodeName.Order)]));
        }

        return [.. clusters.OrderBy(cluster => cluster.Name, StringComparer.Ordinal)];

        // A reachable member at the same address is a restarted process.
        static string[] KeysOf(PublishedMember member) => member.IsReachable ? [member.Id, ClusterLocks.AddressOf(member.Id)] : [member.Id];
    }

    public static IEnumerable<string> ProblemsOf(IEnumerable<AkkaCluster> clusters) =>
        from namesakes in clusters.GroupBy(cluster => cluster.Name)
        where namesakes.Count() > 1
        let members = namesakes.Select(cluster => string.Join(", ", cluster.Members.Where(m => m.IsReachable).Select(m => m.Name)))
        select $"There are {namesakes.Count()} Akka clusters named '{namesakes.Key}': [{string.Join("] and [", members)}]. "
            + "They compete for the same leases. If this lasts, restart the members of one. Only if they are separate deployments, give "
            + "each its own akka.consensus.environment (the option Environment).";

    /// <summary>Without a quorum no view can be updated, but the answering node still knows which other voters respond.</summary>
    private static PublishedMember Correct(PublishedMember member, ConsensusInspector.Source source) =>
        source.Only is { } answering && member.NodeId != answering.Value
        && source.Status.Members.Any(voter => voter.Id == member.NodeId && !voter.Reachable)
            ? member with { IsReachable = false }
            : member;
}
