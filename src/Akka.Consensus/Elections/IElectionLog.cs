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

    /// <summary>Returns the present position.</summary>
    Task<EventPosition> StartAsync(CancellationToken cancellationToken);

    /// <summary>Returns the events after a position, as the leader remembers them (a linearizable read).</summary>
    Task<EventPage> ReadAsync(EventPosition after, CancellationToken cancellationToken);

    /// <summary>Returns the same request for each of the voters.</summary>
    Task<IReadOnlyList<Func<Task<EventPage>>>> OthersAsync(EventPosition after, CancellationToken cancellationToken);

    /// <summary>Returns the events after a position. Waits for one, unless it has to look for earlier ones.</summary>
    Task<EventPage> WaitAsync(EventPosition after, CancellationToken cancellationToken);

    /// <summary>Returns the present leader (a linearizable read).</summary>
    Task<ElectedLeader?> LeaderAsync(CancellationToken cancellationToken);
}
