// Packages: Akka.Consensus.Replication
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task FollowAsync(IReplicatedMap map, Action<IReadOnlyDictionary<string, string>> route,
        CancellationToken cancellationToken)
    {
        // sample begin
        await foreach (var addresses in new TypedMap<string>(map).MirrorAsync("billing/", cancellationToken))
            route(addresses);
        // sample end
    }
}
