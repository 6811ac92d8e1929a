using Akka.Consensus.Core.Downing;

namespace Akka.Consensus.Inspection;

/// <summary>A singleton whose member has reported that it has stopped.</summary>
/// <param name="Path">The path of its manager.</param>
/// <param name="Node">The name of the member.</param>
/// <param name="Session">The session that holds the report, and the singleton's lease.</param>
internal sealed record StoppedSingleton(string Path, string Node, long Session)
{
    public static async Task<List<StoppedSingleton>> ReadAsync(ConsensusInspector.Source source, List<AkkaCluster> clusters)
    {
        var names = clusters.SelectMany(cluster => cluster.Members).ToLookup(member => member.Id, member => member.Name);
        return
        [
            .. from held in await source.SearchAllAsync(ClusterLocks.StoppedSingletonPrefix).ConfigureAwait(false)
               let parts = held.Name[ClusterLocks.StoppedSingletonPrefix.Length..].Split('/', 2)
               let node = names[parts[0]].FirstOrDefault() ?? held.Node ?? Words.Process(held.Holder)
               select new StoppedSingleton($"/{Uri.UnescapeDataString(parts[^1])}", node, held.Session),
        ];
    }

    public static string Describe(string path, string node) =>
        $"The singleton {path} has stopped on {node}. Unless that was intended, restart the process, and see its log for the cause.";
}
