using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

internal enum SeatPhase
{
    Choosing,

    /// <summary>The process has reserved a seat that another still holds.</summary>
    Waiting,

    Held,

    /// <summary>The seat is released or lost. That is final.</summary>
    Ended,
}

/// <summary>What a process leaves behind when it releases its seat.</summary>
internal readonly record struct Farewell(bool IsHandedOver = false, bool IsRemoved = false, bool IsDamaged = false)
{
    /// <summary>Whether another node has counted votes that the journal lacks. That is damage if the seat can be replaced.</summary>
    public bool HasLostVotes { get; init; }
}

/// <summary>
/// One process's part in the protocol of seats: it takes a seat, confirms it, and releases it. The rules are numbered as in
/// docs/internals/protocols.md. A <see cref="SeatKeeper"/> repeats <see cref="Step"/>. The procedures of a
/// <see cref="SeatJournal"/> may run between its statements.
/// </summary>
/// <remarks>
/// An insert proves nothing, because the number of a deleted row is free again. Each phase begins with a check on the primary.
/// </remarks>
/// <param name="process">A random number other than 0 that identifies this process.</param>
/// <param name="settings">The times.</param>
/// <param name="view">Reads the table.</param>
/// <param name="choice">Chooses the seat.</param>
/// <param name="repair">Checks the seat's rows.</param>
/// <param name="losses">Decides what follows if rows are missing.</param>
internal class SeatHolder(long process, SeatSettings settings, SeatView view, SeatChoice choice, RowRepair repair, LossResponse losses)
{
    // A server may log the whole row for each update.
    private const int MaxRenewedBytes = 4096;

    private readonly SeatUpkeep _upkeep = new(settings, view);
    private TimeSpan? _challengeAt;
    private TimeSpan _heldUntil = TimeSpan.MinValue;

    // The row in which this process first had a seat or a reservation, and the last table that still had it.
    private long? _enteredIn;
    private SeatTable _entered = SeatTable.Empty;

    // The row of the table since which the node may read its journal.
    private long? _openedIn;

    /// <summary>The seat that this holder keeps for the holder of the process's own seat; null in that one.</summary>
    public Seat? Borrowed
    {
        private get;
        init => (field, Seat, Phase) = (value, value, value is null ? SeatPhase.Choosing : SeatPhase.Held);
    }

    public SeatLoans Loans { get; init; } = new(process, settings, view);

    public RepairRight Right { get; init; } = new(settings, view, repair);

    public SeatView View => view;

    public RowRepair Repair => repair;

    /// <summary>Set by the shell.</summary>
    public NodeStatus Node { get; set; } = NodeStatus.Starting;

    /// <summary>Set by the keeper. Unlike <see cref="Node"/>, it also applies to the step that is under way.</summary>
    public bool IsToldToStop { private get; set; }

    public SeatPhase Phase { get; private set; }

    /// <summary>The seat as it was reserved, and then as it was taken; null before. Its id never changes.</summary>
    public Seat? Seat { get; private set; }

    /// <summary>Rule 2: the node may read its journal. Every write of a former holder that counted is there.</summary>
    public virtual bool MayOpenJournal => Phase == SeatPhase.Held && _openedIn is not null;

    /// <summary>Rule 4: until this time, messages may leave the node.</summary>
    public TimeSpan HeldUntil => Phase == SeatPhase.Ended ? TimeSpan.MinValue : _heldUntil;

    /// <summary>Rule 7: whether this node bootstraps the group. Only the first id of the table does, and its journal outlives it.</summary>
    public virtual bool IsFounder => Seat is { Index: 0, Generation: 0 } && view.Table.Revision == 0;

    /// <summary>Why the process must exit; null if it need not.</summary>
    public string? ExitReason { get; private set; }

    /// <summary>Whether the seat is a voter's, and the database has none of its votes.</summary>
    public bool HasLostJournal { get; private set; }

    /// <inheritdoc cref="LossResponse.CanDoWithout"/>
    public bool IsReplaceable => losses.CanDoWithout(Seat!);

    /// <summary>Why the last step failed; null if it succeeded.</summary>
    public string? Failure { get; private set; }

