using Akka.Actor;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal.Plugin;
using Akka.Event;

namespace Akka.Consensus.Actors.Seats;

/// <summary>A seat's snapshots. Their numbers follow the order of the holders, whatever their clocks say (rule 5).</summary>
internal sealed class SeatSnapshotTable(KeeperThread keeper, Seat seat, StatementRunner runner, ExtendedActorSystem system)
    : PluginSnapshotTable(keeper.Snapshots, system, new PluginFormat { IsPlain = true }, upgrade: () => { })
{
    protected override string Prefix => seat.Prefix;

    protected override long LowestNumber => keeper.Read(_ => keeper.Journal.NextSnapshotNumber());

    protected override bool Adopt(long number) => number > seat.SnapshotBase;

    protected override void Replace(string stream, byte[] stored, ILoggingAdapter log)
    {
        var outcome = new Outcome();
        runner.Run(keeper.Journal.Save(stream, stored, outcome));
        if (outcome.HasFailed)
            throw new IOException(outcome.Failure);
    }
}
