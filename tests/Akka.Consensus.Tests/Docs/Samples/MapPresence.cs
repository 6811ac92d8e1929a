// Packages: Akka.Consensus.Replication
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task RegisterAsync(IReplicatedMap map, CancellationToken cancellationToken)
    {
        // sample begin
        await new TypedMap<string>(map).KeepEphemeralAsync("billing/host-7", "10.0.0.7:8080", cancellationToken);
        // sample end
    }
}