    /// <summary>The time until the next step.</summary>
    public TimeSpan Interval => Phase == SeatPhase.Held ? settings.PollInterval : settings.PollInterval / 2;

    /// <summary>Rule 14: the other processes that are known to use this very database, and so may be contacted.</summary>
    public virtual IEnumerable<Seat> Peers =>
        _entered.Seats.Where(seat => seat.Holder != process && seat.Address.Length > 0 && seat.AnsweredIn > _enteredIn);

    /// <summary>Whether this is a voter, and a process that has just taken a spare seat could take its vote.</summary>
    public bool ExpectsLearner => Phase == SeatPhase.Held && Node.Membership.IsVoter(Seat!.Id) && view.Table.Seats.Any(seat =>
        seat is { IsFree: false, IsStopping: false } && view.IsRecent(seat.TakenIn) && !Node.Membership.IsVoter(seat.Id));

    /// <summary>Whether this is the only voter, and another process that is stopping still needs it to close its session.</summary>
    public bool MustStopLast => Phase == SeatPhase.Held && Node.Membership.Voters is [var only] && only == Seat!.Id
        && Peers.Any(seat => seat.IsStopping);

    /// <summary>Whether the node may know what the group has given up in a rollback.</summary>
    private bool HasOutlived => _openedIn is { } openedIn && losses.HasOutlived(openedIn);

    private TableWriter Writer => field ??= new TableWriter(process, view, repair, Right, Verify);

    private bool MayRestoreTable => Phase == SeatPhase.Held && Right.MayRestoreTable(Seat!, _heldUntil);

    public static SeatHolder Create(long process, SeatSettings settings, Seat? borrowed = null)
    {
        var view = new SeatView(settings);
        var repair = new RowRepair(settings, view);
        return new SeatHolder(process, settings, view, new SeatChoice(process, settings, view), repair,
            new LossResponse(process, settings, view, repair))
        {
            Borrowed = borrowed,
        };
    }

    /// <summary>Tells an operator what this process or its group waits for; null if for nothing.</summary>
    public string? DescribeWait() => Phase switch
    {
        SeatPhase.Choosing when view.Table.Seats.Length == SeatTable.MaxSeats =>
            $"All {SeatTable.MaxSeats} seats are held. Run fewer replicas with this option, and the others as clients.",
        SeatPhase.Choosing when view.Table.Seats.IsEmpty => "This process has found no table of seats yet.",
        SeatPhase.Choosing => "This process asks the holders of the voters' seats whether they run.",
        SeatPhase.Waiting when view.Table.Seats[Seat!.Index] is { IsStopping: false } seat && view.RemainingWait(seat) is { } remaining =>
            $"This process waits {Math.Max(1, Math.Ceiling(remaining.TotalSeconds))} s more for the seat {seat.Name} "
            + "(akka.consensus.seats.takeover-wait). Its holder is silent, but may only have lost the database.",
        SeatPhase.Waiting => $"This process waits for the seat {Seat!.Name}, whose holder is stopping. If that was killed, the wait ends "
            + $"after {Math.Ceiling((view.RemainingWait(view.Table.Seats[Seat.Index]) ?? Seat.Wait).TotalSeconds)} s at most.",
        SeatPhase.Held => losses.DescribeWait() ?? _upkeep.DescribeMissingQuorum(Seat!),
        _ => null,
    };

    /// <summary>Reads the table, and changes it or repairs the journal if that is due.</summary>
    public IEnumerable<Statement> Step()
    {
        var outcome = new Outcome();

        // The first step only reads, so that the keeper can look for exited holders before a seat is chosen.
        var steps = view.HasRead ? outcome.Sequence(Refresh, Inspect, ChangeIfDue, RewriteIfDue) : outcome.Sequence(Refresh, Inspect);
        yield return new Subprocedure(steps.Concat(RestoreTable(outcome)));
        EndIfRefused();
        Failure = outcome.Failure;
    }

