using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>What the nodes have relied on. A restore takes it back together with the database. Immutable.</summary>
internal sealed record SeatHistory
{
    /// <summary>Each row that was the last one of the table of seats.</summary>
    public ImmutableSortedDictionary<long, SeatTable> Tables { get; init; } =
        ImmutableSortedDictionary<long, SeatTable>.Empty.Add(0, SeatTable.Empty);

    public SeatTable Table { get; init; } = SeatTable.Empty;

    /// <summary>The last counted batch of each id and stream.</summary>
    public ImmutableDictionary<(NodeId Id, string Stream), RowBatch> Rows { get; init; } = [];

    /// <summary>How new each id's last counted snapshot is.</summary>
    public ImmutableDictionary<NodeId, long> Snapshots { get; init; } = [];

    public NodeId? Founder { get; init; }
}

/// <summary>Checks the rules of seats against the database, which the processes see only in part.</summary>
/// <param name="replicas">The processes and their database.</param>
/// <param name="membership">The group's latest membership.</param>
internal sealed class SeatsChecker(ReplicaSet replicas, Func<Membership> membership)
{
    public const string OneHolder = "H1";
    public const string Original = "H2";
    public const string ReadsAll = "H3";
    public const string Fenced = "H4";
    public const string NoGap = "H5";
    public const string OneFounder = "H6";
    public const string Kept = "H7";
    public const string EndsInTime = "H8";
    public const string NoFalseLoss = "H9";

    // The content at the moment when a process lost its seat, or released it.
    private readonly Dictionary<(long Process, int Index, long TakenIn), DatabaseContent> _fences = [];

    private readonly List<SeatHistory> _abandoned = [];
    private readonly HashSet<SeatProcess> _withOldSnapshot = [];
    private long? _lostAt;

    // Whether a row of the table was written on top of an older one than the last, after a loss.
    private bool _isForked;

    public SeatHistory History { get; private set; } = new();

    /// <summary>Whether the database has lost commits among other faults, so that a holder may stop before it has repaired them.</summary>
    public bool MayLoseVotes { get; set; }

    public SeatTable Table => History.Table;

    private World World => replicas.World;

    /// <summary>The database has lost rows under running processes.</summary>
    public void Lose() => _lostAt = World.Schedule.Now;

    /// <summary>Only outsiders still remember what has counted in the present history.</summary>
    public void GoBackTo(SeatHistory history)
    {
        _abandoned.Add(History);
        (History, MayLoseVotes, _isForked) = (history, false, false);
    }

    /// <summary>What a row of the table of seats has been, in this history and in those that restores have abandoned.</summary>
    public IEnumerable<SeatTable> Versions(long row) =>
        _abandoned.Prepend(History).Select(history => history.Tables.GetValueOrDefault(row)).OfType<SeatTable>();

    /// <summary>Whether a database has the table, and all that counts of the held seats.</summary>
    public bool IsComplete(DatabaseContent content) => content[SeatTable.Stream].Highest == Table.Number
        && replicas.Holders.Where(process => process.IsActive).All(process => AgeOf(process.Holder.Seat!, content)
            >= History.Snapshots.GetValueOrDefault(process.Holder.Seat!.Id) && process.Journal.Rows.Whole()
                .SelectMany(range => process.Journal.Rows.Read(range.Stream, range.First, range.Last))
                .All(row => content[row.Stream].Includes(new RowBatch(row.Stream, row.Number, [row.Content]))));

    public void Changed(Statement statement, DatabaseContent before)
    {
        if (statement is InsertRows { Batch: var batch })
        {
            var isTable = batch.Stream == SeatTable.Stream;
            if (batch.Last < before[batch.Stream].Tombstone)
                World.Probes.Hit(isTable ? SeatsProbe.DeletedTableWasInsertedAgain : SeatsProbe.TrimmedRowWasInserted);
            if (isTable && batch.First == Table.Next && !_isForked)
                Advance(SeatTable.Parse(batch.First, batch.Rows[0]));
            else if (isTable && batch.First > before[batch.Stream].Highest)
                _isForked = true;
        }
        else if (statement is StoreSnapshot or DeleteOlderSnapshots && !FollowsLostSnapshot(statement, before))
        {
            foreach (var seat in Table.Seats.Where(seat => AgeOf(seat, before) >= History.Snapshots.GetValueOrDefault(seat.Id)))
                CheckSnapshot(seat, AgeOf(seat, replicas.Database.Content));
        }
    }

