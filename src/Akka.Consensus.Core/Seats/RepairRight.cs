namespace Akka.Consensus.Core.Seats;

/// <summary>Rule 13: decides whether a process may write lost rows again, or must accept the database as it is and exit.</summary>
/// <remarks>
/// A process cannot tell an accident from an operator's restore. But a database that has its take has had no other writer of its journal,
/// and nobody has continued without a process whose hold is valid.
/// </remarks>
internal class RepairRight(SeatSettings settings, SeatView view, RowRepair repair)
{
    private const string Remedy = "It writes nothing back. Restart it, so that it continues from the state of the database.";

    /// <summary>Whether the process has accepted another table than its own. Nothing that its node knows belongs there.</summary>
    public bool HasGivenWay { get; private set; }

    /// <summary>Whether it has yet to record the loss in that table.</summary>
    public bool OwesReport { get; set; }

    /// <summary>Whether it exits without any write, because others may have continued without it.</summary>
    public bool MustNotWrite { get; private set; }

    /// <summary>Whether a holder may write the table that the primary lacks.</summary>
    public bool MayRestoreTable(Seat own, TimeSpan heldUntil) => view.Setback?.Found is { } found && HasHold(view.Now, heldUntil)
        && !repair.HasForeignRow && (found.Number == 0 || HasTake(found, own)) && found.Seats.All(view.KnowsTake);

    /// <summary>Accepts the database as it is. Locks may still be held, so a node with a valid hold must record the loss there.</summary>
    public void GiveWay(bool hasOpenedJournal, TimeSpan heldUntil)
    {
        OwesReport = hasOpenedJournal && HasHold(view.Setback?.Since ?? view.Now, heldUntil);
        (HasGivenWay, MustNotWrite) = (true, !OwesReport);
        view.Forget();
    }

    /// <summary>Why a process must exit; null if it need not.</summary>
    /// <param name="held">Its seat; null if it holds none yet.</param>
    /// <param name="heldUntil">The end of its hold.</param>
    public virtual string? FindRefusal(Seat? held, TimeSpan heldUntil)
    {
        // A process with an older seat may still restore the table, and then this one can continue.
        var lacksTable = view.Now - view.Setback?.Since >= settings.AnswerTime && !(held is not null && MayRestoreTable(held, heldUntil));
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
    protected virtual bool HasTake(SeatTable found, Seat own) =>
        found.Seats.Any(seat => (seat.Id, seat.Holder, seat.TakenIn) == (own.Id, own.Holder, own.TakenIn));
}
