namespace Akka.Consensus.Core.Seats;

/// <summary>Rule 13: decides whether a process may write lost rows again, or must accept the database as it is and exit.</summary>
/// <remarks>
/// A process cannot tell an accident from an operator's restore. But a database that has its take has had no other writer of its journal,
/// and nobody has continued without a process whose hold is valid.
/// </remarks>
internal class RepairRight(SeatSettings settings, SeatView view, RowRepair repair)
{
    private const string Remedy = "It writes nothing back. Restart it, so that it continues from the state of the database.";

    private TimeSpan? _restoringAt;

    /// <summary>Whether the process has accepted another table than its own. Nothing that its node knows belongs there.</summary>
    public bool HasGivenWay { get; private set; }

    /// <summary>The loss that it has yet to record in that table; null for none.</summary>
    public LossCause? OwedReport { get; set; }

    /// <summary>Whether it exits without any write, because others may have continued without it.</summary>
    public bool MustNotWrite { get; private set; }

    /// <summary>Whether a holder may write the table that the primary lacks.</summary>
    public bool MayRestoreTable(Seat own, TimeSpan heldUntil) => view.Setback?.Found is { } found && HasHold(view.Now, heldUntil)
        && !repair.HasForeignRow && (found.Number == 0 || HasTake(found, own)) && found.Seats.All(view.KnowsTake);

    /// <summary>Accepts the database as it is.</summary>
    /// <remarks>
    /// The loss is recorded there if locks may still be held, or if the seat is still this process's. Other nodes may then remember votes
    /// that its successor will lack.
    /// </remarks>
    /// <param name="opened">The seat whose journal the node has used; null for none.</param>
    /// <param name="heldUntil">The end of its hold.</param>
    public void GiveWay(Seat? opened, TimeSpan heldUntil)
    {
        var reports = opened is not null
            && (HasHold(view.Setback?.Since ?? view.Now, heldUntil) || KeepsSeat(view.Setback?.Found ?? view.Table, opened));
        OwedReport = reports ? view.Setback?.Cause ?? repair.Cause ?? LossCause.LostCommits : null;
        (HasGivenWay, MustNotWrite) = (true, !reports);
        view.Forget();
    }

    /// <summary>A process with a valid hold awaits the end of a restore, because it can record the loss only then.</summary>
    public IEnumerable<Statement> WatchRestore(TimeSpan heldUntil)
    {
        if (view.Setback is null || !HasHold(view.Now, heldUntil))
            yield break;
        var index = new RequireIndex();
        yield return index;
        if (index.Failure is not null)
            _restoringAt = view.Now;
    }

    /// <summary>Why a process must exit; null if it need not.</summary>
    /// <param name="held">Its seat; null if it holds none yet.</param>
    /// <param name="heldUntil">The end of its hold.</param>
    public virtual string? FindRefusal(Seat? held, TimeSpan heldUntil)
    {
        // A process with an older seat may still restore the table, and then this one can continue.
        var lacksTable = view.Now - view.Setback?.Since >= settings.AnswerTime && !(view.Now - _restoringAt < settings.AnswerTime)
            && !(held is not null && MayRestoreTable(held, heldUntil));
        if (held is not null && !HasHold(view.Now, heldUntil) && (lacksTable || repair.IsIncomplete))
        {
            return "The database has lost rows or was restored, while this process was paused or could not use it for "
                + $"akka.consensus.seats.takeover-wait. {Remedy}";
        }

        return lacksTable || repair.HasForeignRow
            ? $"The database was restored or replaced, or has lost commits since before this process took a seat. {Remedy}"
            : null;
    }

    /// <summary>The time by which a row that is written again must leave the process.</summary>
    public virtual TimeSpan Deadline(TimeSpan heldUntil)
    {
        var checkedUntil = (view.Setback?.CheckedAt ?? view.CurrentAt) + settings.WriteWindow;
        return checkedUntil < heldUntil ? checkedUntil : heldUntil;
    }

    protected virtual bool HasHold(TimeSpan time, TimeSpan heldUntil) => time < heldUntil;

    /// <summary>A table from before the take may be that of a backup, or of the database from which this one was copied.</summary>
    protected virtual bool HasTake(SeatTable found, Seat own) => Shows(found, own);

    protected virtual bool KeepsSeat(SeatTable found, Seat own) => Shows(found, own);

    private static bool Shows(SeatTable found, Seat own) =>
        found.Seats.Any(seat => (seat.Id, seat.Holder, seat.TakenIn) == (own.Id, own.Holder, own.TakenIn));
}
