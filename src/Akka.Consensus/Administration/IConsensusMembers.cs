namespace Akka.Consensus;

/// <summary>
/// Shows and changes who votes in the group, while it serves. Thread-safe. If the group has an operator secret, only
/// <see cref="ListAsync"/>, <see cref="WatchAsync"/> and <see cref="PlanAsync"/> work without it.
/// </summary>
/// <remarks>
/// Every method throws <see cref="ConsensusUnavailableException"/> if no leader answers within
/// <c>akka.consensus.client.request-timeout</c>. The outcome is unknown then. Call it again: nothing is done twice.
/// Lamport, Malkhi, Zhou, "Reconfiguring a State Machine" (2010): the stop-sign method.
/// </remarks>
public interface IConsensusMembers
{
    /// <summary>The members. The answer includes every change that was complete before the call.</summary>
    Task<GroupMembers> ListAsync(CancellationToken cancellationToken = default);

    /// <summary>
    /// The members now, and after each change. Polls every <c>akka.consensus.client.observe-interval</c>, so short steps may be skipped.
    /// Continues through outages.
    /// </summary>
    IAsyncEnumerable<GroupMembers> WatchAsync(CancellationToken cancellationToken = default);

    /// <summary>Reports how a change would affect fault tolerance. Changes nothing.</summary>
    /// <exception cref="ArgumentException">An id is invalid, or named twice.</exception>
    /// <exception cref="OperationRefusedException">The present members do not allow the change.</exception>
    Task<MemberChangePlan> PlanAsync(MemberChange change, CancellationToken cancellationToken = default);

    /// <summary>
    /// Changes the members. New nodes must run, with <c>akka.consensus.join = on</c>; they learn the log before they vote. Completes when
    /// the new voters vote and the removed ones may be stopped, however long that takes.
    /// </summary>
    /// <param name="change">The change.</param>
    /// <param name="progress">Receives the current members several times a second.</param>
    /// <param name="cancellationToken">Stops waiting. A change that has begun continues; to cancel it, remove the new node.</param>
    /// <exception cref="ArgumentException">An id is invalid, or named twice.</exception>
    /// <exception cref="OperationRefusedException">
    /// An id is unknown or was used before, a new node does not answer, another change is under way, or the quorum would be lost.
    /// Or a map would lose a copy: see <see cref="MemberChange.Force"/>.
    /// Or a new voter does not vote: it cannot store the log, or has not voted within the request timeout after the last step.
    /// </exception>
    /// <exception cref="UnauthorizedAccessException">This process lacks the operator secret.</exception>
    Task<GroupMembers> ChangeAsync(MemberChange change, IProgress<GroupMembers>? progress = null,
        CancellationToken cancellationToken = default);

    /// <summary>Makes a voter the leader. No lock is lost.</summary>
    /// <exception cref="OperationRefusedException">The node is not a voter, or does not take over.</exception>
    /// <exception cref="UnauthorizedAccessException">This process lacks the operator secret.</exception>
    Task TransferLeadershipAsync(string node, CancellationToken cancellationToken = default);

    /// <summary>
    /// Prepares a member to be stopped: it hands over its leadership, and sends new sessions to the leader. A node with a name also
    /// hands its vote to a learner, if there is one. Completes when
    /// it may be stopped. It counts as drained until it restarts, but leads again if the group has no leader for an election timeout.
    /// </summary>
    /// <exception cref="OperationRefusedException">
    /// The node is not a member, or too few other voters keep up with the log and are not drained.
    /// </exception>
    /// <exception cref="UnauthorizedAccessException">This process lacks the operator secret.</exception>
    Task DrainAsync(string node, CancellationToken cancellationToken = default);
}
