using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Serialization;

/// <summary>Asks all processes of the cluster for their active transactions.</summary>
internal sealed record ListTransactions : IMessage
{
    /// <summary>Whether the query was forwarded. Then the receiver answers only for itself.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>Enlisted actors that have not voted. With these, the query asks only which of them have a fault.</summary>
    public IReadOnlyList<string> Suspects { get; init; } = [];
}

/// <summary>The active transactions of a process.</summary>
/// <param name="Process">The process's address.</param>
/// <param name="Items">The transactions.</param>
internal sealed record TransactionList(string Process, IReadOnlyList<TransactionStatus> Items) : IMessage
{
    /// <summary>The process's calls that have waited for a while. Each lists all its participants as awaited.</summary>
    public IReadOnlyList<TransactionStatus> Calls { get; init; } = [];

    /// <summary>
    /// The process's participants that cannot vote. Of a query's suspects, only those with a lasting fault, because their calls then fail.
    /// Without suspects, the latest with any cause.
    /// </summary>
    public IReadOnlyList<ParticipantFault> Faults { get; init; } = [];

    /// <summary>The problems of the process, which it sends to the nodes without a query.</summary>
    public IReadOnlyList<string> Problems { get; init; } = [];

    /// <summary>Sent with the <see cref="Problems"/>: the process's uid in the Akka cluster.</summary>
    public long MemberUid { get; init; }

    /// <summary>Sent with the <see cref="Problems"/>: the newest format that the process supports; 0 before format 6.</summary>
    public int Format { get; init; }

    /// <summary>The process's node id, or empty. Null if the list reports only faults or problems.</summary>
    public string? Node { get; init; }

    /// <summary>Whether the process may have more transactions than <see cref="Items"/>.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The processes that should respond. Only the process that forwards the query lists them.</summary>
    public IReadOnlyList<string> Asked { get; init; } = [];

    /// <summary>All that the process's coordinators, participants and callers report.</summary>
    public IEnumerable<TransactionStatus> Reports => Items.Concat(Calls);
}

/// <summary>An active transaction, as one process sees it.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Protocol">The commit protocol.</param>
/// <param name="Place">The coordinator, participant or caller that reports it.</param>
/// <param name="State">The transaction's state there.</param>
/// <param name="Age">How long it has been there, since the last restart of the process.</param>
/// <param name="Awaited">The nodes or participants that it is waiting for.</param>
internal sealed record TransactionStatus(TransactionId Id, CommitProtocol Protocol, string Place, string State, TimeSpan Age,
    string Awaited)
{
    public const int MaxAwaitedLength = 1024;

    /// <summary>The state of a participant whose yes vote is not durable yet, and so has not been sent.</summary>
    public const string StoringVote = "storing";

    /// <summary>The state of a call that waits for the answer to an attempt.</summary>
    public const string Attempting = "attempting";

    /// <summary>The state of a call that waits for its admission, or for the participants' receipts.</summary>
    public const string Waiting = "waiting";

    /// <summary>The name by which the transaction has enlisted the participant; null from a coordinator.</summary>
    public string? Participant { get; init; }

    /// <summary>What the transaction waits for in the participant's queue; null if it does not wait.</summary>
    public QueueWait? Wait { get; init; }

    /// <summary>Whether its place waits for the decision.</summary>
    public bool IsUndecided => State is "in doubt" or "pre-committed" or "undecided";

    public bool IsCall => State is Attempting or Waiting;

    /// <summary>An upper bound on the serialized size, in bytes.</summary>
    public int Size => WireSize.Of(2, Id.Value, Place, State, Awaited, Participant)
        + (Wait is null ? 0 : WireSize.Of(2, Wait.Blocker.Value, Wait.Key));
}
