using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Elections;

/// <summary>
/// The requests of an observer. Each may throw a <see cref="ConsensusUnavailableException"/> or a
/// <see cref="ConsensusOverloadedException"/>, or an <see cref="ObjectDisposedException"/> after the ActorSystem has terminated.
/// </summary>
internal interface IElectionLog
{
    /// <summary>The epoch of the group that answers. Positions of different epochs cannot be compared.</summary>
    int Epoch { get; }

    /// <summary>Returns the events after a position, as one node remembers them.</summary>
    Task<EventPage> ReadAsync(EventPosition after, bool isNewest, CancellationToken cancellationToken);

    /// <summary>Returns the same request for each of the voters.</summary>
    Task<IReadOnlyList<Func<Task<EventPage>>>> OthersAsync(EventPosition after, CancellationToken cancellationToken);

    /// <summary>Like <see cref="ReadAsync"/>, but the node may wait for an event.</summary>
    Task<EventPage> WaitAsync(EventPosition after, CancellationToken cancellationToken);

    /// <summary>Returns the present leader (a linearizable read).</summary>
    Task<ElectedLeader?> LeaderAsync(CancellationToken cancellationToken);
}
