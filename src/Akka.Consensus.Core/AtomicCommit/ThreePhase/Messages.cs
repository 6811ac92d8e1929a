namespace Akka.Consensus.Core.AtomicCommit.ThreePhase;

// Three-phase commit: between the votes and the commit, every participant learns that all have voted yes. So no participant commits while
// another is uncertain. If the coordinator crashes, the remaining participants can tell from their own states what it may have decided.
//
//   phase 1      coordinator --Prepare--> participants --Voted--> coordinator
//   phase 2      coordinator --PreCommit--> participants --PreCommitAcknowledged--> coordinator
//   phase 3      coordinator --Decide--> participants --Acknowledged--> coordinator
//   doubt        participant --NeedDecision--> coordinator --Waiting, NoDecision, Decide--> participant
//   termination  participant --NeedDecision--> other participants --StateReport, Decide--> participant
//                participant --PreCommit--> others --PreCommitAcknowledged--> participant --Decide--> others

/// <summary>All participants have voted yes.</summary>
internal sealed record PreCommit(Transaction Transaction) : ITransactionMessage;

/// <summary>A participant has stored that all have voted yes.</summary>
internal sealed record PreCommitAcknowledged(Transaction Transaction) : ITransactionMessage;

/// <summary>The state of a participant in doubt.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="IsPreCommitted">Whether the participant knows that all have voted yes.</param>
/// <param name="HasRecovered">Whether the participant has crashed since its vote: others may have decided without it.</param>
internal sealed record StateReport(Transaction Transaction, bool IsPreCommitted, bool HasRecovered) : ITransactionMessage;

/// <summary>The coordinator crashed before it had decided, and waits for the participants' decision.</summary>
internal sealed record NoDecision(Transaction Transaction) : ITransactionMessage;