    /// <summary>A procedure has run up to its next statement, or to its end.</summary>
    public void Stepped(SeatProcess process, Statement? next)
    {
        if (process.IsOutsider)
            return;
        var (holder, seen) = (process.Holder, process.Holder.View.Table);
        if (next is CheckSeats && !Versions(seen.Number).Any(table => table.Seats.SequenceEqual(seen.Seats)))
            Violate(Original, $"{process.Name} trusts a row {seen.Number} that never was the table of seats");
        if (process.HasHold)
            CheckHold(process);
        if (holder is { Phase: SeatPhase.Held, IsFounder: true, Seat.Id: var id })
        {
            if (History.Founder is null)
                History = History with { Founder = id };
            else if (History.Founder != id)
                Violate(OneFounder, $"{id} may bootstrap, and so might {History.Founder}");
        }
    }

    public void Recovered(SeatProcess process, IReadOnlyList<string> streams)
    {
        // A process that has lost its seat again may read before its successor writes. Nothing that it does counts.
        if (process.IsOutsider || _fences.ContainsKey(TenureOf(process)))
            return;
        var id = process.Holder.Seat!.Id;
        if (_withOldSnapshot.Remove(process))
            ViolateForVotes(ReadsAll, $"{process.Name} has read an older snapshot than one that counts");
        foreach (var batch in streams.Select(stream => History.Rows.GetValueOrDefault((id, stream))).OfType<RowBatch>())
        {
            var read = process.Journal.Rows.Read(batch.Stream, batch.Last, long.MaxValue, max: 1);
            if (read is not [var row] || (row.Number == batch.Last && !row.Content.SequenceEqual(batch.Rows[^1])))
                ViolateForVotes(ReadsAll, $"{process.Name} has not read row {batch.Last} of {batch.Stream}, which counts");
        }
    }

    /// <summary>A process has read a snapshot of some age, or 0 for none. It may still find its log empty, and then uses neither.</summary>
    public void Loaded(SeatProcess process, long age)
    {
        if (age < History.Snapshots.GetValueOrDefault(process.Holder.Seat!.Id))
            _withOldSnapshot.Add(process);
    }

    public void Counted(SeatProcess process, RowBatch batch, long begunAt)
    {
        if (process.IsOutsider)
            return;
        if (_fences.TryGetValue(TenureOf(process), out var fence) && !fence[batch.Stream].Includes(batch))
            ViolateForVotes(Fenced, $"{process.Name} counts row {batch.Last} of {batch.Stream}, stored after it had lost the seat");
        var (stored, previous) = (replicas.Database.Content[batch.Stream], batch.First - 1);
        if (!(_lostAt >= begunAt) && !stored.Includes(batch))
            Violate(ReadsAll, $"{process.Name} counts row {batch.Last} of {batch.Stream}, which a failover could lose");
        if (_lostAt < begunAt && previous > Math.Max(process.Holder.Seat!.RowBase, stored.Tombstone) && !stored.Rows.ContainsKey(previous))
            Violate(NoGap, $"{process.Name} counts row {batch.First} of {batch.Stream}, although the row before is missing");
        var key = (process.Holder.Seat!.Id, batch.Stream);
        if (batch.Last > (History.Rows.GetValueOrDefault(key)?.Last ?? 0))
            History = History with { Rows = History.Rows.SetItem(key, batch) };
    }

    public void Saved(SeatProcess process, long age)
    {
        if (process.IsOutsider)
            return;
        var seat = process.Holder.Seat!;
        if (_fences.TryGetValue(TenureOf(process), out var fence) && AgeOf(seat, fence) < age)
            ViolateForVotes(Fenced, $"{process.Name} counts a snapshot that was stored after it had lost the seat");
        if (age > History.Snapshots.GetValueOrDefault(seat.Id))
            History = History with { Snapshots = History.Snapshots.SetItem(seat.Id, age) };
    }

    /// <summary>The process is about to release its seat and exit.</summary>
    public void Ends(SeatProcess process)
    {
        var reason = process.Holder.ExitReason;
        foreach (var (_, probe) in SeatsProbes.ByExitReason.Where(p => reason?.Contains(p.Words, StringComparison.Ordinal) == true))
            World.Probes.Hit(probe);
    }

    private static (long, int, long) TenureOf(SeatProcess process) => (process.Id, process.Holder.Seat!.Index, process.Holder.Seat.TakenIn);

    private static long AgeOf(Seat seat, DatabaseContent content) =>
        content[seat.Prefix + SeatProcess.SnapshotStream].LatestSnapshot is { } latest ? BitConverter.ToInt64(latest) : 0;

    /// <summary>The database has lost a snapshot just after its confirmation. Its holder has a copy, and must write it again.</summary>
    private bool FollowsLostSnapshot(Statement statement, DatabaseContent before) =>
        _lostAt is not null && statement is DeleteOlderSnapshots delete && !before[delete.Stream].Snapshots.ContainsKey(delete.Number);

    private void CheckSnapshot(Seat seat, long age)
    {
        if (age < History.Snapshots.GetValueOrDefault(seat.Id))
            ViolateForVotes(ReadsAll, $"the latest snapshot of {seat.Id} is older than one that counts");
    }

