// Packages: Akka.Consensus.Replication
using Akka.Consensus;
using Akka.Consensus.Replication;

namespace Manual;

internal static partial class Samples
{
    public static async Task RegisterAsync(IReplicatedMap map, CancellationToken cancellationToken)
    {
        // sample begin
        var services = new TypedMap<string>(map);

        await foreach (MapChange<string> change in services.WatchAsync("billing/host-7", cancellationToken: cancellationToken))
        {
            // At the start, and whenever the key may be gone.
            for (bool isThere = change.Written.Count > 0; !isThere;)
            {
                try
                {
                    await services.PutEphemeralAsync("billing/host-7", "10.0.0.7:8080", cancellationToken: cancellationToken);
                    isThere = true;
                }
                catch (Exception failure) when (failure is ConsensusUnavailableException or OutcomeUnknownException)
                {
                    // The cluster is away, or the session has just ended. This write is safe to repeat.
                }
            }
        }
        // sample end
    }
}
