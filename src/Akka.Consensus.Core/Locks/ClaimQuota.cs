using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>Checks the limits before a request may hold or wait for locks.</summary>
internal sealed class ClaimQuota(TableLimits limits, SessionUsage usage, LockStore store)
{
    /// <summary>The limit that a claim would exceed; null if there is room.</summary>
    public TableLimit? Exceeded(Claim claim)
    {
        var session = claim.Owner.Session;
        var bytes = claim.Bytes;
        if (store.CountOf(session) >= limits.RequestsOfSession)
            return TableLimit.RequestsOfSession;
        if (store.ClaimCount >= limits.Requests)
            return TableLimit.Requests;
        if (usage.LocksOf(session) + bytes > limits.BytesOfSession)
            return TableLimit.BytesOfSession;
        if (usage.BytesOfClient(session) + bytes > limits.BytesOfClient)
            return TableLimit.BytesOfClient;
        if (usage.Bytes + bytes > limits.Bytes)
            return TableLimit.Bytes;
        return ExceededByDelays(claim, usage.ClientOf(session));
    }

    /// <summary>
    /// The delay of a lost lock can last up to a day, and there is no session that an operator could end. So lock delays have limits of
    /// their own, and their memory is reserved in advance.
    /// </summary>
    private TableLimit? ExceededByDelays(Claim claim, ClientId client)
    {
        var bytes = claim.DelayBytes;
        if (bytes == 0)
            return null;
        if (usage.DelaysOf(client) + bytes > limits.DelayBytesOfClient)
            return TableLimit.DelayBytesOfClient;
        return usage.Delays + bytes > limits.DelayBytes ? TableLimit.DelayBytes : null;
    }

    /// <summary>
    /// Whether a claim may get a note. The note comes from the previous holder, but counts against the session of the waiter. So that notes
    /// cannot use up the waiter's limit, they must leave half of it free.
    /// </summary>
    public bool HasRoomFor(Claim claim, string note)
    {
        var bytes = Footprint.Of(note);
        return usage.LocksOf(claim.Owner.Session) + bytes <= limits.BytesOfSession / 2 && usage.Bytes + bytes <= limits.Bytes;
    }
}
