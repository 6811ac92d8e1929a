using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Plugin;
using Akka.Persistence;

namespace Akka.Consensus.Actors.Seats;

/// <summary>The rows of a seat's present id. The roles read them from the core's copy, which the primary has confirmed.</summary>
internal sealed class SeatJournalTable(PluginEvents events, KeeperThread keeper, Seat seat)
    : PluginJournalTable(events.Thread, keeper.WatchedRunnerFor(events), keeper.Journal, keeper.Plugins.Format)
{
    public FormerRows Former => field ??= new FormerRows(seat, keeper.Journal, Runner);

    /// <inheritdoc cref="SeatJournal.LoadAll"/>
    public void LoadAll(IEnumerable<string> persistenceIds) =>
        Runner.Require(outcome => keeper.Journal.LoadAll(persistenceIds.Select(id => seat.Prefix + id), outcome));

    public override long Highest(string persistenceId)
    {
        var stream = Load(persistenceId);
        return Math.Max(0, keeper.Read(_ => keeper.Journal.Rows.Highest(stream)) - seat.RowBase);
    }

    protected override void WriteRows(List<RowBatch> batches) =>
        base.WriteRows(batches.ConvertAll(batch => batch with { Stream = Load(batch.Stream), First = seat.RowBase + batch.First }));

    protected override List<IPersistentRepresentation> ReadRows(string persistenceId, long from, long to, int max)
    {
        var (stream, last) = (Load(persistenceId), seat.RowBase + Math.Min(to, long.MaxValue - seat.RowBase));
        return keeper.Read(_ => keeper.Journal.Rows.Read(stream, seat.RowBase + Math.Max(from, 1), last, max))
            .ConvertAll<IPersistentRepresentation>(row => new Persistent(row.Content, row.Number - seat.RowBase, persistenceId));
    }

    protected override void DeleteRows(string persistenceId, long upTo)
    {
        while (Former.TryStep(persistenceId))
        {
            // They are usually gone by now. If not, the statement below would delete them all.
        }

        Runner.Require(outcome => keeper.Journal.Delete(seat.Prefix + persistenceId, seat.RowBase + upTo, outcome));
    }

    private string Load(string persistenceId)
    {
        Runner.Require(outcome => keeper.Journal.Load(seat.Prefix + persistenceId, outcome));
        return seat.Prefix + persistenceId;
    }
}
