using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>Replaces the membership. Only leaders propose it, one at a time.</summary>
/// <param name="Next">The membership after this entry.</param>
/// <param name="IsStopSign">Whether the voters change. Then this is the last entry that the old voters choose (R2).</param>
internal sealed record Reconfigure(Membership Next, bool IsStopSign) : Command
{
    /// <summary>
    /// Whether the tokens move to <see cref="BeginEpoch.Usual"/>, unless they have reached it. Before format 7, a group with seats began in
    /// epoch 0, below every group on disks.
    /// </summary>
    public bool RaisesTokens => Next is { HasSeats: true, Level: >= Versions.Seventh };

    public override int Size => WireSize.Nesting + WireSize.Of(1) + Next.Size;

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(IsStopSign ? 21 : 20);
        fingerprint.Add(MembershipCodec.ToBytes(Next));
    }
}

/// <summary>Begins a restored group, or a new one on disks. It ends all sessions, and raises the fencing tokens (R7).</summary>
/// <remarks>
/// A new group knows nothing about earlier ones, so only the wall clock can order their tokens. These groups therefore share the epoch
/// <see cref="Usual"/>, and differ in their <see cref="Floor"/>.
/// </remarks>
/// <param name="Epoch">The epoch of the tokens. It need not be the <see cref="Membership.Epoch"/>.</param>
internal sealed record BeginEpoch(int Epoch) : Command
{
    /// <summary>
    /// Not 0, because the data of a group that was restored before 2.0 has tokens of epoch 1. It cannot change, because groups of 2.0
    /// have begun in it.
    /// </summary>
    public const int Usual = 1;

    /// <summary>The last epoch. The tokens of a later one would exceed <see cref="Command.MaxNumber"/>.</summary>
    public const int Max = 4095;

    /// <summary>The highest <see cref="Floor"/>. Half of the numbers stay free, whatever the clock says.</summary>
    public const long MaxFloor = 1L << 47;

    // 2^47 of them last for 89 years, and no group grants more than one lock in each for long.
    private static readonly TimeSpan Step = TimeSpan.FromMicroseconds(20);
    private static readonly TimeSpan StartOf2026 = TimeSpan.FromSeconds(1_767_225_600);

    /// <summary>The numbers of the epoch's tokens are above this. It orders the groups of one epoch.</summary>
    public long Floor { get; init; }

    public override int Size => WireSize.Of(Floor == 0 ? 1 : 2);

    /// <summary>The floor of an epoch that begins at a time.</summary>
    public static long FloorAt(TimeSpan unixTime) => Math.Clamp((unixTime - StartOf2026).Ticks / Step.Ticks, 0, MaxFloor);

    /// <summary>The number above which the tokens begin, if this entry is at an index.</summary>
    public long NumberAt(LogIndex index) => Math.Max(index.Value, Math.Min(Floor, MaxFloor));

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(22);
        fingerprint.Add(Epoch);
        if (Floor != 0)
            fingerprint.Add(Floor);
    }
}

/// <summary>
/// The first entry of each ballot in a group with seats (format 5). It raises the numbers of later fencing tokens, and ends no session.
/// </summary>
/// <remarks>
/// A restore of the database takes all journals back at once, and no node can notice that. The floor comes from the wall clock, so it is
/// above the tokens that were granted after the dump.
/// </remarks>
/// <param name="Floor">See <see cref="BeginEpoch.FloorAt"/>.</param>
internal sealed record RaiseTokens(long Floor) : Command
{
    /// <summary>The number above which the tokens continue. No floor reaches into the bits of the epoch.</summary>
    public long Number => Math.Clamp(Floor, 0, BeginEpoch.MaxFloor);

    public override int Size => WireSize.Of(1);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(23);
        fingerprint.Add(Floor);
    }
}
