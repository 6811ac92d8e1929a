using System.Runtime.Serialization;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>A coordinator has begun a two-phase or three-phase commit. Stored before any participant is asked to prepare.</summary>
internal sealed record TransactionBegun(Transaction Transaction) : IEvent;

/// <summary>A coordinator decided to commit. Transactions without this event are presumed aborted.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Unacknowledged">The participants that have not acknowledged the commit.</param>
internal sealed record CommitDecided(Transaction Transaction, IReadOnlyList<string> Unacknowledged) : IEvent;

/// <summary>
/// A transaction was aborted. Stored before anyone is told, so that a request resent after a crash does not run the transaction again.
/// </summary>
internal sealed record AbortDecided(TransactionId Id, long Nonce, SerialNumber Serial, string Reason) : IEvent
{
    /// <summary>The transaction, if participants have yet to acknowledge the abort. Then the event is stored again without it.</summary>
    public Transaction? Undelivered { get; init; }

    /// <summary>Null if the decision has come from another node, without its reason.</summary>
    public string? KnownReason => Reason.Length > 0 ? Reason : null;
}

/// <summary>Every participant has acknowledged a commit, or there was nothing to commit.</summary>
internal sealed record CommitEnded(TransactionId Id, long Nonce, SerialNumber Serial) : ICleanup;

/// <summary>The node's coordinators may use rounds up to this one.</summary>
internal sealed record RoundsReserved(long Round) : IEvent;

/// <summary>A checkpoint of the state of a node's coordinators. Replaces all earlier events.</summary>
/// <param name="Round">The highest round that may have been used.</param>
/// <param name="Begun">The undecided transactions of two-phase and three-phase commit.</param>
/// <param name="Active">The commits that some participants have not acknowledged.</param>
/// <param name="Ended">The outcomes of recent transactions, oldest first.</param>
/// <param name="Forgotten">For each coordinator, the serial number up to which transactions may have been forgotten.</param>
internal sealed record CoordinatorCheckpoint(long Round, IReadOnlyList<Transaction> Begun, IReadOnlyList<CommitDecided> Active,
    IReadOnlyList<TransactionResult> Ended,
    IReadOnlyList<SerialNumber> Forgotten) : ICheckpoint
{
    /// <summary>The aborts that some participants have not acknowledged.</summary>
    public IReadOnlyList<AbortDecided> Aborting { get; init; } = [];
}

// With Akka's serialize-messages, a journal's acknowledgement is copied as JSON, with the event in it. Nobody reads that copy, so an empty
// data contract keeps the content of a participant's events out of it.

/// <summary>A participant is able to commit and to abort: it votes yes.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Operation">The participant's operation.</param>
/// <param name="IsReadOnly">
/// Whether the participant has nothing to commit, but must stay because the protocol does not let it leave before the decision.
/// </param>
/// <param name="Request">The request, if the transaction is an attempt.</param>
/// <param name="Result">The value that the attempt returns; null for none.</param>
[DataContract]
internal sealed record Prepared(Transaction Transaction, Operation Operation, bool IsReadOnly = false, RequestTag? Request = null,
    Operation? Result = null) : IEvent
{
    /// <summary>Stands for a <see cref="BranchForgotten"/> of each of these transactions.</summary>
    public IReadOnlyList<TransactionId> Forgotten { get; init; } = [];

    /// <summary>The name under which the participant has voted; null in events of releases up to 0.6.</summary>
    public string? Owner { get; init; }

    /// <summary>The transaction on which the vote is stacked; null for none.</summary>
    public TransactionId? After { get; init; }
}

/// <summary>In three-phase commit: a participant knows that all have voted yes.</summary>
[DataContract]
internal sealed record PreCommitted(TransactionId Id) : IEvent;

/// <summary>
/// A participant voted read-only and left the transaction. Stored before the vote is sent. Otherwise, after a crash, it would tell another
/// participant in doubt that it had not voted.
/// </summary>
[DataContract]
internal sealed record LeftReadOnly(TransactionId Id, long Nonce, SerialNumber Serial) : IEvent;

/// <summary>A participant has refused the transaction and will never vote yes.</summary>
[DataContract]
internal sealed record Refused(TransactionId Id, long Nonce, SerialNumber Serial, string Reason, Receipt? Receipt = null) : IEvent
{
    /// <inheritdoc cref="TransactionResult.At"/>
    public TimeSpan At { get; init; }
}

