namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>Why a transaction was aborted.</summary>
internal enum AbortCause
{
    /// <summary>The vote is a yes, or the cause is not known.</summary>
    None,

    /// <summary>The application has voted no. This is final for a request.</summary>
    Refused,

    /// <summary>The application could not examine the operation.</summary>
    Failed,

    /// <summary>Another transaction was in the way.</summary>
    Conflict,

    /// <summary>A vote was missing.</summary>
    Timeout,

    /// <summary>A participant has reached a limit.</summary>
    Overloaded,

    /// <summary>A participant has a receipt for the request.</summary>
    Repeated,

    /// <summary>The application has voted no, but the request may be made again, also with other operations.</summary>
    Precondition,
}

/// <summary>What a vote tells the client. No decision depends on it, and no voter stores it.</summary>
/// <param name="Participant">The sender's position among the participants.</param>
/// <param name="Cause">The cause of a no.</param>
/// <param name="Result">The value that a yes or a refusal returns; null for none.</param>
/// <param name="Timestamp">The latest timestamp of a request that the participant has seen.</param>
internal sealed record VoteDetail(int Participant, AbortCause Cause, Operation? Result = null, long Timestamp = 0)
{
    /// <summary>The maximum size of all results of a transaction, in bytes. Each participant has an equal share.</summary>
    public const int MaxResultBytes = 48 * 1024;

    /// <summary>The token that the next attempt needs to pass a <see cref="Requests.RequestBarrier"/>; 0 for none.</summary>
    public long Barrier { get; init; }
}