    /// <summary>Counts rows on the primary. Succeeds only if the seat was still this process's after the call (rule 3).</summary>
    /// <inheritdoc cref="SeatView.Verify" path="/param"/>
    public IEnumerable<Statement> Confirm(IReadOnlyList<RowRange> ranges, Outcome outcome, RowUpdate? own = null)
    {
        yield return new Subprocedure(Verify(ranges, outcome, own));
        if (Phase != SeatPhase.Held)
            outcome.Failure = ExitReason ?? "This process does not hold its seat.";
    }

    /// <summary>Frees the seat and those that it has borrowed, or withdraws the reservation. Repeat it while it fails.</summary>
    public IEnumerable<Statement> Release(Farewell farewell, Outcome outcome)
    {
        EndBeforeRelease();
        Loans.EndAll();
        if (!Right.MustNotWrite)
            yield return new Subprocedure(view.Verify([], outcome));
        if (view.Setback is not null)
            Right.GiveWay(_openedIn is null ? null : Seat, _heldUntil);
        if (Right.MustNotWrite)
            outcome.Failure = "The database has another table of seats.";
        var left = Left(view.Table, farewell);
        if (outcome.HasFailed || ReferenceEquals(left, view.Table))
            yield break;
        yield return new Subprocedure(Writer.Change(HasOutlived || Right.HasGivenWay ? left : left.With(Node.Membership), outcome));
        if (view.Table.Loss?.NoticedIn == left.Loss?.NoticedIn)
            Right.OwedReport = null;
        var isHeld = view.Table.Seats.Any(seat => Borrowed is null ? seat.Holder == process : IsOwn(seat));
        if (!outcome.HasFailed && (isHeld || Right.OwedReport is not null))
            outcome.Failure = "The table of seats has changed.";
    }

    public bool IsLog(string stream) => stream == Seat!.Prefix + settings.LogStream;

    /// <summary>Ends the hold if a stream that has no rows is a log that the group knows, and returns whether it has.</summary>
    public virtual bool EndIfLogIsLost(string stream)
    {
        if (Phase != SeatPhase.Held || !IsLog(stream) || view.Table.Revision == 0)
            return false;
        if (view.Table.Needed.Any(IsOwn))
        {
            HasLostJournal = true;
            End($"The database has lost the journal of the voter {Seat!.Name}. No process takes this seat again until the group has "
                + "removed its node. Restart this process to take another. If half or more of the voters' journals are lost, stop all "
                + "replicas and restore the database.");
        }
        else if (Seat!.CreatedIn != Seat.TakenIn && !Seat.IsRemoved)
        {
            // A spare seat keeps its id only if it had rows when it was chosen.
            End($"The database has lost the rows of the seat {Seat.Name}. Restart this process, so that it gets a new id.");
        }

        return Phase == SeatPhase.Ended;
    }

    /// <summary>From now on nothing counts, and nothing leaves the node.</summary>
    public void End(string? reason)
    {
        if (Phase != SeatPhase.Ended)
            (Phase, ExitReason) = (SeatPhase.Ended, reason);
    }

    /// <summary>Rule 6. A successor need not wait, so nothing may count or leave the node once the release may be stored.</summary>
    protected virtual void EndBeforeRelease() => End(reason: null);

    /// <summary>Rule 4. With an open challenge, another process may have begun its wait before this check.</summary>
    protected virtual TimeSpan? ValidUntil(Seat own, TimeSpan currentAt) => own.ChallengedIn == 0 ? currentAt + settings.Validity : null;

    /// <summary>A borrowed seat may be borrowed again by the same process, and then has another holder.</summary>
    private bool IsOwn(Seat seat) => seat.Holder == process && (Seat is null || seat.Index == Seat.Index)
        && (Borrowed is null || seat.TakenIn == Borrowed.TakenIn);

    private SeatTable Left(SeatTable table, Farewell farewell)
    {
        if (Right.OwedReport is { } cause && !table.Seats.IsEmpty)
            table = losses.Report(table, cause, Node);
        if (Borrowed is null && Seat is not null)
            table = Loans.WithoutEnded(table, Seat);
        return table.Seats.FirstOrDefault(IsOwn) is { } held ? table.With(held.Released(farewell))
            : table.With(table.Seats.Where(seat => seat.Successor == process).Select(seat => seat with { Successor = 0 }));
    }

