// Packages: Akka.Consensus.DistributedLock, DistributedLock.Postgres
using Akka.Actor;
using Akka.Consensus.DistributedLock;
using Medallion.Threading;
using Medallion.Threading.Postgres;

namespace Manual;

internal static partial class Samples
{
    public static IDistributedLockProvider CreateWithFormerProvider(ActorSystem system, string connectionString)
    {
        // sample begin
        IDistributedLockProvider locks = new ConsensusDistributedSynchronizationProvider(system, new()
        {
            FormerProvider = new PostgresDistributedSynchronizationProvider(connectionString),
        });
        // sample end
        return locks;
    }
}
