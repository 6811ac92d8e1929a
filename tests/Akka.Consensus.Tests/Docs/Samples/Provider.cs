// Packages: Akka.Consensus.DistributedLock
using Akka.Actor;
using Akka.Consensus.DistributedLock;
using Medallion.Threading;

namespace Manual;

internal static partial class Samples
{
    public static async Task ShipByProviderAsync(ActorSystem system, IOrders orders, CancellationToken cancellationToken)
    {
        // sample begin
        IDistributedLockProvider locks = new ConsensusDistributedSynchronizationProvider(system);

        await using (IDistributedSynchronizationHandle held = await locks.AcquireLockAsync("orders/42", TimeSpan.FromSeconds(5),
            cancellationToken))
        {
            await orders.ShipAsync(42, held.GetFencingToken(), held.HandleLostToken);
        }
        // sample end
    }
}
