using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

// The replicated log: Multi-Paxos in the form of Sequence Paxos (Ng, Haridi, Carbone, "OmniPaxos", EuroSys 2023, §4).
// An acceptor stores (promised, accepted ballot, log). Phase 1 covers the whole log, so the log has no holes.
//
//   phase 1   proposer --Prepare--> acceptors --Promise--> proposer      the accepted ballot and the log's end show who is ahead
//             proposer --Fetch--> the acceptor that is ahead --Fetched--> proposer
//   phase 2   proposer --Accept--> acceptors --Accepted--> proposer      first the adopted log, then new batches
//             proposer --Chosen--> learner                               at once, to the learner on the leader's node: it answers clients
//             proposer --Commit--> acceptors --Chosen--> learner         each follower's acceptor informs the learner on its node
//   lagging   proposer --CatchUp--> acceptor --Fetch--> any acceptor that has the entries --Fetched--> acceptor
//             learner --Fetch--> any acceptor --Chosen--> learner        after a gap, or when nothing has arrived for a while
//   no vote   acceptor --Fetch--> any acceptor --Chosen--> acceptor      if its node does not vote, or has missed a stop-sign
//   trimmed   acceptor --Compacted--> sender of the Fetch; learner --FetchSnapshot--> any learner --SnapshotChunk--> learner
//             learner --Snapshotted--> acceptor                          each learner informs the acceptor on its node
//   refusal   acceptor --Reject--> proposer                              a higher ballot is promised

/// <summary>Phase 1a: asks for a promise to refuse every lower ballot.</summary>
internal sealed record Prepare(Ballot Ballot) : IMessage;

/// <summary>
/// Phase 1b: the promise, and how far this acceptor's log goes. Sent again whenever the proposer needs newer information.
/// </summary>
/// <param name="Ballot">The promised ballot.</param>
/// <param name="Accepted">The last ballot in which the acceptor accepted.</param>
/// <param name="Last">The end of its log.</param>
/// <param name="Committed">Its commit index.</param>
/// <param name="Log">The fingerprint of its log up to the commit index.</param>
/// <param name="Journal">The journal that holds the promise.</param>
internal sealed record Promise(Ballot Ballot, Ballot Accepted, LogIndex Last, LogIndex Committed, Fingerprint Log, JournalMark Journal)
    : IMessage;

/// <summary>Phase 2a: entries of this ballot's log, which follow <paramref name="Previous"/>.</summary>
/// <param name="Ballot">The proposer's ballot.</param>
/// <param name="Previous">The index before the first entry. Indexes have no gaps, so the acceptor notices a lost message at once.</param>
/// <param name="Before">The fingerprint of the ballot's log up to <paramref name="Previous"/>. An acceptor does not accept the ballot on
/// top of a different log.</param>
/// <param name="Entries">The entries; empty if the acceptor only has to accept the ballot.</param>
/// <param name="Agreed">The last index at which the acceptor's log is known, from its promise, to agree with the ballot's log.</param>
/// <param name="Adopted">The end of the log that phase 1 adopted. An acceptor accepts the ballot only with the whole of that log.</param>
/// <param name="Committed">The commit index.</param>
/// <param name="Round">The quorum round that the answer counts for.</param>
internal sealed record Accept(Ballot Ballot, LogIndex Previous, Fingerprint Before, IReadOnlyList<Command> Entries, LogIndex Agreed,
    LogIndex Adopted, LogIndex Committed, long Round) : IMessage;

/// <summary>Phase 2b: the ballot's log is durable here up to an index, and no higher ballot is promised.</summary>
/// <param name="Ballot">The ballot.</param>
/// <param name="UpTo">The index.</param>
/// <param name="Round">The quorum round that it answers.</param>
/// <param name="Snapshot">The index of the last durable snapshot of this node.</param>
/// <param name="Journal">The journal that holds the vote.</param>
internal sealed record Accepted(Ballot Ballot, LogIndex UpTo, long Round, LogIndex Snapshot, JournalMark Journal) : IMessage;

/// <summary>The acceptor refuses a message of <paramref name="Ballot"/>, because it has promised a higher ballot.</summary>
internal sealed record Reject(Ballot Ballot, Ballot Promised) : IMessage;

