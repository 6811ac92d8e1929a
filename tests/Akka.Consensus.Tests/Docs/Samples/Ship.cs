// Packages: Akka.Consensus
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task ShipAsync(IReplicatedLocks locks, IOrders orders, CancellationToken cancellationToken)
    {
        // sample begin
        await using LockHandle held = await locks.Get("orders/42")
            .AcquireAsync(TimeSpan.FromSeconds(5), cancellationToken);

        await orders.ShipAsync(42, held.Token, held.Lost);    // your code; Lost is a CancellationToken
        // sample end
    }
}
