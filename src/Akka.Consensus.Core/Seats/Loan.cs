namespace Akka.Consensus.Core.Seats;

internal enum LoanPhase
{
    Needed,

    /// <summary>The node no longer votes, and has some time to hand over its transactions.</summary>
    HandingOver,

    Over,
}

/// <summary>
/// A seat that a process has borrowed. The shell runs its <see cref="Keeper"/>, and a node that announces its stop from the start, until
/// <see cref="TryEnd"/> succeeds. To the group, that node is a replica that shuts down gracefully.
/// </summary>
internal sealed class Loan(SeatHolder holder)
{
    public SeatHolder Holder => holder;

    public SeatKeeper Keeper { get; } = new(holder);

    public Seat Seat { get; } = holder.Seat!;

    public LoanPhase Phase { get; set; }

    /// <summary>Since when the group could do without the seat; null if it cannot.</summary>
    public TimeSpan? SpareSince { get; set; }

    /// <summary>Whether to stop the node, and release the seat.</summary>
    /// <param name="handOver">Asks the node to hand over its transactions, and returns whether it has.</param>
    public bool TryEnd(Func<bool> handOver)
    {
        var knowsItsDemotion = holder.Node.Membership is { IsKnown: true } membership && !membership.IsVoter(Seat.Id);
        if (Phase == LoanPhase.HandingOver && knowsItsDemotion && handOver())
            (Phase, Keeper.Farewell) = (LoanPhase.Over, Keeper.Farewell with { IsHandedOver = true });
        return Phase == LoanPhase.Over || holder.Phase == SeatPhase.Ended;
    }
}
