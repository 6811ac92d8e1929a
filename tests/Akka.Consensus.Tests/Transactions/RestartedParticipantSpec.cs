using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What the participant of an external resource writes and deletes after a restart.</summary>
public sealed class RestartedParticipantSpec(TransactionNode node) : EntitySpec(node)
{
    private long LatestSnapshot =>
        (long)Node.Execute($"SELECT coalesce(max(sequence_number), 0) FROM snapshot WHERE persistence_id = '{Id}'")!;

    [Fact]
    public async Task After_a_gap_it_should_keep_the_events_that_a_repair_needs()
    {
        await StoreAsync(new ParticipantStarted(), new ParticipantStarted(), new ParticipantStarted());
        Node.Execute($"DELETE FROM journal WHERE persistence_id = '{Id}' AND sequence_number = 2");
        Start();

        // An intact journal loses its first events with the second snapshot.
        HashSet<long> snapshots = [0];
        await UntilAsync(async () =>
        {
            await ExecuteAsync(id: null);
            snapshots.Add(LatestSnapshot);
            return snapshots.Count > 6;
        });

        Assert.Matches("lacks the events 2 to 2", Problem);
        Assert.Equal(1L, Node.Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{Id}' AND deleted = 0"));
    }

    [Fact]
    public async Task A_restart_should_not_count_as_a_step_of_the_clock()
    {
        Start();
        await ExecuteAsync("before");
        await Node.CrashAsync(Actor);

        Start();
        await ExecuteAsync("after");

        var rows = await PersistenceQuery.Get(System).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier)
            .CurrentEventsByPersistenceId(Id, 0, long.MaxValue).RunWith(Sink.Seq<EventEnvelope>(), System.Materializer());
        Assert.Equal([TimeSpan.Zero], rows.Select(row => row.Event).OfType<ParticipantStarted>().Select(s => s.ClockStep).Distinct());
    }

    private void Start() => Actor = System.ActorOf(new ExternalResource(Id).Props, Id);

    private async Task ExecuteAsync(string? id) =>
        Assert.IsType<Committed>(await Node.Begin(new() { Id = id }, (Actor, "work")).ExecuteAsync(Patience));
}
