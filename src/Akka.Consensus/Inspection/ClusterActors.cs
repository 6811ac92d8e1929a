using System.Text.RegularExpressions;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;

namespace Akka.Consensus.Inspection;

/// <summary>Which node holds the lease of a singleton or a shard coordinator, and whether it has reported the actor as stopped.</summary>
internal sealed record HostedSingleton(string Cluster, string Path, string Node, bool HasStopped);

/// <summary>The shards of one region on one node.</summary>
internal sealed record HostedShards(string Cluster, string Region, string Node, IReadOnlyList<string> Shards);

/// <summary>The Akka clusters of a group, and where their actors run according to the leases.</summary>
internal sealed partial record ClusterActors(List<AkkaCluster> Clusters, List<HostedSingleton> Singletons, List<HostedShards> Regions)
{
    private const string Coordinator = "Coordinator";

    public static async Task<ClusterActors> ReadAsync(ConsensusInspector.Source source)
    {
        var clusters = await AkkaCluster.ReadAsync(source).ConfigureAwait(false);
        var members = (await source.SearchAllAsync(ClusterLocks.MemberPrefix).ConfigureAwait(false)).Where(held => held.Value is not null)
            .Join(clusters.SelectMany(c => c.Members), held => held.Name, m => ClusterLocks.Member(m.Id),
                (held, m) => (held.Session, m.Name))
            .ToLookup(member => member.Session, member => member.Name);

        // A lease that is held in shared mode has a second lock, with an unambiguous name.
        var leases = (await source.SearchAllAsync(LeaseName.Prefix).ConfigureAwait(false)).Where(held => held.Mode != LockMode.Shared)
            .Select(held => (Name: Lease().Match(held.Name[LeaseName.Prefix.Length..]).Groups, Node: NodeOf(held), held.Session)).ToList();
        var stopped = await StoppedSingleton.ReadAsync(source, clusters).ConfigureAwait(false);
        var singletons =
            from lease in leases
            where lease.Name["path"].Success
            orderby lease.Name["path"].Value.EndsWith(Coordinator, StringComparison.Ordinal)
            let path = Decode(lease.Name["path"])
            let hasStopped = stopped.Exists(report => report.Session == lease.Session && report.Path == path)
            select new HostedSingleton(ClusterOf(lease.Name), path, lease.Node, hasStopped);
        var regions =
            from lease in leases
            where lease.Name["shard"].Success
            group Decode(lease.Name["shard"]) by (Cluster: ClusterOf(lease.Name), Region: Decode(lease.Name["region"]), lease.Node)
            into shards
            orderby shards.Key
            select new HostedShards(shards.Key.Cluster, shards.Key.Region, shards.Key.Node, [.. shards.OrderBy(id => id.Length)]);
        return new ClusterActors(clusters, [.. singletons], [.. regions]);

        string NodeOf(LockStatus held) => held.Node ?? members[held.Session].FirstOrDefault() ?? Words.Process(held.Holder);
    }

    private static string Decode(Group part) => Uri.UnescapeDataString(part.Value);

    private static string ClusterOf(GroupCollection name) => $"{name["system"]}.{name["environment"]}".TrimEnd('.');

    /// <summary>Our own names of leases, which end in an actor's path, and then Akka's.</summary>
    [GeneratedRegex("""
        ^((?<environment>[\w-]+)/)?
        ( (?<system>[\w-]+)@[^/]*(/system/[^/]+/(?<region>[^/]+)/(?<shard>[^/]+)|(?<path>/.*))
        | (?<system>[\w-]+)-singleton-akka://[^/]+(?<path>/.*)
        | (?<system>[\w-]+)-shard-(?<region>.*)-(?<shard>.*) )$
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Lease();
}
