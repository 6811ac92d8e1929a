// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus;

namespace Manual;

internal static partial class Samples
{
    public static async Task ShipAsync(ActorSystem system, IOrders orders, CancellationToken cancellationToken)
    {
        // sample begin
        Consensus.Get(system);                                    // on a node with the role "consensus": it votes from now on
        IReplicatedLocks locks = ReplicatedLocks.Get(system);     // on any node

        await using LockHandle held = await locks.Get("orders/42").AcquireAsync(TimeSpan.FromSeconds(5), cancellationToken);

        await orders.ShipAsync(42, held.Token, held.Lost);        // refuses a lower token; stops when the lock is lost
        // sample end
    }
}
