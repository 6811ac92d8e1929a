using Akka.Actor;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Plugin;
using Akka.Event;

namespace Akka.Consensus.Actors.Seats;

/// <summary>A seat's snapshots. Their numbers follow the order of the holders, whatever their clocks say (rule 5).</summary>
internal sealed class SeatSnapshotTable(KeeperThread keeper, Seat seat, StatementRunner runner, ExtendedActorSystem system)
    : PluginSnapshotTable(keeper.Snapshots, system, keeper.Plugins.Format, upgrade: () => { })
{
    protected override string Prefix => seat.Prefix;

    protected override long LowestNumber => keeper.Read(_ => keeper.Journal.NextSnapshotNumber());

    protected override bool Adopt(string stream, long number)
    {
        var own = number > seat.SnapshotBase ? number : 0;
        runner.Require(outcome => keeper.Journal.ConfirmLatest(stream, own, outcome));
        return own > 0;
    }

    protected override void Replace(string stream, byte[] stored, IReadOnlyList<Row> pieces, ILoggingAdapter log) =>
        runner.Require(outcome => keeper.Journal.Save(stream, stored, pieces, outcome));
}
