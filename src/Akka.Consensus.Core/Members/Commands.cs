using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Members;

/// <summary>Replaces the membership. Only leaders propose it, one at a time.</summary>
/// <param name="Next">The membership after this entry.</param>
/// <param name="IsStopSign">Whether the voters change. Then this is the last entry that the old voters choose (R2).</param>
internal sealed record Reconfigure(Membership Next, bool IsStopSign) : Command
{
    /// <inheritdoc/>
    public override int Size => WireSize.Nesting + WireSize.Of(1) + Next.Size;

    /// <inheritdoc/>
    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(IsStopSign ? 21 : 20);
        fingerprint.Add(MembershipCodec.ToBytes(Next));
    }
}

/// <summary>The first entry of a restored group. It ends all sessions, and puts later fencing tokens above all earlier ones (R7).</summary>
internal sealed record BeginEpoch(int Epoch) : Command
{
    /// <summary>The last epoch. The tokens of a later one would exceed <see cref="Command.MaxNumber"/>.</summary>
    public const int Max = 4095;

    /// <inheritdoc/>
    public override int Size => WireSize.Of(1);

    /// <inheritdoc/>
    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(22);
        fingerprint.Add(Epoch);
    }
}
