namespace Akka.Consensus.Transactions;

/// <summary>Why a transaction was aborted.</summary>
public enum AbortKind
{
    /// <summary>
    /// A voter stopped, a participant treats the transaction as expired, or the cause is no longer known. Never from
    /// <see cref="IAtomicTransaction.ExecuteAsync"/>.
    /// </summary>
    Interrupted,

    /// <summary>A participant voted no. A repeat with the same id is refused too.</summary>
    Refused,

    /// <summary>A participant cannot start, or could not examine its operation: its code, a serializer or its database failed.</summary>
    Failed,

    /// <summary>Another transaction held a key or a lock. Never from <see cref="IAtomicTransaction.ExecuteAsync"/>.</summary>
    Conflict,

    /// <summary>A participant did not vote in time: it was down, slow, or still waiting for other transactions.</summary>
    Timeout,

    /// <summary>
    /// The call could not run in its time, or a limit was reached. This holds for this call only: a participant knew no commit of the id,
    /// but that does not rule one out. Try again later with the same id.
    /// </summary>
    Overloaded,

    /// <summary>
    /// A participant's <see cref="ParticipantRefusal"/> is not final, so the id is not used up. Read again, and repeat the call.
    /// </summary>
    PreconditionFailed,
}
