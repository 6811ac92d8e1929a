using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>Options of a transaction.</summary>
public sealed record TransactionOptions
{
    /// <summary>The commit protocol.</summary>
    public CommitProtocol Protocol { get; init; } = CommitProtocol.PaxosCommit;

    /// <summary>
    /// For Paxos Commit: the number F of acceptors that may fail without blocking the transaction. It uses 2F + 1 voters. Null for the
    /// maximum that the voters allow. With 0 it can block as two-phase commit does.
    /// </summary>
    public int? Failures { get; init; }

    /// <summary>
    /// An id that the application chooses: up to 128 characters. Null for a random one. <see cref="IAtomicTransaction.ExecuteAsync"/>
    /// takes effect once for each id. <see cref="IAtomicTransaction.CommitAsync"/> needs a new id each time.
    /// </summary>
    public string? Id { get; init; }

    /// <summary>
    /// What a repeat with the same <see cref="Id"/> must match, besides its participants, such as the body of the HTTP request. Set it if
    /// the operations can differ between calls: by a time, a price, or a new release. Null to compare the operations' bytes.
    /// </summary>
    public string? Fingerprint { get; init; }
}

/// <summary>
/// Transactions over several participants. If all the data is in one place, such as one database or one actor, change it there in one step
/// instead. Thread-safe.
/// </summary>
public interface IAtomicCommit
{
    /// <summary>Creates a transaction. Nothing happens before it is committed.</summary>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    IAtomicTransaction Begin(TransactionOptions? options = null);

    /// <summary>
    /// Asks again for the outcome of a transaction: first its coordinator and, while that does not answer, the other voters. Ask soon: for
    /// a transaction that completed long ago, the answer is <see cref="Forgotten"/>.
    /// </summary>
    /// <param name="inDoubt">The earlier answer, or <see cref="IAtomicTransaction.Begun"/>.</param>
    /// <param name="timeout">How long to wait before the answer is <see cref="InDoubt"/> again. Zero for the configured
    /// <c>request-timeout</c>, infinite for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    Task<TransactionOutcome> ResolveAsync(InDoubt inDoubt, TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <summary>Asks one sharded entity for the outcome of an <see cref="IAtomicTransaction.ExecuteAsync"/> that enlisted it.</summary>
    /// <param name="id">The <see cref="TransactionOptions.Id"/> of that call.</param>
    /// <param name="region">This process's shard region, or its proxy.</param>
    /// <param name="entityId">The entity's id.</param>
    /// <param name="timeout">How long to wait for the entity. Zero for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The commit with this entity's result, or this entity's own refusal. Null if it remembers neither.</returns>
    /// <exception cref="ConsensusUnavailableException">The entity is in doubt about the id, or has not responded in time.</exception>
    Task<TransactionOutcome?> FindOutcomeAsync(string id, IActorRef region, string entityId, TimeSpan timeout,
        CancellationToken cancellationToken = default);
}

/// <summary>One transaction. Not thread-safe.</summary>
public interface IAtomicTransaction
{
    /// <summary>Its id.</summary>
    TransactionId Id { get; }

    /// <summary>
    /// Identifies the transaction for <see cref="IAtomicCommit.ResolveAsync"/> if the wait for its outcome was cancelled. The
    /// transaction may have been committed, or may still be. Null until the commit has begun; then nothing was done.
    /// </summary>
    InDoubt? Begun { get; }

    /// <summary>Adds a participant with its operation.</summary>
    /// <param name="participant">
    /// A <see cref="ParticipantActor"/>, or the actor started from <see cref="ParticipantActor.Supervised"/>, on any node of the cluster.
    /// It must return at the same address after a restart. A local singleton proxy stands for its singleton.
    /// </param>
    /// <param name="operation">The operation for this participant: up to 64 KiB when serialized.</param>
    /// <exception cref="InvalidOperationException">The commit has begun, the participant is already enlisted, or the maximum number of
    /// participants is reached.</exception>
    /// <exception cref="ArgumentException">The operation is too large, or others cannot reach the participant.</exception>
    /// <exception cref="ConsensusUnavailableException">This process is shutting down, and the actor has stopped.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    void Enlist(IActorRef participant, object operation);

