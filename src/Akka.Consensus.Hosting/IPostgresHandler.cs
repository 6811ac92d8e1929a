using System.Data.Common;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Hosting;

/// <summary>
/// Runs the operations of a database that takes part in transactions: see
/// <see cref="PostgresParticipantExtensions.WithPostgresParticipant"/>. Each operation gets a new scope of services.
/// </summary>
public interface IPostgresHandler
{
    /// <summary>
    /// Runs the statements of an operation. Several operations run concurrently, and one may run again after an aborted attempt. So change
    /// nothing outside the database transaction. An exception aborts the call, except that a deadlock, a serialization failure and a lock
    /// timeout are retried.
    /// </summary>
    /// <remarks>
    /// Those three errors are also retried if EF Core has wrapped the exception. If the result cannot be serialized, the changes are rolled
    /// back, and the call is aborted as <c>Failed</c>. The same happens after <c>NOTIFY</c>, <c>LISTEN</c> or the use of a temporary table,
    /// because PostgreSQL cannot prepare such a transaction.
    /// </remarks>
    /// <param name="transaction">The database transaction. Neither commit it nor roll it back.</param>
    /// <param name="operation">The operation that was enlisted.</param>
    /// <param name="cancellationToken">Cancelled when the transaction is aborted.</param>
    Task<PostgresVote> ExecuteAsync(DbTransaction transaction, object operation, CancellationToken cancellationToken);
}

/// <summary>The vote of an <see cref="IPostgresHandler"/>.</summary>
public sealed class PostgresVote
{
    private PostgresVote(ParticipantRefusal? refusal, object? result) => (Refusal, Result) = (refusal, result);

    /// <summary>The refusal of a no vote; null for a yes vote.</summary>
    public ParticipantRefusal? Refusal { get; }

    /// <summary>The result of a yes vote, if it has one.</summary>
    public object? Result { get; }

    /// <summary>The changes can be committed.</summary>
    /// <param name="result">What the caller reads with <c>Committed.ResultOf</c>, also after a repeat. It needs a serializer.</param>
    public static PostgresVote Yes(object? result = null) => new(refusal: null, result);

    /// <summary>The changes are rolled back, and the transaction is aborted.</summary>
    /// <param name="refusal">What the caller learns.</param>
    public static PostgresVote No(ParticipantRefusal refusal) =>
        new(refusal ?? throw new ArgumentNullException(nameof(refusal)), result: null);

    /// <summary>The changes are rolled back, and the transaction is aborted. A repeat with its id is refused too.</summary>
    /// <param name="reason">The <see cref="Aborted.Reason"/>.</param>
    public static PostgresVote No(string reason) =>
        No(new ParticipantRefusal(reason ?? throw new ArgumentNullException(nameof(reason))));
}
