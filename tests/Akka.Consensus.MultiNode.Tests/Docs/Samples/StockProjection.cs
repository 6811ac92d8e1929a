// Packages: Akka.Consensus, Akka.Persistence.Sql
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;

namespace Manual;

internal static partial class Inventory
{
    public static async Task ProjectAsync(ActorSystem system, Offset offset, Func<string, int, Offset, Task> addAsync)
    {
        // sample begin
        var operations = new CommittedOperations(system);       // new; create it before the read journal
        var journal = PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        await foreach (EventEnvelope e in journal.CurrentEventsByTag("stock", offset).RunAsAsyncEnumerable(system.Materializer()))
        {
            if (e.Event is Adjusted adjusted)
                await addAsync(e.PersistenceId, adjusted.Quantity, e.Offset);
            else if (await operations.ReadAsync(e.PersistenceId, e.SequenceNr, e.Event) is Move move)       // new
                await addAsync(e.PersistenceId, move.Quantity, e.Offset);
        }
        // sample end
    }
}