/// <summary>A participant that voted yes has learned the decision. The time is that of its wall clock.</summary>
[DataContract]
internal sealed record BranchDecided(TransactionId Id, Decision Decision, TimeSpan At = default) : IEvent
{
    /// <summary>See <see cref="Decide.IsAnswered"/>. It is not stored.</summary>
    public bool IsAnswered { get; init; }
}

/// <summary>A participant has carried out the decision.</summary>
[DataContract]
internal sealed record BranchFinished(TransactionId Id) : IEvent;

/// <summary>A participant no longer needs to remember a decision.</summary>
[DataContract]
internal sealed record BranchForgotten(TransactionId Id) : IEvent;

/// <summary>
/// A participant has restarted. Stored before it acts on the state in its journal, because a write of its previous incarnation may still be
/// in progress, for example a vote while the database hangs. Each position in the journal can be written only once. So either that write
/// succeeds, this incarnation fails, and the next one reads the write; or the write fails and has no effect.
/// It is also the row of <see cref="ParticipantRole.Fence"/>.
/// </summary>
[DataContract]
internal sealed record ParticipantStarted : IEvent
{
    /// <summary>In an entity's first row: the application has discarded its events up to this number, so they are not lost.</summary>
    public long DiscardedUpTo { get; init; }

    /// <summary>The barriers that this row raises.</summary>
    public IReadOnlyList<RequestBarrier> Barriers { get; init; } = [];

    /// <summary>By how much the wall clock was set forward since the earlier receipts and barriers.</summary>
    public TimeSpan ClockStep { get; init; }
}

/// <summary>A participant changed its own state outside of any transaction.</summary>
[DataContract]
internal sealed record Changed(Operation Operation) : IEvent;

/// <summary>A participant's stored state of one transaction.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Operation">The participant's operation.</param>
/// <param name="State">The participant's progress.</param>
/// <param name="Decision">The decision; null while the participant is in doubt.</param>
/// <param name="IsReadOnly">Whether the participant has nothing to commit.</param>
/// <param name="Request">The request, if the transaction is an attempt.</param>
/// <param name="Result">The value that the attempt returns; null for none.</param>
internal sealed record BranchSnapshot(Transaction Transaction, Operation Operation, BranchState State, Decision? Decision,
    bool IsReadOnly = false, RequestTag? Request = null, Operation? Result = null)
{
    /// <inheritdoc cref="Prepared.Owner"/>
    public string? Owner { get; init; }

    /// <inheritdoc cref="Prepared.After"/>
    public TransactionId? After { get; init; }
}

/// <summary>A checkpoint of a participant's state. Replaces all earlier events.</summary>
/// <param name="Branches">The transactions in which it voted yes and that it must remember.</param>
/// <param name="Ended">The outcomes of recent transactions, oldest first.</param>
/// <param name="Left">The transactions that it recently left as read-only, oldest first.</param>
/// <param name="Forgotten">For each coordinator, the serial number up to which transactions may have been forgotten.</param>
/// <param name="State">The participant's own state, the result of its own events; null if the application stores it elsewhere.</param>
/// <param name="IsVerified">Whether the state was read back and compared. Releases up to 0.5 did not compare it.</param>
internal sealed record ParticipantCheckpoint(IReadOnlyList<BranchSnapshot> Branches, IReadOnlyList<TransactionResult> Ended,
    IReadOnlyList<LeftReadOnly> Left,
    IReadOnlyList<SerialNumber> Forgotten, Operation? State = null, bool IsVerified = false) : ICheckpoint
{
    /// <summary>The outcomes of recent requests.</summary>
    public IReadOnlyList<Receipt> Receipts { get; init; } = [];

    /// <summary>The blocks of earlier requests whose callers have chosen the ids.</summary>
    public IReadOnlyList<OldId[]> OldIds { get; init; } = [];

    /// <summary>Like <see cref="OldIds"/>, for generated ids.</summary>
    public IReadOnlyList<OldId[]> OldGeneratedIds { get; init; } = [];

    /// <inheritdoc cref="Requests.OldIds.ForgottenUpTo"/>
    public TimeSpan? IdsForgottenUpTo { get; init; }

    /// <summary>The barriers of recently aborted requests.</summary>
    public IReadOnlyList<RequestBarrier> Barriers { get; init; } = [];

    /// <summary>The <see cref="Prepared.Owner"/> of the latest vote.</summary>
    public string? Owner { get; init; }

    /// <summary>The marks of <see cref="JournalPruning"/>, oldest first; empty if it is off.</summary>
    public IReadOnlyList<PruningMark> Marks { get; init; } = [];

    /// <inheritdoc cref="JournalPruning.DeletedUpTo"/>
    public long DeletedUpTo { get; init; }
}
