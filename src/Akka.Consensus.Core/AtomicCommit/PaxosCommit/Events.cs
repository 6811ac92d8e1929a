using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// A transaction was aborted, or all its participants have acknowledged the commit. The acceptor stores the outcome instead of the votes,
/// and tells it to anyone who sends a late ballot or vote. Without it, a late leader could abort a committed transaction.
/// </summary>
/// <param name="Name">The name of the transaction's Paxos instances.</param>
/// <param name="Serial">The transaction's serial number.</param>
/// <param name="Decision">The outcome; null if no node knows it any more.</param>
/// <param name="Reason">The reason for an abort.</param>
internal sealed record VotesEnded(string Name, SerialNumber Serial, Decision? Decision, string? Reason) : ICleanup;

/// <summary>An acceptor has accepted votes of one transaction.</summary>
internal sealed record VotesAccepted(Transaction Transaction, Ballot Ballot, IReadOnlyList<Proposal> Proposals)
    : SinglePaxos.Voted(Ballot, Proposals);

/// <summary>An acceptor has promised to refuse lower ballots in the instances of one transaction.</summary>
internal sealed record VotesPromised(Transaction Transaction, Ballot Ballot, IReadOnlyList<InstanceId> Instances)
    : Promised(Ballot, Instances);

/// <summary>A checkpoint of the state of an acceptor of votes. Replaces all earlier events.</summary>
/// <param name="Instances">The votes and promises.</param>
/// <param name="Transactions">The transactions that they belong to.</param>
/// <param name="Ended">The recently ended transactions whose votes were forgotten, oldest first.</param>
/// <param name="Forgotten">For each coordinator, the serial number up to which transactions may have been forgotten.</param>
internal sealed record VotesCheckpoint(IReadOnlyList<InstanceState> Instances, IReadOnlyList<Transaction> Transactions,
    IReadOnlyList<VotesEnded> Ended,
    IReadOnlyList<SerialNumber> Forgotten) : ICheckpoint
{
    /// <summary>The votes that do not count yet.</summary>
    public IReadOnlyList<YesVotes> Stacked { get; init; } = [];
}

/// <summary>The yes votes of all participants of a transaction, at ballot 0.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="After">The predecessors. None of the votes counts until all these have committed.</param>
internal sealed record YesVotes(Transaction Transaction, IReadOnlyList<Predecessor> After);

/// <summary>The transaction on which a vote is stacked.</summary>
/// <param name="Participant">The position of the participant that has cast the vote.</param>
/// <param name="Name">The name of that transaction's instances.</param>
internal readonly record struct Predecessor(int Participant, string Name);

/// <summary>What an acceptor stores for many transactions of one coordinator. A predecessor is listed before the votes on it.</summary>
internal sealed record VoteBatch(IReadOnlyList<Transaction> Begun, IReadOnlyList<YesVotes> Prepared, IReadOnlyList<VotesEnded> Ended)
    : IEvent;
