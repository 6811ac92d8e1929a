using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Asks the application to prepare the operation: durably, and so that it can still be undone. The application answers with
/// <see cref="ParticipantRole.Answer"/>. The request is repeated after a crash if it was not answered.
/// </summary>
internal sealed record PrepareBranch(Transaction Transaction, Operation Operation) : IOutcome;

/// <summary>
/// Asks the application to carry out the decision, which is durable, and to confirm it with <see cref="ParticipantRole.Finish"/>. The
/// request may be repeated. An abort may also arrive while the application is still preparing.
/// </summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Operation">The operation.</param>
/// <param name="Decision">What was decided.</param>
/// <param name="IsReadOnly">Whether the application had nothing to commit: then it only releases what it has read.</param>
/// <param name="Request">The request, if this incarnation has stored the decision of an attempt.</param>
internal sealed record FinishBranch(Transaction Transaction, Operation Operation, Decision Decision, bool IsReadOnly = false,
    RequestTag? Request = null) : IOutcome;

/// <summary>A transaction was committed, but the journal has lost this participant's vote, and with it the operation.</summary>
internal sealed record VoteLost(TransactionId Id) : IOutcome;
