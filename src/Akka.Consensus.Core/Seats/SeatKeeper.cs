namespace Akka.Consensus.Core.Seats;

/// <summary>Drives a <see cref="SeatHolder"/> in its process: first <see cref="Keep"/>, and then <see cref="Release"/>.</summary>
internal sealed class SeatKeeper(SeatHolder holder)
{
    /// <summary>How long a release is attempted. A process that is killed after its grace period releases nothing.</summary>
    public static readonly TimeSpan ReleaseTime = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RepairTime = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan VerdictTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan ReleaseRetryInterval = TimeSpan.FromMilliseconds(50);

    private bool _isStopped;

    public SeatHolder Holder => holder;

    /// <summary>What to record with the release.</summary>
    public Farewell Farewell
    {
        get => holder.HasLostJournal || (field.HasLostVotes && holder.IsReplaceable) ? new Farewell(IsDamaged: true) : field;
        set;
    }

    /// <summary>Ends <see cref="Keep"/> after its present step.</summary>
    public void Stop() => _isStopped = holder.IsToldToStop = true;

    /// <summary>Takes a seat, and confirms it until it is lost or <see cref="Stop"/> is called. The shell may shorten the pauses.</summary>
    public IEnumerable<Statement> Keep()
    {
        while (!_isStopped && holder.Phase != SeatPhase.Ended)
        {
            var needsSeat = holder.Phase != SeatPhase.Held;
            var node = new ReadNode();
            yield return node;
            holder.Node = node.Status;
            if (needsSeat)
            {
                var search = new FindExited([.. holder.View.Table.Seats.SelectMany(seat => (long[])[seat.Holder, seat.Successor])]);
                yield return search;
                holder.View.Exited = search.Exited;
            }

            yield return new Subprocedure(holder.Step());
            var hasSeat = holder.Phase == SeatPhase.Held;
            if (needsSeat && hasSeat)
                yield return new DeleteProofs([.. holder.View.Table.Seats.Select(seat => seat.Holder)]);
            yield return new NotifyNode();
            yield return new Pause(holder.Interval) { IsRandom = !hasSeat };
        }
    }

    /// <summary>Ends the hold, and frees the seat. It fails unless the database confirms that within <see cref="ReleaseTime"/>.</summary>
    public IEnumerable<Statement> Release(Outcome outcome)
    {
        var node = new ReadNode();
        yield return node;

        // A stopped node no longer knows the sessions that a record of a loss must name.
        holder.Node = node.Status with { LongestSession = new[] { node.Status.LongestSession, holder.Node.LongestSession }.Max() };
        holder.Repair.RequestAudit();
        for (var now = node.SentAt; now < node.SentAt + ReleaseTime;)
        {
            // The copy of the rows ends with this process, so this is the last chance to write missing ones.
            if (MayRepair(now - node.SentAt) || AwaitsVoters(now - node.SentAt))
                yield return new Subprocedure(holder.Step());
            outcome.Failure = "Rows of the seat are missing.";
            if (!MayRepair(now - node.SentAt) && !AwaitsVoters(now - node.SentAt))
                yield return new Subprocedure(holder.Release(Farewell, outcome));
            if (!outcome.HasFailed || holder.Right.MustNotWrite)
                yield break;
            var pause = new Pause(ReleaseRetryInterval) { IsRandom = true };
            yield return pause;
            now = pause.AnsweredAt;
        }
    }

    /// <summary>A node can learn of its lost votes before a majority has answered its take. So could each of its successors.</summary>
    private bool AwaitsVoters(TimeSpan elapsed) =>
        holder.MayOpenJournal && Farewell is { HasLostVotes: true, IsDamaged: false } && elapsed < VerdictTime;

    private bool MayRepair(TimeSpan elapsed) => holder is { MayOpenJournal: true, Repair.IsAuditDue: true } && elapsed < RepairTime;
}
