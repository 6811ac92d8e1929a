using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>The numbers are stored.</summary>
internal enum LossPhase
{
    /// <summary>It is not known yet whether a majority of the voters still has its votes in memory.</summary>
    Open = 0,

    /// <summary>It has not. The group is silent until the clients have given up their locks.</summary>
    Waiting = 1,

    Over = 2,
}

/// <summary>The record in the <see cref="SeatTable"/> that the database has lost rows (rule 11). Immutable.</summary>
/// <param name="NoticedIn">The row of the table that recorded it.</param>
/// <param name="IntactIn">The last row at which the recorder had all its rows. A later holder may have read too few.</param>
/// <param name="Phase">How far the group has dealt with it.</param>
internal sealed record DataLoss(long NoticedIn, long IntactIn, LossPhase Phase)
{
    /// <summary>Whether a clean-up job is the likely cause, rather than a failover or a restore.</summary>
    public bool IsDeletion { get; init; }

    /// <summary>The row that gave up the lost commits, of this loss or of an earlier one that is not cleared; 0 for none.</summary>
    public long RolledBackIn { get; init; }

    /// <summary>The longest time to live of a session that a witness of the loss has known.</summary>
    public TimeSpan LongestSession { get; init; }

    /// <summary>When it was noticed, only for display.</summary>
    public TimeSpan UnixTime { get; init; }

    /// <summary>Whether the group has kept the lost rows.</summary>
    public bool IsRepaired => Phase == LossPhase.Over && RolledBackIn < NoticedIn;

    public static DataLoss Read(StateReader reader) => new(reader.ReadNumber(), reader.ReadNumber(), (LossPhase)reader.ReadInt())
    {
        IsDeletion = reader.ReadInt() != 0,
        RolledBackIn = reader.ReadNumber(),
        LongestSession = TimeSpan.FromTicks(reader.ReadNumber()),
        UnixTime = TimeSpan.FromTicks(reader.ReadNumber()),
    };

    public void Write(StateWriter writer)
    {
        long[] numbers = [NoticedIn, IntactIn, (long)Phase, IsDeletion ? 1 : 0, RolledBackIn, LongestSession.Ticks, UnixTime.Ticks];
        foreach (var number in numbers)
            writer.Write(number);
    }
}
