// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task WhileHeldAsync(IReplicatedLocks locks, IReports reports, CancellationToken cancellationToken)
    {
        // sample begin
        await locks.Get("report").RunWhileHeldAsync((held, ended) => reports.WriteAsync(held.Token, ended), cancellationToken);
        // sample end
    }
}