/// <summary>Sends the commit index to the acceptors. Also checks, as a quorum round, that the ballot still leads.</summary>
/// <param name="Ballot">The proposer's ballot.</param>
/// <param name="Committed">The commit index.</param>
/// <param name="Round">The quorum round that the answer counts for; 0 if no answer is wanted.</param>
/// <param name="Snapshotted">The last index for which a quorum has durable snapshots.</param>
internal sealed record Commit(Ballot Ballot, LogIndex Committed, long Round, LogIndex Snapshotted) : IMessage;

/// <summary>The leader of a ballot asks whether a later one was accepted. The answer does not wait for the journal.</summary>
internal sealed record GetAcceptedBallot(Ballot Ballot, long Round) : IMessage;

/// <summary>The acceptor has sent no vote for a ballot above <paramref name="Accepted"/>. This is not a vote.</summary>
internal sealed record AcceptedBallot(Ballot Ballot, long Round, Ballot Accepted, JournalMark Journal) : IMessage;

/// <summary>
/// The acceptor lacks chosen entries that the proposer no longer keeps. It must first fetch them from <paramref name="Source"/>.
/// </summary>
internal sealed record CatchUp(Ballot Ballot, LogIndex UpTo, NodeId Source) : IMessage;

/// <summary>Asks an acceptor for entries. A proposer in phase 1 gets any entries, others only those known to be chosen.</summary>
/// <param name="Ballot">The ballot that needs the entries; of round 0 if none does.</param>
/// <param name="Previous">The index before the first entry wanted.</param>
/// <param name="UpTo">The last index wanted. Ignored without a ballot.</param>
internal sealed record Fetch(Ballot Ballot, LogIndex Previous, LogIndex UpTo) : IMessage;

/// <summary>A part of an acceptor's log.</summary>
internal sealed record Fetched(Ballot Ballot, LogIndex Previous, IReadOnlyList<Command> Entries, LogIndex Committed) : IMessage;

/// <summary>Chosen entries, for a learner.</summary>
/// <param name="Previous">The index before the first entry.</param>
/// <param name="Log">The fingerprint of the log up to <paramref name="Previous"/>.</param>
/// <param name="Entries">The entries.</param>
internal sealed record Chosen(LogIndex Previous, Fingerprint Log, IReadOnlyList<Command> Entries) : IMessage
{
    /// <summary>Whether more entries are known to be chosen than fit into the message. The learner must ask for them.</summary>
    public bool HasMore { get; init; }

    /// <inheritdoc cref="ChosenFeed.Recovered"/>
    internal LogIndex Recovered { get; init; }
}

/// <summary>The requested entries are dropped up to an index. Only a snapshot contains them.</summary>
internal sealed record Compacted(LogIndex Start) : IMessage;

/// <summary>From an acceptor to the learner on its node: it needs a snapshot at this index or later. The source node has one.</summary>
internal sealed record NeedSnapshot(LogIndex AtLeast, NodeId Source) : IMessage;

/// <summary>This node has a durable snapshot.</summary>
/// <param name="Index">The index of the snapshot.</param>
/// <param name="Log">The fingerprint of the log up to that index.</param>
internal sealed record Snapshotted(LogIndex Index, Fingerprint Log) : IMessage
{
    /// <summary>The membership in the snapshot; null if the log has not changed it.</summary>
    public Membership? Membership { get; init; }
}

/// <summary>From a job to its learner: a large snapshot is ready to be stored.</summary>
internal sealed record SnapshotAssembled(Snapshot Snapshot) : IMessage;

/// <summary>From a proposer to itself: it is time to send the entries that it has held back.</summary>
internal sealed record SendHeldBack : IMessage;

/// <summary>Asks a learner for a piece of its newest snapshot.</summary>
/// <param name="Index">The snapshot in transfer; 0 for none. If the learner has another one now, it sends that from the beginning.</param>
/// <param name="Offset">How many bytes have arrived.</param>
internal sealed record FetchSnapshot(LogIndex Index, int Offset) : IMessage;

/// <summary>A piece of a snapshot.</summary>
/// <param name="Index">The snapshot's index.</param>
/// <param name="Log">The fingerprint of the log up to there.</param>
/// <param name="Length">The length of the whole snapshot, in bytes.</param>
/// <param name="Whole">The checksum of the whole snapshot.</param>
/// <param name="Offset">The offset of the piece, in bytes.</param>
/// <param name="Bytes">The piece.</param>
/// <param name="Checksum">The checksum of the piece.</param>
internal sealed record SnapshotChunk(LogIndex Index, Fingerprint Log, int Length, Fingerprint Whole, int Offset, byte[] Bytes,
    Fingerprint Checksum) : IMessage;
