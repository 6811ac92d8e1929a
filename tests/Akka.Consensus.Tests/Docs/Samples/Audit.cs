// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    public static async Task<long?> AuditAsync(ActorSystem system, IActorRef accounts, CancellationToken cancellationToken)
    {
        // sample begin
        IAtomicTransaction audit = AtomicCommit.Get(system).Begin();        // no id: a repeat would return the old values
        audit.EnlistEntity(accounts, "ada", new GetBalance());
        audit.EnlistEntity(accounts, "bob", new GetBalance());

        long? total = await audit.ExecuteAsync(TimeSpan.FromSeconds(30), cancellationToken) is Committed read && read.HasResults()
            ? read.ResultOf<Balance>("ada").Amount + read.ResultOf<Balance>("bob").Amount
            : null;
        // sample end
        return total;
    }
}
