// Packages: Akka.Consensus, Akka.Persistence.Sql
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;

namespace Manual;

internal static partial class Samples
{
    public static async Task ProjectAsync(ActorSystem system, Offset offset, Func<string, CommittedOperation, Offset, Task> saveAsync)
    {
        // sample begin
        var operations = new CommittedOperations(system);       // before the read journal
        var journal = PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        await foreach (EventEnvelope e in journal.CurrentEventsByTag("account", offset).RunAsAsyncEnumerable(system.Materializer()))
        {
            if (await operations.ReadCommittedAsync(e.PersistenceId, e.SequenceNr, e.Event) is { } committed)
                await saveAsync(e.PersistenceId, committed, e.Offset);      // the result and the offset, in one database transaction
        }
        // sample end
    }
}
