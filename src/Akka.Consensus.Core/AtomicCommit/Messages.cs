using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

// The messages that all three protocols share. The Messages.cs in a protocol's folder adds its own.
//
//   number    client --TakeSerial--> coordinator --SerialTaken--> client
//   begin     client --Run--> coordinator --Outcome--> client
//   phase 1   coordinator --Prepare--> participants --Voted--> coordinator      Paxos Commit: the vote goes to the acceptors
//   phase 2   coordinator --Decide--> participants --Acknowledged--> coordinator
//   the end   coordinator --Forget--> participants                              all have acknowledged, so nobody will ask again
//   doubt     participant --NeedDecision--> coordinator --Decide, Waiting--> participant
//             participant --NeedDecision--> other participants --Decide, Waiting--> participant      and any voter, after a while
//   hand-over coordinator --Decide--> other voters --HandedOver--> coordinator    they deliver the decision too
//   asking    client --Ask--> coordinator --Outcome--> client                       or any other voter, if the coordinator is silent
//   waiting   client --Run or Ask, resent--> coordinator --UnderWay--> client
//   made up   node with a transaction that its coordinator never numbered --NeedDecision--> coordinator --NeverBegun--> node
//   too old   a node that may have forgotten a transaction answers Unknown, and OutcomeForgotten to a client: never a guess

/// <summary>
/// A client's request to a coordinator. Only members of the cluster may send it, because it uses up serial numbers and the limited number
/// of active transactions.
/// </summary>
/// <param name="Client">The client.</param>
/// <param name="Number">The request's number. A resent request keeps it.</param>
internal abstract record CoordinatorRequest(ClientId Client, long Number) : NumberedRequest(Client, Number);

/// <summary>Requests a serial number for a new transaction, or a block of them for attempts.</summary>
internal sealed record TakeSerial(ClientId Client, long Number, bool IsBlock = false) : CoordinatorRequest(Client, Number)
{
    public const int BlockSize = 64;
}

/// <summary>A unique serial number.</summary>
/// <param name="Number">The request.</param>
/// <param name="Serial">The serial number.</param>
/// <param name="Coordinator">
/// The node that assigned the number and coordinates the transaction. It may differ from the node first asked.
/// </param>
/// <param name="Voters">All voters. A client that is not a voter may not know all of them.</param>
/// <param name="Following">How many numbers after the first are taken too.</param>
internal sealed record SerialTaken(long Number, long Serial, NodeId Coordinator, IReadOnlyList<NodeId> Voters, int Following = 0) : IReply;

/// <summary>A client's request about a transaction.</summary>
/// <param name="Client">The client.</param>
/// <param name="Number">The request's number. A resent request keeps it.</param>
/// <param name="Transaction">The transaction.</param>
internal abstract record TransactionRequest(ClientId Client, long Number, Transaction Transaction) : CoordinatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && Transaction.IsSound;
}

/// <summary>Runs a transaction: brings its participants to a decision.</summary>
/// <param name="Client">The client.</param>
/// <param name="Number">The request's number.</param>
/// <param name="Transaction">The transaction.</param>
/// <param name="Operations">The operation of each participant, in the order of the participants.</param>
/// <param name="Timeout">
/// Aborts the transaction if not all votes have arrived by then; <see cref="TimeSpan.MaxValue"/> for no limit.
/// </param>
internal sealed record Run(ClientId Client, long Number, Transaction Transaction, IReadOnlyList<Operation> Operations, TimeSpan Timeout)
    : TransactionRequest(Client, Number, Transaction)
{
    /// <summary>The maximum total size of the operations, in bytes. Together with the transaction it fits into a remote frame.</summary>
    public const int MaxBytes = 80 * 1024;

    private const int TraceParentLength = 55;

    /// <summary>The request of which this is an attempt; null for a transaction that does not wait.</summary>
    public RequestTag? Request { get; init; }

    /// <summary>An attempt is aborted if a participant does not respond for this long, so that the others release their keys.</summary>
    public TimeSpan MaxSilence { get; init; }

    /// <summary>The W3C context of an attempt's trace, which is only passed on to the participants; null for none.</summary>
    public string? TraceParent { get; init; }

    public override bool IsSound => base.IsSound && Timeout >= TimeSpan.Zero && Operations.Count == Transaction.Participants.Length
        && Request?.IsSound != false && Command.IsInRange(MaxSilence.Ticks)
        && Support.PlainText.IsValid(TraceParent ?? "", TraceParentLength)
        && Operations.All(o => o.IsSound) && Operations.Sum(o => o.Size) <= MaxBytes;
}

/// <summary>Asks for the outcome of a transaction.</summary>
internal sealed record Ask(ClientId Client, long Number, Transaction Transaction) : TransactionRequest(Client, Number, Transaction)
{
    /// <summary>The enlisted actors that have a fault, and so will not acknowledge an abort.</summary>
    public IReadOnlyList<string> NonParticipants { get; init; } = [];

