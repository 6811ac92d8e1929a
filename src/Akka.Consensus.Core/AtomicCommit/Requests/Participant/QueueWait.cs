namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>How a transaction blocks a queued attempt. The numbers are sent to other nodes.</summary>
internal enum QueueWaitKind
{
    /// <summary>The blocker holds the key or, without a key, is undecided where the attempt must run alone.</summary>
    Holder = 0,

    /// <summary>The blocker is older, and is ahead in the queue.</summary>
    Queue = 1,

    /// <summary>The blocker is another attempt of the same request.</summary>
    SameRequest = 2,
}

/// <summary>Why an attempt waits in a participant's queue. It is only shown: no decision depends on it.</summary>
/// <param name="Kind">How it is blocked.</param>
/// <param name="Blocker">The transaction that it waits for. Of several, the one that reached the participant first.</param>
/// <param name="Key">The application's key, of any length; null if the wait is not for a key.</param>
/// <param name="Others">The number of further holders, such as readers that share the key.</param>
internal sealed record QueueWait(QueueWaitKind Kind, TransactionId Blocker, string? Key = null, int Others = 0);
