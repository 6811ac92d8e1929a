// Packages: Akka.Consensus, Akka.Hosting
using Akka.Consensus.Transactions;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static async Task<int?> BillAsync(IAtomicCommit commit, ActorRegistry actors, string requestId, string customer)
    {
        // sample begin
        IAtomicTransaction sale = commit.Begin(new() { Id = requestId });
        sale.EnlistEntity(actors.Get<Account>(), customer, new Deposit(-10));
        sale.Enlist(actors.Get<InvoiceHandler>(), new AddInvoice(customer));

        int? number = await sale.ExecuteAsync(TimeSpan.FromSeconds(30)) is Committed done && done.HasResults()
            ? done.ResultOf<InvoiceAdded>(1).Number
            : null;
        // sample end
        return number;
    }
}
