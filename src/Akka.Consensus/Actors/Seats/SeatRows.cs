using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Plugin;
using Akka.Persistence;

namespace Akka.Consensus.Actors.Seats;

/// <summary>The rows of a seat's present id. The roles read them from the core's copy, which the primary has confirmed.</summary>
internal sealed class SeatRows(PluginEvents events, KeeperThread keeper, Seat seat)
    : PluginRows(events, keeper.RunnerFor(events), keeper.Journal)
{
    public FormerRows Former => field ??= new FormerRows(seat, keeper.Journal, Runner);

    public override void Write(params IEnumerable<RowBatch> batches)
    {
        List<RowBatch> placed = [.. batches];
        placed.ForEach(batch => Load(batch.Stream));
        base.Write(placed.Select(batch => batch with { Stream = seat.Prefix + batch.Stream, First = seat.RowBase + batch.First }));
    }

    public override List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max)
    {
        var (stream, last) = (Load(persistenceId), seat.RowBase + Math.Min(to, long.MaxValue - seat.RowBase));
        return keeper.Read(_ => keeper.Journal.Rows.Read(stream, seat.RowBase + Math.Max(from, 1), last, max))
            .ConvertAll<IPersistentRepresentation>(row => new Persistent(row.Content, row.Number - seat.RowBase, persistenceId));
    }

    public override long Highest(string persistenceId)
    {
        var stream = Load(persistenceId);
        return Math.Max(0, keeper.Read(_ => keeper.Journal.Rows.Highest(stream)) - seat.RowBase);
    }

    public override void Delete(string persistenceId, long upTo)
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
