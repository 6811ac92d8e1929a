using System.Collections.Immutable;

namespace Akka.Consensus.Core.Seats;

/// <summary>Rule 12: a process whose group lacks running voters borrows their free seats, until the voters have changed.</summary>
/// <remarks>
/// A borrowed seat has a <see cref="SeatHolder"/> and a node of its own, so all other rules apply to it, and Paxos sees only a restart.
/// Only availability depends on when a seat is borrowed or returned.
/// <para>One row takes all the seats that a majority lacks, and the borrowed nodes vote together with those of other processes. So two
/// processes never wait for each other's seats.</para>
/// </remarks>
internal class SeatLoans(long process, SeatSettings settings, SeatView view)
{
    private readonly List<Loan> _loans = [];

    // The row in which each seat was last borrowed. A seat whose node always fails must not hide the others.
    private readonly Dictionary<int, long> _takenIn = [];
    private TimeSpan? _lackingSince;
    private long _lastTakenIn;

    /// <summary>The borrowed seats. A loan that leaves this list is over.</summary>
    public IReadOnlyList<Loan> Current => _loans;

    /// <summary>Follows the table that the primary has confirmed. A take may be stored although its insert has failed.</summary>
    public void Follow(SeatTable table, Seat own)
    {
        var borrowed = BorrowedIn(table, own).ToList();
        foreach (var lost in _loans.FindAll(loan => !borrowed.Exists(seat => IsOf(loan, seat))))
        {
            lost.Phase = LoanPhase.Over;
            _loans.Remove(lost);
            _takenIn[lost.Seat.Index] = lost.Seat.TakenIn;
        }

        _loans.AddRange(borrowed.FindAll(seat => seat.TakenIn > _lastTakenIn).Select(seat => new Loan(NewHolder(seat))));
        _lastTakenIn = table.Number;
    }

    /// <summary>The table in which the ended loans are free, and the seats that are due are borrowed.</summary>
    public SeatTable Next(SeatTable table, Seat own, NodeStatus node)
    {
        table = WithoutEnded(table, own);
        _loans.ForEach(loan => Review(loan, table));
        var lacking = FindLacking(table, node);
        _lackingSince = lacking.Count == 0 ? null : _lackingSince ?? view.Now;

        // Replicas that start together are about to take these seats. During the wait for a takeover, they would have reserved them.
        var isUnclaimed = lacking.TrueForAll(seat => seat.Successor == 0 && view.HasJustTimedOut(seat));
        if (!isUnclaimed && !view.HasWaited(_lackingSince, settings.Patience / 2))
            return table;

        // A process that waits for one of them gets it after the loan.
        return table.With(lacking.Select(seat => seat.TakenBy(process, settings.TakeoverWait, table.Next) with
        {
            IsStopping = true,
            Address = node.Address,
            Successor = seat.Successor,
        }));
    }

    /// <summary>Rule 6, for the seats that the process releases together with its own.</summary>
    public void EndAll() => _loans.ForEach(loan => loan.Holder.End(reason: null));

    /// <summary>Frees the borrowed seats whose hold has ended. Their own release may have failed, and is not attempted again.</summary>
    public SeatTable WithoutEnded(SeatTable table, Seat own)
    {
        foreach (var seat in BorrowedIn(table, own).ToList())
        {
            var loan = _loans.Find(loan => IsOf(loan, seat));
            if (loan is null || HasEnded(loan))
                table = table.With(seat.Released(loan?.Keeper.Farewell ?? default));
        }

        return table;
    }

    protected virtual SeatHolder NewHolder(Seat seat) => SeatHolder.Create(process, settings, seat);

    protected virtual bool HasEnded(Loan loan) => loan.Holder.Phase == SeatPhase.Ended;

    protected virtual bool MayBorrow(Seat seat) => seat is { IsFree: true, IsDamaged: false };

    /// <summary>The free seats that would give the voters, and the former voters of a change, a majority that runs.</summary>
    protected virtual List<Seat> FindLacking(SeatTable table, NodeStatus node)
    {
        // Before the first membership, the founder may have to restore a backup, which only a process's own node can do.
        if (node.IsStopping || node.Address.Length == 0 || table.Revision == 0)
            return [];
        var lacking = node.LacksQuorum ? Complete(table, table.Voters, []) : [];
        return [.. lacking, .. Complete(table, table.Former, lacking)];
    }

    protected virtual void Review(Loan loan, SeatTable table)
    {
        var isNeeded = table.Needed.Any(seat => seat.Index == loan.Seat.Index);
        var isSpare = !isNeeded || (HasStayingMajority(table, table.Voters) && HasStayingMajority(table, table.Former));
        loan.SpareSince = isSpare ? loan.SpareSince ?? view.Now : null;
        if (view.HasWaited(loan.SpareSince))
            loan.Phase = LoanPhase.Over;
        else if (!isNeeded && loan.Phase == LoanPhase.Needed)
            loan.Phase = LoanPhase.HandingOver;
    }

    private static bool IsOf(Loan loan, Seat seat) => (loan.Seat.Index, loan.Seat.TakenIn) == (seat.Index, seat.TakenIn);

    private IEnumerable<Seat> BorrowedIn(SeatTable table, Seat own) =>
        table.Seats.Where(seat => seat.Holder == process && seat.Index != own.Index);

    /// <summary>The fewest further seats for a majority, because each costs the memory of a node; none if too few are free.</summary>
    private List<Seat> Complete(SeatTable table, ImmutableArray<NodeId> voters, List<Seat> planned)
    {
        var idle = table.Seats.Where(seat => voters.Contains(seat.Id) && !Runs(seat)).Except(planned).ToList();

        // The id of a voter whose journal was lost may have no seat any more.
        var missing = idle.Count + voters.Except(table.Seats.Select(seat => seat.Id)).Count() - ((voters.Length - 1) / 2);
        var free = idle.Where(MayBorrow).OrderBy(seat => (_takenIn.GetValueOrDefault(seat.Index), !table.Former.Contains(seat.Id)))
            .Take(missing).ToList();
        return free.Count == missing ? free : [];
    }

    private bool HasStayingMajority(SeatTable table, ImmutableArray<NodeId> voters) =>
        voters.IsEmpty || 2 * table.Seats.Count(seat => voters.Contains(seat.Id) && Runs(seat) && !seat.IsStopping) > voters.Length;

    private bool Runs(Seat seat) => seat.Holder == process || !(seat.IsFree || view.IsSilent(seat));
}
