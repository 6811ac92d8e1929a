// Packages: Akka.Consensus, Akka.Persistence.Query
using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Streams;

namespace Manual;

internal static partial class Samples
{
    public static async Task ProjectAsync(ActorSystem system, ICurrentEventsByTagQuery journal, Offset offset,
        Func<string, object, Offset, Task> saveAsync)
    {
        // sample begin
        var committed = new CommittedOperations(system);
        await foreach (EventEnvelope e in journal.CurrentEventsByTag("account", offset).RunAsAsyncEnumerable(system.Materializer()))
        {
            if (await committed.ReadAsync(e.PersistenceId, e.SequenceNr, e.Event) is { } operation)
                await saveAsync(e.PersistenceId, operation, e.Offset);      // the result and the offset, in one database transaction
        }
        // sample end
    }
}
