using System.Collections.Immutable;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Transactions;

/// <summary>The outcome of a transaction.</summary>
public abstract record TransactionOutcome
{
    private protected TransactionOutcome()
    {
    }

    /// <summary>Its name in metrics and traces.</summary>
    internal string Label => this switch { Committed => "committed", Aborted => "aborted", InDoubt => "in_doubt", _ => "forgotten" };
}

/// <summary>The transaction is committed: every participant has applied its operation, or is slow or down and will.</summary>
public sealed record Committed : TransactionOutcome
{
    internal TransactionResults? Results { private get; init; }

    private TransactionResults Known => Results ?? throw new InvalidOperationException("Only ExecuteAsync returns results.");

    /// <summary>
    /// Whether the results of all participants are known. After a repeat or a failover they are fetched from the participants, and one of
    /// those may be down. A repeat after <c>id-retention</c> (ten minutes by default) may never get them.
    /// </summary>
    public bool HasResults() => Results?.AreComplete == true;

    /// <summary>Returns a participant's result.</summary>
    /// <param name="index">The participant's position in the order of enlistment, from 0.</param>
    /// <exception cref="InvalidOperationException">The result is not known, or it is null and the type does not allow that.</exception>
    /// <exception cref="InvalidCastException">The result has another type.</exception>
    public T ResultOf<T>(int index) => Known.Get<T>(index);

    /// <summary>Returns a sharded entity's result, like <see cref="ResultOf{T}(int)"/>.</summary>
    /// <exception cref="ArgumentException">Not exactly one enlisted entity has this id.</exception>
    public T ResultOf<T>(string entityId) => Known.Get<T>(Known.IndexOf(entityId));

    /// <summary>All commits are equal, whatever their results.</summary>
    public bool Equals(Committed? other) => other is not null;

    /// <inheritdoc/>
    public override int GetHashCode() => 0;
}

/// <summary>
/// The transaction is aborted: no participant applies its operation. That includes earlier calls with the same id that have ended, unless
/// the kind is <see cref="AbortKind.Overloaded"/>.
/// </summary>
/// <param name="Reason">Why: the reason that a participant gave, or which participant did not answer.</param>
public sealed record Aborted(string Reason) : TransactionOutcome
{
    /// <summary>The kind of the abort.</summary>
    public AbortKind Kind { get; init; }

    /// <summary>The participant that caused it, such as <c>entity:account/ada</c> or an actor path; null if none is known.</summary>
    public string? Participant { get; init; }

    /// <summary>That participant's position in the order of enlistment, from 0.</summary>
    public int? ParticipantIndex { get; init; }

    /// <summary>That participant's <see cref="ParticipantRefusal.Value"/>; null for none, or if this process cannot read it.</summary>
    /// <remarks>A repeat after <c>id-retention</c> (ten minutes by default) may get neither the value nor the first reason.</remarks>
    public object? Value { get; init; }

    /// <summary>Aborts are equal if their reasons are.</summary>
    public bool Equals(Aborted? other) => other is not null && Reason == other.Reason;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Reason);

    internal static Aborted Of(Abort abort, ImmutableArray<string> participants, object? value) => new(abort.Reason)
    {
        Value = value,
        Kind = abort.Cause switch
        {
            AbortCause.Refused => AbortKind.Refused,
            AbortCause.Failed => AbortKind.Failed,
            AbortCause.Conflict => AbortKind.Conflict,
            AbortCause.Timeout => AbortKind.Timeout,
            AbortCause.Overloaded => AbortKind.Overloaded,
            AbortCause.Precondition => AbortKind.PreconditionFailed,
            _ => AbortKind.Interrupted,
        },
        Participant = abort.Participant is { } index ? participants[index] : null,
        ParticipantIndex = abort.Participant,
    };

    /// <summary>Prints the reason.</summary>
    protected override bool PrintMembers(System.Text.StringBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Append("Reason = ").Append(Reason);
        return true;
    }
}

/// <summary>
/// The outcome is no longer known, because the transaction completed too long ago. It may have been committed or aborted. Never treat this
/// as an abort: a retry may apply it twice. Check the data itself.
/// </summary>
/// <remarks>Each voter remembers the last 10,000 completed transactions. A participant may remember fewer.</remarks>
/// <param name="Id">The transaction.</param>
public sealed record Forgotten(TransactionId Id) : TransactionOutcome;

/// <summary>
/// The outcome is not known, of this call or of an earlier one with its id. Ask again with <see cref="IAtomicCommit.ResolveAsync"/>. After
/// <see cref="IAtomicTransaction.ExecuteAsync"/>, and only then, you can also repeat the call with <see cref="Id"/> as its id.
/// </summary>
public sealed record InDoubt : TransactionOutcome
{
    internal InDoubt(Transaction? transaction, CallerRequest? request = null) => (Transaction, Request) = (transaction, request);

    /// <summary>The transaction.</summary>
    public TransactionId Id => Request?.Id ?? Transaction!.Id;

    /// <summary>
    /// Why this call has failed, if only earlier calls with its id are in doubt: no participant could say whether one has committed. Null
    /// if no such cause is known.
    /// </summary>
    public string? Reason => OwnAbort is null ? null : Execution.ExplainOwn(OwnAbort);

    /// <summary>The last attempt. A call that has made none has an <see cref="OwnAbort"/>.</summary>
    internal Transaction? Transaction { get; }

    internal CallerRequest? Request { get; }

    internal Abort? OwnAbort { get; init; }

    /// <summary>Two are equal if they are about the same attempt, whatever their reasons.</summary>
    public bool Equals(InDoubt? other) => other is not null && (Transaction, Request) == (other.Transaction, other.Request);

    /// <inheritdoc/>
    public override int GetHashCode() => Id.GetHashCode();

    /// <summary>Prints the id, and the reason if there is one.</summary>
    protected override bool PrintMembers(System.Text.StringBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Append("Id = ").Append(Id).Append(Reason is null ? "" : ", Reason = ").Append(Reason);
        return true;
    }
}
