namespace Akka.Consensus.Core.AtomicCommit.Requests;

// A request is carried out by attempts. Each attempt is an ordinary transaction, whose Run and Prepare carry a RequestTag.
//
//   waiting   coordinator --Prepare, resent--> participant --Preparing--> coordinator        also when its queue is long
//   wound     participant where an older request waits --Wound--> the holder's participants       one that has not voted votes no
//   lookup    client --GetReceipt--> any voter --ReceiptQuery--> participant --ReceiptReport--> voter --ReceiptReport--> client

/// <summary>Identifies the request to which an attempt belongs.</summary>
/// <param name="Key">A hash of the request's id.</param>
/// <param name="Digest">A hash of its participants and operations.</param>
/// <param name="Timestamp">Its priority: a lower one is older, and goes first. All attempts of one call have the same.</param>
/// <param name="IsRepeatable">Whether the caller has chosen the id. Only then can an earlier call have used it.</param>
/// <param name="HadConflict">Whether a conflict has aborted an earlier attempt.</param>
internal sealed record RequestTag(UInt128 Key, ulong Digest, long Timestamp, bool IsRepeatable, bool HadConflict = false)
{
    /// <summary>The tokens of the <see cref="RequestBarriers"/> that the call has met.</summary>
    public IReadOnlyList<long> Barriers { get; init; } = [];

    /// <summary>The request's id if it is too long to be part of an attempt's: see <see cref="AttemptIds"/>.</summary>
    public TransactionId? LongId { get; init; }

    public bool IsSound => Command.IsInRange(Timestamp) && Barriers.Count <= Transaction.MaxParticipants && Barriers.All(Command.IsInRange)
        && LongId?.IsSound != false;
}

/// <summary>The participant is alive, and has the operation. Its vote may still be missing.</summary>
internal sealed record Preparing(Transaction Transaction) : ITransactionMessage;

/// <summary>An older request waits for this attempt.</summary>
/// <param name="Transaction">The attempt.</param>
/// <param name="Timestamp">That of the waiting request.</param>
internal sealed record Wound(Transaction Transaction, long Timestamp = 0) : ITransactionMessage;

/// <summary>Asks a voter to fetch what a participant remembers of a request.</summary>
/// <param name="Client">The client.</param>
/// <param name="Number">The number of the client's message.</param>
/// <param name="Participant">The participant.</param>
/// <param name="Key">See <see cref="RequestTag.Key"/>.</param>
/// <param name="IsFenced">Whether the client relies on a missing receipt. Then a former instance must not answer.</param>
/// <param name="BarrierSeed">Unless null, a participant without a receipt raises a <see cref="RequestBarrier"/> first.</param>
internal sealed record GetReceipt(ClientId Client, long Number, string Participant, UInt128 Key, bool IsFenced, long? BarrierSeed = null)
    : CoordinatorRequest(Client, Number)
{
    public override bool IsSound =>
        base.IsSound && Support.PlainText.IsValid(Participant, Transaction.MaxNameLength) && Command.IsInRange(BarrierSeed ?? 0);

    public ReceiptQuery ToQuery() => new(Client, Number, Key, IsFenced, BarrierSeed);
}

/// <summary>A <see cref="GetReceipt"/> on its way from the voter to the participant.</summary>
internal sealed record ReceiptQuery(ClientId Client, long Number, UInt128 Key, bool IsFenced, long? BarrierSeed = null) : IMessage
{
    /// <summary>Whether it only asks if the participant can vote. See <see cref="Backpressure.ProbeDue"/>.</summary>
    public bool IsProbe => Key == 0;
}

/// <summary>A participant's receipt; null if it has none, and no attempt of the request is queued or in doubt there.</summary>
internal sealed record ReceiptReport(ClientId Client, long Number, Receipt? Receipt) : IReply
{
    /// <summary>The token of the <see cref="RequestBarrier"/> that the query has asked for; 0 for none.</summary>
    public long Barrier { get; init; }

    /// <summary>See <see cref="Receipts.RemembersAll"/>. A participant or a voter of release 2.0 leaves it false.</summary>
    public bool RemembersAll { get; init; }
}

/// <summary>A participant's reminder to wound the younger holders for which requests still wait.</summary>
internal sealed record WoundsDue : IMessage;

/// <summary>A participant's reminder to store the forgotten transactions that no later vote has stored.</summary>
internal sealed record ForgettingDue : IMessage;

/// <summary>A participant's reminder to answer the queries that wait for a fencing write.</summary>
internal sealed record QueriesDue : IMessage;
