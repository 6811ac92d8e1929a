using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Restores a dump under running or paused replicas. Those that can tell it from a loss of commits must leave it alone.</summary>
internal sealed class DatabaseSwap(ReplicaSet replicas)
{
    /// <param name="dump">The new content.</param>
    /// <param name="history">What had counted in it.</param>
    /// <param name="outlastsHolds">Whether it takes longer than <c>takeover-wait</c>.</param>
    /// <returns>How long it takes. No statement succeeds meanwhile, so none that follows an earlier check lands in the dump.</returns>
    public long Begin(DatabaseContent dump, SeatHistory history, bool outlastsHolds)
    {
        var (world, database) = (replicas.World, replicas.Database);
        var length = (outlastsHolds ? replicas.Plan.Wait : (long)replicas.Settings.WriteWindow.TotalMicroseconds) * 11 / 10;
        world.Faults.Note(Fault.RevertedDisk, "database", $"is replaced within {length / Schedule.Millisecond} ms");
        foreach (var process in replicas.Processes.Where(process => process.IsUp))
        {
            var (isInDump, hasSeat) = (Names(history.Table, process), process.Holder.Seat is not null);
            if (hasSeat && (!isInDump || (outlastsHolds && LacksRows(dump, process))))
                process.IsOutsider = true;
            else if (hasSeat || isInDump || Names(replicas.Checker.Table, process))
                process.Exit("is stopped for the restore");
        }

        database.Restore(dump);
        database.TakeAway(length);
        world.Schedule.After(length, database.EndConnections);
        replicas.Checker.GoBackTo(history);
        replicas.Checker.Lose();
        replicas.Histories.ExpectRestore(completeAt: world.Schedule.Now + length);
        return length;
    }

    private static bool Names(SeatTable table, SeatProcess process) =>
        table.Seats.Any(seat => seat.Holder == process.Id || seat.Successor == process.Id);

    private static bool LacksRows(DatabaseContent dump, SeatProcess process) => process.Borrowed.Prepend(process)
        .All(holder => holder.Journal.Rows.LastRows.Any(row => dump[row.Stream].Highest < row.Number));
}
