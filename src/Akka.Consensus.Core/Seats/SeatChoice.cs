using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// Decides which seat a starting process takes: a voter's if one is free, and a spare one if a majority of the voters runs. Otherwise it
/// reserves the seat of a silent or stopping voter. Its node's id is then known, so the application can start while it waits.
/// </summary>
internal class SeatChoice(long process, SeatSettings settings, SeatView view)
{
    // Each new seat comes with challenges to this many others, so the seats of crashed processes are freed faster than they are added.
    private const int SweptSeats = 3;

    // Whether a spare seat has rows that must be kept, by its last take. A removed node needs only its transactions.
    private readonly Dictionary<(NodeId Id, long TakenIn, bool IsRemoved), bool> _hasRows = [];
    private TimeSpan? _askedAt;
    private TimeSpan? _remainsSince;

    /// <summary>Whether seats have rows, but their table is gone. A running holder would have written it again by now.</summary>
    public bool FindsOnlyRemains => view.Table.Seats.IsEmpty && view.HasWaited(_remainsSince);

    /// <summary>Looks for the rows that the next choice depends on.</summary>
    public IEnumerable<Statement> Inspect(Outcome outcome) => view.Table.Seats.IsEmpty ? FindRemains(outcome) : InspectSpare(outcome);

    /// <summary>The table with this process's next step.</summary>
    public SeatTable Next(SeatTable table)
    {
        if (table.Seats.IsEmpty)
            return _remainsSince is null ? CreateFirstSeat(table) : table;

        // A voter's seat comes first, because the quorum may depend on it.
        if (table.Needed.FirstOrDefault(seat => seat.IsFree && IsOpen(seat)) is { } free)
            return Take(table, free);

        // A group that has its quorum can add this process as a learner, which is faster than a takeover.
        if (table.IsMajority(Stays) && !MayLeaveVoterFree(table))
            return TakeSpare(table);

        // Old rows do not show who runs. So the holders and the successors are asked, and get some time to answer.
        if (!HasAskedAll(table))
            return table.Challenging(table.Needed.Where(IsUnknown)) with { AskedIn = table.Next };
        _askedAt ??= view.Now;
        if (table.OfVoters.FirstOrDefault(seat => IsOpen(seat) && WillBeFree(seat)) is { } awaited)
            return AskForAddresses(table.With(awaited with { Successor = process, ReservedIn = table.Next }));

        // When that time is over, each voter's seat is in use, reserved or damaged.
        return view.HasWaited(_askedAt) ? TakeSpare(table) : table;
    }

    /// <summary>Takes a free seat.</summary>
    public SeatTable Take(SeatTable table, Seat seat)
    {
        Invariant.Require(seat is { IsFree: true, IsDamaged: false }, "a seat is taken although it is held or damaged");
        return AskForAddresses(table.With(seat.TakenBy(process, settings.TakeoverWait, table.Next)));
    }

    /// <summary>Gives a spare seat a new id and an empty journal, unless a quorum or a transaction may need the present one.</summary>
    /// <remarks>The group knows a member by its journal, so an id whose journal is gone could never take part again.</remarks>
    protected virtual Seat Reuse(Seat spare, long row) =>
        IsDisposable(spare) || !_hasRows[KeyOf(spare)] ? spare.Renewed(process, row) : spare;

    /// <summary>Rule 7. A new group beside the rows of seats would silently lack their state.</summary>
    protected virtual IEnumerable<Statement> FindRemains(Outcome outcome)
    {
        var search = new FindSeatRows();
        yield return search;
        if (!outcome.Fails(search))
            _remainsSince = search.IsFound ? _remainsSince ?? view.Now : null;
    }

    private static (NodeId, long, bool) KeyOf(Seat seat) => (seat.Id, seat.TakenIn, seat.IsRemoved);

    private static bool IsDisposable(Seat seat) => seat.IsRemoved && (seat.IsHandedOver || seat.IsDamaged);