    private void CheckHold(SeatProcess process)
    {
        foreach (var other in replicas.Holders)
        {
            var isRival = other != process && other.Holder.Seat?.Index == process.Holder.Seat!.Index && other.HasHold;
            if (isRival && !World.IsExcused(Excuse.ClockHasStopped, MayBeBehind(other) || MayBeBehind(process)))
                Violate(OneHolder, $"{process.Name} and {other.Name} both hold {process.Holder.Seat!.Name}");
        }

        // A challenge could have been written just after the last read, and be timed by the fastest clock.
        var earliestTake = replicas.Database.TableReadAt(process.Host) + replicas.Plan.Wait * 1_000_000 / (1_000_000 + World.Plan.Drift);
        if (process.HoldEndsAt - earliestTake is > 0 and var excess && !World.IsExcused(Excuse.ClockHasStopped, MayBeBehind(process)))
            World.Violate(EndsInTime, $"the hold of {process.Name} ends {excess} µs after another process could take its seat");

        // A hold from before the stop has run out after that time.
        bool MayBeBehind(SeatProcess holder) => World.Schedule.Now < holder.ClockResumesAt + replicas.Plan.Wait;
    }

    private void Advance(SeatTable next)
    {
        foreach (var (before, after) in Table.Seats.Zip(next.Seats))
        {
            if (!before.IsFree && (before.Holder, before.TakenIn) != (after.Holder, after.TakenIn))
                _fences[(before.Holder, before.Index, before.TakenIn)] = replicas.Database.Content;
            if (before.Id != after.Id)
                CheckDiscard(before);
            else if (after.IsRemoved && after.TakenIn == next.Number)
                World.Probes.Hit(SeatsProbe.RemovedSeatWasTakenForItsTransactions);
        }

        if (next.Loss?.NoticedIn == next.Number)
            CheckLoss(next.Loss);
        History = History with { Tables = History.Tables.Add(next.Number, next), Table = next };
        var seats = string.Join("; ", next.Seats.Select(Describe));
        World.Trace.Note("table", $"{next.Number}: voters {string.Join(' ', next.Voters)}; {seats}; {next.Loss}");
    }

    private void CheckLoss(DataLoss loss)
    {
        World.Probes.Hit(loss.IsDeletion ? SeatsProbe.DeletedRowsWereRecorded : SeatsProbe.LostCommitsWereRecorded);
        var mayBeMisled = loss.IsDeletion && replicas.Database.Servers.HasUsedFormerPrimary;
        if (_lostAt is null && !World.IsExcused(Excuse.FormerPrimaryHasNoRowToUpdate, mayBeMisled))
            World.Violate(NoFalseLoss, $"{loss} is recorded, although the database has lost nothing");
    }

    private void CheckDiscard(Seat seat)
    {
        World.Probes.Hit(SeatsProbe.SeatGotANewId);

        // A node without its log can never take part again, whatever other rows it has.
        var log = seat.Prefix + SeatProcess.LogStream;
        if (!History.Rows.ContainsKey((seat.Id, log)) || replicas.Database.Content[log].Highest <= seat.RowBase)
            return;
        var hasTransactions = replicas.Settings.TransactionStreams.Any(name => History.Rows.ContainsKey((seat.Id, seat.Prefix + name)));
        if (!membership().Retired.Contains(seat.Id))
            Violate(Kept, $"the journal of {seat.Id} is discarded, although the group has not removed it");
        else if (hasTransactions && !seat.IsHandedOver && !seat.IsDamaged)
            ViolateForVotes(Kept, $"the journal of {seat.Id} is discarded with its transactions");
    }

    private string Describe(Seat seat)
    {
        (bool Applies, string Text)[] marks =
        [
            (true, $"{seat.Id} {NameOf(seat.Holder)}"), (seat.ChallengedIn != 0, "challenged"), (seat.IsStopping, "stopping"),
            (seat.Successor != 0, $"for {NameOf(seat.Successor)}"), (seat.IsRemoved, "removed"), (seat.IsDamaged, "damaged"),
        ];
        return string.Join(' ', marks.Where(mark => mark.Applies).Select(mark => mark.Text));

        string NameOf(long process) => process == 0 ? "free" : replicas.All[process].Name;
    }

    private void ViolateForVotes(string rule, string what)
    {
        if (!World.IsExcused(Excuse.HolderStoppedBeforeItsRepair, MayLoseVotes))
            Violate(rule, what);
    }

    private void Violate(string rule, string what)
    {
        if (!World.IsExcused(Excuse.TableWasChangedBeforeItsRepair, MayLoseVotes && _isForked))
            World.Violate(rule, what);
    }
}