    /// <summary>Asks the primary only if a read shows a change, or if the hold is due for its renewal.</summary>
    private IEnumerable<Statement> Refresh(Outcome outcome)
    {
        var tails = repair.Journal.Tails();
        var isDue = view.IsDueAt(view.Now + Interval);
        if (!isDue)
            yield return new Subprocedure(view.Poll(tails, outcome));
        isDue = isDue || view.IsDueAt(view.Now) || tails.Exists(repair.Journal.Lacks);
        if (isDue && !outcome.HasFailed)
            yield return new Subprocedure(Verify([], outcome));
    }

    /// <summary>The phase and the hold follow only what the primary has confirmed.</summary>
    private IEnumerable<Statement> Verify(IReadOnlyList<RowRange> ranges, Outcome outcome, RowUpdate? own = null)
    {
        var tails = repair.Journal.Tails();
        yield return new Subprocedure(view.Verify([.. tails, .. ranges], outcome, own ?? OwnRow()));
        if (view.ParseError is { } error)
            End($"{error} Restart all replicas.");
        if (outcome.HasFailed)
            yield break;
        Follow(view.Table);
        if (Phase != SeatPhase.Held)
            yield break;
        repair.Observe(tails);
        EndIfRefused();
        if (Phase == SeatPhase.Held)
            ExtendHold();
    }

    /// <summary>An open snapshot keeps each version of an updated row. If all updated one row, each poll would read all of them.</summary>
    private RowUpdate? OwnRow() => repair.Journal.LastRows.Where(row => row.Content.Length <= MaxRenewedBytes)
        .Select(row => settings.Commits.Update(row.Stream, row.Number)).FirstOrDefault();

    private void EndIfRefused()
    {
        if (Phase == SeatPhase.Ended || Right.FindRefusal(Phase == SeatPhase.Held ? Seat : null, _heldUntil) is not { } refusal)
            return;
        End(refusal);
        Right.GiveWay(_openedIn is null ? null : Seat, _heldUntil);
    }

    private IEnumerable<Statement> Inspect(Outcome outcome) => Phase switch
    {
        SeatPhase.Choosing => choice.Inspect(outcome),
        SeatPhase.Held => repair.Audit(Confirm, outcome),
        _ => [],
    };

    private IEnumerable<Statement> RewriteIfDue(Outcome outcome) => Phase == SeatPhase.Held && losses.MayRewrite
        ? outcome.Sequence(Writer.AwaitRestore, _ => AsRepair(repair.Rewrite(Confirm, outcome)), Inspect)
        : [];

    private IEnumerable<Statement> AsRepair(IEnumerable<Statement> procedure) => WriteStatement.Limit(procedure,
        () => view.Setback is null || MayRestoreTable ? Right.Deadline(HeldUntil) : TimeSpan.MinValue);

    private IEnumerable<Statement> RestoreTable(Outcome outcome)
    {
        yield return new Subprocedure(AsRepair(Writer.Restore(() => MayRestoreTable ? losses.Restore(Node) : null, outcome)));
        if (!MayRestoreTable)
            yield return new Subprocedure(Right.WatchRestore(HeldUntil));
    }

    private IEnumerable<Statement> ChangeIfDue(Outcome outcome) => Writer.Change(Decide(), outcome);

    private void ExtendHold()
    {
        var own = view.Table.Seats[Seat!.Index];
        Invariant.Require(own.Holder == process, "a hold is extended on the seat of another process");
        if (ValidUntil(own, view.CurrentAt) is { } until && until > _heldUntil)
            _heldUntil = until;
    }