    /// <summary>Adds a sharded entity, which may move, passivate or crash at any time. All its nodes must share one journal.</summary>
    /// <param name="region">This process's shard region, or its proxy. Its entities are <see cref="ParticipantActor"/>s.</param>
    /// <param name="entityId">The entity's id.</param>
    /// <param name="operation">The operation for this entity: up to 64 KiB when serialized.</param>
    /// <exception cref="InvalidOperationException">As for <see cref="Enlist"/>.</exception>
    /// <exception cref="ArgumentException">The operation is too large, or the region does not route a
    /// <c>ShardingEnvelope</c> by its entity id.</exception>
    /// <exception cref="ConsensusUnavailableException">This process is shutting down, and the region has stopped.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    void EnlistEntity(IActorRef region, string entityId, object operation);

    /// <summary>Adds a cluster singleton, which may move or crash at any time. All its nodes must share one journal.</summary>
    /// <param name="name">The name given to <c>WithSingleton</c>, which is the path of its manager below <c>/user</c>.</param>
    /// <param name="operation">The operation for this singleton: up to 64 KiB when serialized.</param>
    /// <exception cref="InvalidOperationException">As for <see cref="Enlist"/>.</exception>
    /// <exception cref="ArgumentException">The operation is too large, or this process has no such manager or proxy.</exception>
    /// <exception cref="ConsensusUnavailableException">This process is shutting down, and the manager has stopped.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    void EnlistSingleton(string name, object operation);

    /// <summary>
    /// Applies all operations or none, and returns the participants' results. Waits for conflicting transactions, and retries when a node
    /// fails. With a <see cref="TransactionOptions.Id"/>, any member may repeat the call: once it is committed or refused, a repeat changes
    /// nothing and returns that outcome. That holds for a day, or until every participant has had 100,000 later ids, and always for
    /// <c>akka.consensus.transactions.id-retention</c> (ten minutes by default). After that setting's time, a repeat may lack the results
    /// of a commit, and the reason and value of a refusal.
    /// </summary>
    /// <param name="timeout">How long to try; infinite for no limit. Zero is not allowed. The answer may take a few seconds longer.</param>
    /// <param name="cancellationToken">Stops waiting. The transaction may still be committed: repeat it to learn its outcome.</param>
    /// <exception cref="TransactionIdReusedException">A participant remembers the id with other operations.</exception>
    /// <exception cref="ArgumentException">An operation loses data in serialization, there are fewer voters than the options require, or
    /// the timeout is not positive.</exception>
    /// <exception cref="ConsensusUnavailableException">No voter has responded in time. This call has had no effect.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress. This call has had no effect.</exception>
    /// <exception cref="InvalidOperationException">The transaction has no participant, or has no id and was run before.</exception>
    /// <exception cref="NotSupportedException">The protocol is three-phase commit.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated. This call has had no effect.</exception>
    Task<TransactionOutcome> ExecuteAsync(TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <summary>Returns the outcome of an earlier <see cref="ExecuteAsync"/> with the same id and operations, and runs nothing.</summary>
    /// <param name="timeout">How long to wait for the participants. Zero for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if no participant remembers a commit or a refusal. A call that is still running may yet commit.</returns>
    /// <exception cref="TransactionIdReusedException">A participant remembers the id with other operations.</exception>
    /// <exception cref="ConsensusUnavailableException">A participant is in doubt about the id, or has not responded in time.</exception>
    /// <exception cref="InvalidOperationException">The transaction has no participant, or no id.</exception>
    Task<TransactionOutcome?> FindOutcomeAsync(TimeSpan timeout, CancellationToken cancellationToken = default);

    /// <summary>
    /// Asks every participant to prepare. If all can, all commit; otherwise none does. Unlike <see cref="ExecuteAsync"/>, it makes one
    /// attempt, is aborted by a conflict, and returns no results.
    /// </summary>
    /// <param name="timeout">How long to wait for all votes before the transaction is aborted; infinite for no limit. Zero is not allowed.
    /// The answer may take a little longer.</param>
    /// <param name="cancellationToken">Stops waiting, but does not stop the transaction. To learn the outcome, call
    /// <see cref="IAtomicCommit.ResolveAsync"/> with <see cref="Begun"/>.</param>
    /// <exception cref="ArgumentException">An operation loses data in its serializer, there are fewer voters than the options require, or
    /// the timeout is zero or negative. Nothing was done.</exception>
    /// <exception cref="ConsensusUnavailableException">No voter is known, or none answers. Nothing was done.</exception>
    /// <exception cref="InvalidOperationException">The transaction has already run, has no participant, or has the id of another
    /// one.</exception>
    /// <exception cref="ConsensusOverloadedException">Too many requests are in progress. Nothing was done.</exception>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated. Nothing was done.</exception>
    Task<TransactionOutcome> CommitAsync(TimeSpan timeout, CancellationToken cancellationToken = default);
}
