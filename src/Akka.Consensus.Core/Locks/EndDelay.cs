using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>Ends a lock delay, because its time has passed on the leader's clock.</summary>
/// <param name="Token">The token of the grant that was lost.</param>
/// <param name="At">The log index of the loss. If the lock was lost again since, the delay has started again and is not ended.</param>
internal sealed record EndDelay(FencingToken Token, LogIndex At) : Command
{
    public override int Size => WireSize.Of(2);

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(5);
        fingerprint.Add(Token.Value);
        fingerprint.Add(At.Value);
    }
}