    public override bool IsSound =>
        base.IsSound && NonParticipants.Count <= Transaction.Participants.Length && NonParticipants.All(Transaction.Participants.Contains);
}

/// <summary>The outcome of a transaction.</summary>
/// <param name="Number">The request.</param>
/// <param name="Decision">The decision; null if it is unknown here, or not yet made.</param>
/// <param name="Reason">The reason for an abort.</param>
internal sealed record Outcome(long Number, Decision? Decision, string? Reason) : IReply
{
    /// <summary>The yes votes of a committed attempt, or the no that caused an abort, as far as this node has seen them.</summary>
    public IReadOnlyList<VoteDetail> Details { get; init; } = [];
}

/// <summary>No node remembers the transaction's outcome, or whether it ever began. It may have been committed.</summary>
internal sealed record OutcomeForgotten(long Number) : IReply;

/// <summary>Another transaction has the same id.</summary>
internal sealed record IdInUse(long Number) : IReply;

/// <summary>
/// The request was received before, and the transaction is waiting for participants. This shows the client that the coordinator is alive,
/// so it need not ask another node.
/// </summary>
internal sealed record UnderWay(long Number) : IMessage;

/// <summary>A message about one transaction.</summary>
internal interface ITransactionMessage : IMessage
{
    /// <summary>The transaction.</summary>
    Transaction Transaction { get; }
}

/// <summary>Asks a participant to prepare its operation, so that it can still be undone, and to vote.</summary>
internal sealed record Prepare(Transaction Transaction, Operation Operation, RequestTag? Request = null) : ITransactionMessage
{
    /// <summary>Whether the coordinator takes the vote of Paxos Commit to the acceptors, in a batch.</summary>
    public bool IsBatched { get; init; }

    /// <summary>Stands for a <see cref="Forget"/> of each of these earlier attempts.</summary>
    public IReadOnlyList<TransactionId> Forgotten { get; init; } = [];

    /// <inheritdoc cref="Run.TraceParent"/>
    public string? TraceParent { get; init; }
}

/// <summary>A participant's vote.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Vote">The vote.</param>
/// <param name="Reason">The reason for a no.</param>
/// <param name="Detail">For the client; null if there is nothing to tell.</param>
internal sealed record Voted(Transaction Transaction, Vote Vote, string? Reason, VoteDetail? Detail = null) : ITransactionMessage
{
    /// <summary>Unless null, the vote is stacked: it is a yes only if this transaction commits.</summary>
    public Transaction? After { get; init; }

    /// <summary>Whether the client may be answered before this participant has stored the commit.</summary>
    public bool HoldsReads { get; init; }
}

/// <summary>The decision, which is final.</summary>
internal sealed record Decide(Transaction Transaction, Decision Decision) : ITransactionMessage
{
    /// <summary>Whether the receiver, a voter, is to store and deliver the decision.</summary>
    public bool IsHandOver { get; init; }

    /// <summary>Whether the client has its answer, so that the participant's row and acknowledgement may wait to share a write.</summary>
    public bool IsAnswered { get; init; }
}

/// <summary>
/// To a coordinator: the sender has stored the decision. To an acceptor: a majority of this configuration's voters has, or the transaction
/// has ended.
/// </summary>
internal sealed record HandedOver(Transaction Transaction, long Configuration) : ITransactionMessage;

/// <summary>A participant has durably carried out the decision.</summary>
internal sealed record Acknowledged(Transaction Transaction, Decision Decision) : ITransactionMessage
{
    /// <summary>See <see cref="Decide.IsAnswered"/>. Only the sender's shell sees it.</summary>
    public bool IsAnswered { get; init; }
}

/// <summary>Every participant has acknowledged, so the decision need not be remembered.</summary>
internal sealed record Forget(TransactionId Id) : IMessage;

/// <summary>Asks for the decision: sent by a participant in doubt, another coordinator, or an acceptor with old votes.</summary>
internal sealed record NeedDecision(Transaction Transaction) : ITransactionMessage
{
    /// <summary>Whether an acceptor asks its own node to hand the transaction over.</summary>
    public bool IsUrgent { get; init; }
}

/// <summary>
/// The sender does not know the decision and never will: it may have forgotten the transaction, or left it as read-only. This alone does
/// not imply any outcome. But a receiver who knows that the sender cannot have forgotten it yet can conclude that the sender never knew it.
/// </summary>
internal sealed record Unknown(Transaction Transaction) : ITransactionMessage;

/// <summary>
/// The coordinator never assigned this transaction's serial number, so the transaction was made up. The receiver drops it without recording
/// it as forgotten. Recording such a high number would mark all future transactions of the coordinator as forgotten.
/// </summary>
internal sealed record NeverBegun(Transaction Transaction) : ITransactionMessage;

/// <summary>The sender does not know the decision yet.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="HasVotesAbove">Whether an abort would also abort stacked votes, which other participants may have committed.</param>
internal sealed record Waiting(TransactionId Id, bool HasVotesAbove = false) : IMessage;
