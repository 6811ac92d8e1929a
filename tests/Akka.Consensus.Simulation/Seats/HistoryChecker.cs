using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>Checks that a process repairs only its own history, and contacts only processes of its database. It excuses nothing.</summary>
internal sealed class HistoryChecker(ReplicaSet replicas)
{
    public const string OwnHistory = "H10";
    public const string OwnDatabase = "H11";

    private readonly Dictionary<SeatProcess, (SeatTable Table, HashSet<(long Holder, long TakenIn)> Takes)> _seen = [];

    // When each hold would run out. The locks that it has confirmed may last that long, also after its release.
    private readonly Dictionary<SeatProcess, long> _holdEnds = [];

    // The outsiders whose hold has outlasted the restore, or whose seat the dump has.
    private readonly HashSet<SeatProcess> _reporters = [];
    private long _restoredAt;

    private World World => replicas.World;

    /// <summary>A restore has begun. Statements fail until it is complete.</summary>
    public void ExpectRestore(long completeAt) => _restoredAt = completeAt;

    /// <inheritdoc cref="SeatsChecker.Stepped"/>
    public void Stepped(SeatProcess process, Statement? next)
    {
        var takes = TakesSeenBy(process);
        if (next is NotifyNode && process.Owner is null)
            CheckPeers(process);
        if (process.HasHold)
            _holdEnds[process] = process.HoldEndsAt;
        if (process.IsOutsider && World.Schedule.Now >= _restoredAt
            && (_holdEnds.GetValueOrDefault(process) > _restoredAt || HasSeatInDump(process)))
            _reporters.Add(process);
        if (next is not WriteStatement write)
            return;
        if (IsRepair(process.Holder, write) && !process.HasHold)
            World.Violate(OwnHistory, $"{process.Name} writes rows back without a hold");
        if (process.Holder.View.Setback?.Found.Seats.FirstOrDefault(s => !s.IsFree && !takes.Contains((s.Holder, s.TakenIn))) is { } taken)
            World.Violate(OwnHistory, $"{process.Name} writes over a take of {taken.Name} that it has never seen");
        if (!process.IsOutsider || World.Schedule.Now < _restoredAt)
            return;
        if (replicas.Database.LacksIndex && write is InsertRows)
            World.Violate(OwnHistory, $"{process.Name} adds a row to a table that a restore is still filling");
        if (!IsReport(process, write))
            World.Violate(OwnHistory, $"{process.Name} changes a database that was restored without it");
    }

    private static bool IsRepair(SeatHolder holder, WriteStatement write) => write switch
    {
        InsertRows { Batch.Stream: SeatTable.Stream } => holder.View.Setback is not null,
        InsertRows { Batch: var batch } => batch.Last <= holder.Repair.Journal.LastOf(batch.Stream),
        StoreSnapshot store => store.Number <= holder.Repair.Snapshots.LastOf(store.Stream),
        _ => false,
    };

    private bool HasSeatInDump(SeatProcess process) => replicas.Checker.Table.Seats.Any(seat => seat.Holder == process.Id);

    /// <summary>Whether a row only records the loss, and frees its writer's seats.</summary>
    private bool IsReport(SeatProcess process, WriteStatement write)
    {
        if (!_reporters.Contains(process) || write is not InsertRows { Batch: { Stream: SeatTable.Stream } batch })
            return write is DeleteRows { Stream: SeatTable.Stream };
        var after = SeatTable.Parse(batch.First, batch.Rows[0]);
        return replicas.Checker.Versions(batch.First - 1).Any(before => after.Voters.SequenceEqual(before.Voters)
            && after.Seats.Length == before.Seats.Length
            && before.Seats.Zip(after.Seats).All(seat => seat.First == seat.Second || seat.First.Holder == process.Id));
    }

    private HashSet<(long, long)> TakesSeenBy(SeatProcess process)
    {
        var table = process.Holder.View.Table;
        if (_seen.TryGetValue(process, out var seen) && ReferenceEquals(seen.Table, table))
            return seen.Takes;
        return (_seen[process] = (table, [.. seen.Takes ?? [], .. table.Seats.Select(seat => (seat.Holder, seat.TakenIn))])).Takes;
    }

    /// <summary>A dump names processes that are gone. Real ones may still run beside the database that it was taken from.</summary>
    private void CheckPeers(SeatProcess process)
    {
        foreach (var peer in process.Holder.Peers.Select(seat => replicas.All[seat.Holder]))
        {
            if (peer.ExitedAt < process.StartedAt)
                World.Violate(OwnDatabase, $"{process.Name} contacts {peer.Name}, which has not used its database since it started");
        }
    }
}
