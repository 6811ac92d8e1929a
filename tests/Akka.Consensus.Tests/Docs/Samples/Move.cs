// Packages: Akka.Consensus
using Akka.Actor;
using Akka.Consensus.Transactions;

namespace Manual;

internal static partial class Samples
{
    public static async Task<bool> MoveAsync(ActorSystem system, IActorRef accounts, string requestId)
    {
        // sample begin
        var transfer = AtomicCommit.Get(system).Begin(new() { Id = requestId });
        transfer.EnlistEntity(accounts, "bob", new Deposit(-40));
        transfer.EnlistEntity(accounts, "ada", new Deposit(40));
        var outcome = await transfer.ExecuteAsync(TimeSpan.FromSeconds(30));
        // sample end
        return outcome is Committed;
    }
}