    /// <summary>Finds out whether the spare seat that would be taken has rows that must be kept.</summary>
    private IEnumerable<Statement> InspectSpare(Outcome outcome)
    {
        // A silent holder can still write, until a row has freed its seat.
        if (FindSpare(view.Table) is not { } seat || !NeedsInspection(seat))
            yield break;
        var streams = seat.IsRemoved ? settings.TransactionStreams : [settings.LogStream];
        RowRange[] ranges = [.. streams.Select(stream => RowRange.After(seat.Prefix + stream, seat.RowBase))];
        yield return new Subprocedure(view.Verify(ranges, outcome));
        if (!outcome.HasFailed)
            _hasRows[KeyOf(seat)] = Array.Exists(ranges, range => range.Highest > 0);
    }

    private SeatTable CreateFirstSeat(SeatTable table)
    {
        var first = Seat.Create(index: 0, generation: 0, process, table.Next);
        return Take(table, first) with { Voters = [first.Id] };
    }

    private SeatTable TakeSpare(SeatTable table)
    {
        if (FindSpare(table) is not { } spare)
            return AddSeat(table);
        if (NeedsInspection(spare))
            return table;
        return Take(table, Reuse(spare, table.Next));
    }

    private SeatTable AddSeat(SeatTable table)
    {
        var swept = table.Challenging(table.Seats.Except(table.Needed).Where(IsUnasked).OrderBy(seat => seat.AnsweredIn).Take(SweptSeats));
        return table.Seats.Length == SeatTable.MaxSeats
            ? swept
            : Take(swept, Seat.Create(table.Seats.Length, generation: 0, process, table.Next));
    }

    // A member comes first, because its coordinator may have transactions to finish.
    private Seat? FindSpare(SeatTable table) => table.Seats.Except(table.Needed)
        .Where(seat => seat.IsFree && (seat.IsRemoved || !seat.IsDamaged) && !HasSuccessor(seat))
        .MinBy(seat => (seat.Successor != 0, seat.IsRemoved));

    private bool NeedsInspection(Seat seat) => !IsDisposable(seat) && !_hasRows.ContainsKey(KeyOf(seat));

    /// <summary>Rule 14. Only an answer on top of this process's own row shows that a voter uses the same database.</summary>
    private SeatTable AskForAddresses(SeatTable table) => table.Challenging(table.Needed.Where(seat => seat.Holder != process));

    private bool HasAskedAll(SeatTable table) => view.IsRecent(table.AskedIn) && !table.Needed.Any(IsUnasked);

    /// <summary>Whether a voter's seat is free, and reserved by a process that may have crashed. This one may have to take it.</summary>
    private bool MayLeaveVoterFree(SeatTable table) => table.Needed.Any(seat => seat.IsFree && AwaitsSuccessor(seat));

    /// <summary>Whether a holder has not answered in time, or has announced its stop.</summary>
    private bool WillBeFree(Seat seat) => IsUnknown(seat) ? view.HasWaited(_askedAt) : seat.IsStopping;

    /// <summary>Whether a seat has a holder that has not written since this process started.</summary>
    private bool IsUnknown(Seat seat) => !seat.IsFree && !view.IsRecent(seat.AnsweredIn);

    private bool IsUnasked(Seat seat) => IsUnknown(seat) && seat.ChallengedIn == 0;

    private bool Stays(Seat seat) => !seat.IsFree && !IsUnknown(seat) && !seat.IsStopping;

    private bool HasSuccessor(Seat seat) => seat.Successor != 0 && view.IsRecent(seat.ReservedIn) && !view.Exited.Contains(seat.Successor);

    /// <summary>Whether a successor may still answer.</summary>
    private bool AwaitsSuccessor(Seat seat) =>
        seat.Successor != 0 && !HasSuccessor(seat) && !view.Exited.Contains(seat.Successor) && !view.HasWaited(_askedAt);

    /// <summary>Whether this process may take or reserve a seat without getting in the way of another.</summary>
    private bool IsOpen(Seat seat) => !seat.IsDamaged && !HasSuccessor(seat) && !AwaitsSuccessor(seat);
}
