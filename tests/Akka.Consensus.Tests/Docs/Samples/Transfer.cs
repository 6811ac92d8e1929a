// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    public static async Task<string> TransferAsync(ActorSystem system, IActorRef accounts, CancellationToken cancellationToken)
    {
        // sample begin
        IAtomicTransaction transfer = AtomicCommit.Get(system).Begin(new() { Protocol = CommitProtocol.PaxosCommit });
        transfer.EnlistEntity(accounts, "ada", new Deposit(-40));
        transfer.EnlistEntity(accounts, "bob", new Deposit(40));

        TransactionOutcome outcome = await transfer.CommitAsync(TimeSpan.FromSeconds(5), cancellationToken);
        string said = outcome switch
        {
            Committed => "both have it",
            Aborted aborted => $"nothing was done: {aborted.Reason}",
            InDoubt inDoubt => $"nobody has said yet: ask again with ResolveAsync about {inDoubt.Id}",
            Forgotten => "asked too late: nobody remembers whether it was done",
            _ => throw new InvalidOperationException(),
        };
        // sample end
        return said;
    }
}
