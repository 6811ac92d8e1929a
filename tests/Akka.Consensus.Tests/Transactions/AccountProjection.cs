using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Reads the committed operations with the tag "account", as an application's projection does.</summary>
internal static class AccountProjection
{
    public static async Task RunAsync(ActorSystem system, Offset offset, Func<string, CommittedOperation, Offset, Task> saveAsync)
    {
        // It registers the events' serializer, so it must exist before the read journal.
        var operations = new CommittedOperations(system);
        var journal = PersistenceQuery.Get(system).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);
        await foreach (var e in journal.CurrentEventsByTag("account", offset).RunAsAsyncEnumerable(system.Materializer()))
        {
            if (await operations.ReadCommittedAsync(e.PersistenceId, e.SequenceNr, e.Event) is { } committed)
                await saveAsync(e.PersistenceId, committed, e.Offset);
        }
    }
}