    private void Follow(SeatTable table)
    {
        var held = table.Seats.FirstOrDefault(IsOwn);
        switch (Phase)
        {
            case SeatPhase.Held when held?.TakenIn != Seat!.TakenIn:
                End($"The seat {Seat.Name} was given up, because this process was paused or did not reach the database for "
                    + "akka.consensus.seats.takeover-wait, or because the database was replaced. Restart the process.");
                break;
            case SeatPhase.Choosing or SeatPhase.Waiting when held is not null:
                Invariant.Require(Seat is null || Seat.Id == held.Id, "a process holds another seat than the one that gave it its id");
                (Phase, Seat) = (SeatPhase.Held, held);
                _enteredIn ??= held.TakenIn;
                break;
            case SeatPhase.Choosing when table.Seats.FirstOrDefault(seat => seat.Successor == process) is { } reserved:
                (Phase, Seat, _enteredIn) = (SeatPhase.Waiting, reserved, reserved.ReservedIn);
                break;
            case SeatPhase.Waiting when !IsWorthWaitingFor(table.Seats.FirstOrDefault(seat => seat.Id == Seat!.Id)):
                End($"This process has waited for the seat {Seat!.Name}, which is not available after all. Restart it to take another.");
                break;
        }

        if (Phase is SeatPhase.Waiting or SeatPhase.Held)
            _entered = table;
        if (Phase == SeatPhase.Held && Borrowed is null)
            Loans.Follow(table, Seat!);
        if (HasOutlived)
        {
            End("The database has lost rows, and too few voters still had them in memory. Restart this process, so that it continues "
                + "from the state of the database.");
        }
        else if (Phase == SeatPhase.Held && !losses.BlocksStart)
        {
            _openedIn ??= table.Number;
        }
    }

    /// <summary>A holder that has answered its challenge, and does not stop, keeps its seat.</summary>
    private bool IsWorthWaitingFor(Seat? reserved) => reserved is { IsDamaged: false } && reserved.Successor == process
        && (reserved.IsFree || reserved.IsStopping || reserved.ChallengedIn != 0);

    /// <summary>The table that this process wants. Until it has ended, it also frees abandoned seats (rule 1).</summary>
    private SeatTable Decide() => Phase switch
    {
        // A process that is stopping may be killed before it could release the seat again.
        SeatPhase.Choosing or SeatPhase.Waiting when IsToldToStop || Node.IsStopping => view.Table,
        SeatPhase.Choosing when choice.FindsOnlyRemains => RefuseSecondGroup(),
        SeatPhase.Choosing => view.WithProgress(choice.Next(view.WithoutSilent(process))),
        SeatPhase.Waiting => view.WithProgress(Await(view.WithoutSilent(process))),
        SeatPhase.Held => Maintain(view.WithoutSilent(process)),
        _ => view.Table,
    };

    private SeatTable RefuseSecondGroup()
    {
        End("The database has journals of seats, but not their table. A clean-up job has probably deleted old rows. Exclude the "
            + "persistence ids that begin with 'akka-consensus/' from it, and restore the database. To begin an empty group instead, "
            + "delete all rows of the former one, or use another akka.consensus.group.");
        return view.Table;
    }

    private SeatTable Maintain(SeatTable table)
    {
        var own = table.Seats[Seat!.Index];
        var next = _upkeep.Next(table, own, Borrowed is null ? Node : Node with { IsStopping = true, Address = own.Address });
        if (!_upkeep.MustRestart)
            return losses.Next(Borrowed is null && MayOpenJournal ? Loans.Next(next, own, Node) : next, Node);
        End($"The group needs a holder on a free voter's seat. Restart this process, which holds {Seat.Name}, to take it.");
        return view.Table;
    }

    private SeatTable Await(SeatTable table)
    {
        var seat = table.Seats[Seat!.Index];

        // The read that shows the reservation may also show the damage. The next one ends the wait.
        if (seat.IsFree)
            return seat.IsDamaged ? table : choice.Take(table, seat);

        // A starting process has asked whether the successors run. Without an answer, it would reserve this seat for itself.
        if (table.AskedIn > seat.ReservedIn)
            seat = seat with { ReservedIn = table.Next };

        // A stopping holder may be killed before it releases the seat.
        _challengeAt = seat.ChallengedIn == 0 ? _challengeAt ?? view.Now + 2 * settings.PollInterval : null;
        return table.With(view.Now >= _challengeAt ? seat.Challenged(table.Next) : seat);
    }
}
