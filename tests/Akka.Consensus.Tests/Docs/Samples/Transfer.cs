// Packages: Akka.Consensus, Akka.Hosting
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static async Task<string> TransferAsync(ActorSystem system, string requestId, CancellationToken cancellationToken)
    {
        // sample begin
        IActorRef accounts = await ActorRegistry.For(system).GetAsync<Account>(cancellationToken);
        IAtomicTransaction transfer = AtomicCommit.Get(system).Begin(new() { Id = requestId });     // takes effect once for this id
        transfer.EnlistEntity(accounts, "ada", new Deposit(-40));
        transfer.EnlistEntity(accounts, "bob", new Deposit(40));

        string answer = await transfer.ExecuteAsync(TimeSpan.FromSeconds(30), cancellationToken) switch
        {
            Committed done => done.HasResults() ? $"ada has {done.ResultOf<Balance>("ada").Amount} left" : "transferred",
            Aborted { Kind: AbortKind.Refused } refused => $"refused: {refused.Reason}",
            Aborted aborted => $"this call failed ({aborted.Kind}): repeat it with the same id",
            InDoubt { Reason: { } reason } => $"not known: {reason}",
            _ => "not known: repeat it with the same id",
        };
        // sample end
        return answer;
    }
}
