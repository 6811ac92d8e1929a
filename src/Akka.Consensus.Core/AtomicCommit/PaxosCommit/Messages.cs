using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

// Paxos Commit: each participant's vote is chosen by its own instance of single-decree Paxos. The participant itself proposes the vote at
// ballot 0, which needs no phase 1. Any node can finish a transaction with a higher ballot. It proposes an abort for each missing vote.
//
//   register  leader --PrepareVotes at ballot 0--> acceptors --SinglePaxos Promise--> leader
//   phase 1   leader --Prepare--> participants
//   phase 2a  participant --ProposeVote--> acceptors
//   phase 2b  acceptor --Collected--> leader                   all votes of the transaction in one message, stored in one row
//   phase 2   leader --Decide--> participants --Acknowledged--> leader
//   recovery  leader --PrepareVotes--> acceptors --SinglePaxos Promise--> leader        all instances of the transaction in one message
//             leader --AcceptVotes--> acceptors --SinglePaxos Accepted--> leader
//   the end   leader --ForgetVotes--> acceptors; leader --Forget--> participants
//   too late  leader --PrepareVotes, AcceptVotes--> acceptor --Concluded, Unknown--> leader
//             participant --ProposeVote--> acceptor --Decide, Unknown--> participant
//   leftovers acceptor that has kept votes for too long --NeedDecision--> the transaction's coordinator, and that of its own node
//
// The leader of an attempt proposes ballot 0 itself, together with that of other attempts.
//
//   phase 1   leader --Prepare--> participants --Voted--> leader
//   acceptors leader --StoreBatch--> acceptors --BatchStored--> leader       registrations, yes votes and ends, in one row
//   stacked   acceptor that is asked about a stacked vote --NeedPredecessor--> the asking leader --Decide--> acceptor

/// <summary>Phase 2a of ballot 0: a participant proposes its own vote.</summary>
internal sealed record ProposeVote(Transaction Transaction, Vote Vote, string? Reason, VoteDetail? Detail = null) : ITransactionMessage;

/// <summary>Phase 2b of ballot 0: the acceptor has durably accepted these votes.</summary>
internal sealed record Collected(Transaction Transaction, IReadOnlyList<Proposal> Votes) : ITransactionMessage
{
    /// <summary>The details of the votes that have just been accepted.</summary>
    public IReadOnlyList<VoteDetail> Details { get; init; } = [];
}

/// <summary>Phase 1a, for the instances of one transaction. At ballot 0 it only registers the transaction.</summary>
internal sealed record PrepareVotes(Transaction Transaction, SinglePaxos.Prepare Prepare) : ITransactionMessage;

/// <summary>Phase 2a of a higher ballot, for the instances of one transaction.</summary>
internal sealed record AcceptVotes(Transaction Transaction, Accept Accept) : ITransactionMessage;

/// <summary>
/// The transaction was aborted, or all participants have acknowledged the commit. The acceptor needs only its outcome, not the votes.
/// </summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Decision">The outcome; null if no node knows it any more.</param>
/// <param name="Reason">The reason for an abort.</param>
internal sealed record ForgetVotes(Transaction Transaction, Decision? Decision, string? Reason) : ITransactionMessage;

/// <summary>The transaction has ended, and its votes are forgotten.</summary>
/// <param name="Name">The name of the transaction's Paxos instances.</param>
/// <param name="Decision">The outcome.</param>
/// <param name="Reason">The reason for an abort.</param>
internal sealed record Concluded(string Name, Decision Decision, string? Reason) : IMessage;

/// <summary>Asks an acceptor to store a batch. The number only paces the batches.</summary>
internal sealed record StoreBatch(long Number, VoteBatch Batch) : IMessage;

/// <summary>An acceptor has durably stored these parts of a batch. It responds to the others one by one.</summary>
/// <param name="Number">The batch.</param>
/// <param name="Begun">The names of the transactions that are registered.</param>
/// <param name="Prepared">The names of the transactions whose votes are accepted, if their predecessors commit.</param>
internal sealed record BatchStored(long Number, IReadOnlyList<string> Begun, IReadOnlyList<string> Prepared) : IMessage;

/// <summary>A coordinator's message to itself. Whatever has arrived before it shares the batch.</summary>
internal sealed record BatchDue : IMessage;

/// <summary>An acceptor needs this transaction's decision, before it can answer about votes that are stacked on it.</summary>
internal sealed record NeedPredecessor(Transaction Transaction) : ITransactionMessage;
