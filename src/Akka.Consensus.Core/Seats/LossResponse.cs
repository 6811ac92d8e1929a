using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Seats;

/// <summary>Rule 11: records a loss of rows in the table, and decides whether the group keeps the lost commits or gives them up.</summary>
/// <remarks>
/// If a majority of the voters has run since before the loss, each chosen value is still in the memory of one of them. They write their
/// rows again, and clients notice only a delay. Otherwise a quorum of successors lacks votes. Then the survivors must not write theirs,
/// because those would contradict what the successors choose. They exit, so that all nodes continue from the database's state.
/// </remarks>
internal class LossResponse(long process, SeatSettings settings, SeatView view, RowRepair repair)
{
    private (long RolledBackIn, TimeSpan Since)? _waiting;

    /// <summary>Whether a new holder must not open its journal yet.</summary>
    public virtual bool BlocksStart => view.Table.Loss is { Phase: not LossPhase.Over };

    /// <summary>Whether this process lacks rows, and the table allows it to write them again.</summary>
    public virtual bool MayRewrite => repair.Cause is not null && view.Table.Loss is { Phase: LossPhase.Over } loss && Covers(loss);

    /// <summary>Whether a node that has read its journal at a row of the table may know what the group has given up since.</summary>
    public virtual bool HasOutlived(long openedIn) => view.Table.Loss?.RolledBackIn > openedIn;

    /// <summary>Whether a seat that lacks votes which another node has counted is marked as damaged, and so replaced.</summary>
    /// <remarks>
    /// That is always safe, but in a rollback the node that remembers the votes exits, and the group needs this journal. A holder checks
    /// its rows before it answers a challenge, and each take challenges the voters. So if a majority has answered since without recording
    /// a loss, only this seat's rows were lost, and no rollback will follow.
    /// </remarks>
    public virtual bool CanDoWithout(Seat own) => view.Table.Loss switch
    {
        { IsRepaired: true } => true,
        { Phase: not LossPhase.Over } => false,
        _ => view.Table.IsMajority(seat => seat.Index != own.Index && !seat.IsFree && seat.AnsweredIn > own.TakenIn),
    };

    /// <summary>Tells an operator why no journal is opened; null if the loss does not prevent that.</summary>
    public string? DescribeWait() => view.Table.Loss switch
    {
        { Phase: LossPhase.Open } => "The database has lost rows. The group waits to see whether a majority of its voters still runs.",
        { Phase: LossPhase.Waiting } loss => "The database has lost rows. The group waits "
            + $"{Math.Max(1, Math.Ceiling(RemainingWait(loss).TotalSeconds))} s more, until the former holders of locks have given up.",
        _ => null,
    };

    /// <summary>The table to write in place of rows of the table itself that the database has lost.</summary>
    public SeatTable Restore(NodeStatus node) => Record(view.Table with { }, view.Setback!.Cause, intactIn: view.Table.Number, node);

    /// <summary>The record of a process that exits without a repair. It changes nothing for a majority that runs on that table.</summary>
    public virtual SeatTable Report(SeatTable table, LossCause cause, NodeStatus node) =>
        Record(table, cause, intactIn: table.Number, node with { Membership = Membership.Unknown });

    /// <summary>The table with this process's next step.</summary>
    public SeatTable Next(SeatTable table, NodeStatus node)
    {
        if (repair.Cause is { } cause && !(table.Loss is { } recorded && Covers(recorded)))
            table = Record(table, cause, repair.IntactIn, node);
        return table.Loss switch
        {
            { Phase: LossPhase.Open } loss => Decide(Answer(table, loss, node)),
            { Phase: LossPhase.Waiting } loss when RemainingWait(loss) <= TimeSpan.Zero =>
                table with { Loss = loss with { Phase = LossPhase.Over } },
            { Phase: LossPhase.Over } loss when loss.NoticedIn == node.ClearedLoss && !repair.IsIncomplete => table with { Loss = null },
            _ => table,
        };
    }

    /// <summary>A successor notices that old rows are missing, and does not vote. So their deletion needs no decision.</summary>
    private static SeatTable Record(SeatTable table, LossCause cause, long intactIn, NodeStatus node)
    {
        if (table.Loss is { Phase: not LossPhase.Over })
            return table;
        var loss = new DataLoss(table.Next, intactIn, cause == LossCause.OldRowsDeleted ? LossPhase.Over : LossPhase.Open)
        {
            IsDeletion = cause != LossCause.LostCommits,
            RolledBackIn = table.Loss?.RolledBackIn ?? 0,
            LongestSession = node.LongestSession,
            UnixTime = node.UnixTime,
        };
        return table.With(node.Membership) with { Loss = loss };
    }

    private static bool Predates(Seat seat, DataLoss loss) => !seat.IsFree && seat.TakenIn <= loss.IntactIn;

    /// <summary>The challenges free the seats of voters that have crashed, so the decision cannot stay open.</summary>
    private SeatTable Decide(SeatTable table)
    {
        var loss = table.Loss!;
        if (table.IsMajority(seat => Predates(seat, loss) && seat.AnsweredIn >= loss.NoticedIn))
            return table with { Loss = loss with { Phase = LossPhase.Over } };
        if (!table.IsMajority(seat => Predates(seat, loss)))
            return table.WithOpenVoters() with { Loss = loss with { Phase = LossPhase.Waiting, RolledBackIn = table.Next } };
        return table.Challenging(table.OfVoters.Where(seat => seat.Holder != process && seat.AnsweredIn < loss.NoticedIn));
    }

    private SeatTable Answer(SeatTable table, DataLoss loss, NodeStatus node)
    {
        if (node.LongestSession > loss.LongestSession)
            table = table with { Loss = loss with { LongestSession = node.LongestSession } };
        return table.With(table.Seats.Where(seat => seat.Holder == process && seat.AnsweredIn < loss.NoticedIn)
            .Select(seat => seat with { AnsweredIn = table.Next }));
    }

    private bool Covers(DataLoss loss) => loss.NoticedIn > repair.IntactIn;

    /// <summary>No quorum has acknowledged a keep-alive since the decision, and a client counts from before it sent the last one.</summary>
    private TimeSpan RemainingWait(DataLoss loss)
    {
        if (_waiting?.RolledBackIn != loss.RolledBackIn)
            _waiting = (loss.RolledBackIn, view.Now);
        return loss.LongestSession * (1 + 2 * settings.ClockDrift) - (view.Now - _waiting.Value.Since);
    }
}
