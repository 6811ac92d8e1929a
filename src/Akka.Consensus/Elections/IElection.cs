using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>
/// An election. One candidate leads at a time; the others wait in the order in which they campaigned. It is an exclusive lock with a
/// reserved name, so whatever is documented for locks also holds here. Thread-safe.
/// </summary>
public interface IElection
{
    /// <summary>The election's name.</summary>
    string Name { get; }

    /// <summary>
    /// Campaigns until elected. Each call is a separate candidate. The campaign survives an outage and the loss of the client's session,
    /// but then continues at a new place in the queue.
    /// </summary>
    /// <param name="value">Data for those who follow this leader, such as its address: at most 1024 characters.</param>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Stops the campaign. If the candidate is elected meanwhile, it resigns.</param>
    /// <exception cref="TimeoutException">Other candidates led for the whole timeout.</exception>
    /// <exception cref="ConsensusUnavailableException">The cluster did not answer, or was overloaded, for the whole timeout and for at
    /// least <c>request-timeout</c>.</exception>
    /// <exception cref="ConsensusOverloadedException">The maximum number of acquires in progress or of held locks is reached.</exception>
    /// <exception cref="OutcomeUnknownException">The timeout was zero, and the client's session was lost before the answer arrived. The
    /// candidate does not lead.</exception>
    Task<Leadership> CampaignAsync(string value, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the current leader, then every change of leader, in order and exactly once, whichever node answers. While the cluster does
    /// not answer, the sequence waits. Changes that occur while the caller is slow or disconnected follow later. If no node remembers all
    /// of them, the sequence contains <see cref="LeaderChangeKind.Missed"/>.
    /// </summary>
    /// <remarks>All observers of a process with the same consistency share one query, which waits at a node for a change.</remarks>
    /// <param name="consistency">Each linearizable read costs one round to a quorum, which concurrent reads share. With weaker reads, a
    /// node that is partitioned from the others may report no changes until the partition ends.</param>
    /// <param name="cancellationToken">Stops the sequence.</param>
    /// <exception cref="ObjectDisposedException">The ActorSystem has terminated.</exception>
    IAsyncEnumerable<LeaderChange> ObserveAsync(Consistency consistency = default,
        CancellationToken cancellationToken = default);

    /// <summary>Returns the present leader (a linearizable read); null if there is none.</summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<ElectedLeader?> GetLeaderAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);
}
