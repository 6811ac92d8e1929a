// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task FollowAsync(IElection election, Action<string?> follow, CancellationToken cancellationToken)
    {
        // sample begin
        await foreach (LeaderChange change in election.ObserveAsync(cancellationToken: cancellationToken))
            follow(change.Leader?.Value);                         // first who leads now, then every change in order; null for nobody
        // sample end
    }
}
