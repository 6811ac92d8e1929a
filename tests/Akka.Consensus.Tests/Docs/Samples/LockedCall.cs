// Packages: Akka.Consensus
using Akka.Consensus;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    public static async Task<TransactionOutcome> ExecuteLockedAsync(IReplicatedLocks locks, IAtomicTransaction transaction)
    {
        // sample begin
        await using LockHandle held = await locks.Get("orders/42").AcquireAsync(TimeSpan.FromSeconds(10));
        TransactionOutcome outcome = await transaction.ExecuteAsync(TimeSpan.FromSeconds(30));
        // sample end
        return outcome;
    }
}
