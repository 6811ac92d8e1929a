using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence.Query;
using Akka.Persistence.Sql.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

// Projections, with the read journal of Akka.Persistence.Sql.
public sealed partial class EntityStateSpec
{
    [Fact]
    public async Task A_projection_should_see_each_committed_operation_once_wherever_it_resumes()
    {
        await StartAsync(Sum with { Tags = ["account"] });
        var (slow, aborted, read) = (await PrepareAsync("a", 3), await PrepareAsync("b", 7), await PrepareAsync("c", 0));
        await Task.WhenAll(Enumerable.Range(0, 110).Select(_ => ChangeAsync(1)));
        await (await PrepareAsync("d", 2))(Vote.Yes);
        await aborted(Vote.No);
        await read(Vote.Yes);
        await slow(Vote.Yes);
        long[] expected = [.. Enumerable.Repeat(1L, 110), 2, 3];
        var journal = PersistenceQuery.Get(System).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);

        List<(long Amount, Offset Offset)> tagged = [];
        await ProjectAsync(Offset.NoOffset());
        Assert.Equal(expected, tagged.Select(each => each.Amount));
        tagged.RemoveRange(110, 2);
        await ProjectAsync(tagged[^1].Offset);
        Assert.Equal(expected, tagged.Select(each => each.Amount));

        var events = await journal.CurrentEventsByPersistenceId(Id, 0, long.MaxValue)
            .RunWith(Sink.Seq<EventEnvelope>(), System.Materializer());
        Assert.Equal(expected, (await ResumeAtEachAsync()).OfType<Move>().Select(move => move.Amount));
        DeleteFirstEvent();
        Assert.Matches("KeepsEvents", (await Assert.ThrowsAsync<InvalidOperationException>(ResumeAtEachAsync)).Message);

        Task<object?[]> ResumeAtEachAsync() =>
            Task.WhenAll(events.Select(e => new CommittedOperations(System).ReadAsync(e.PersistenceId, e.SequenceNr, e.Event)));

        Task ProjectAsync(Offset start) => AccountProjection.RunAsync(System, start, (_, committed, offset) =>
        {
            tagged.Add((((Move)committed.Operation).Amount, offset));
            return Task.CompletedTask;
        }).WaitAsync(Patience);
    }
}
