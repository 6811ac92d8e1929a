using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Client;
using Akka.Consensus.Core;

namespace Akka.Consensus.Replication.Copies;

/// <summary>
/// Holds removals back until every copy can read them. A copy of 94e72c09 would store a removal as an empty value. The copies are on
/// voters, and the group reaches format level 3 only when no voter runs that release, or can return to it. Thread-safe.
/// </summary>
/// <param name="askStatus">Asks for the group's status, within a time.</param>
internal sealed class RemovalGate(Func<TimeSpan, CancellationToken, Task<StatusAnswer>> askStatus)
{
    private const int LevelWithRemovals = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // The level never falls, so only the first removal asks.
    private volatile bool _isOpen;

    /// <summary>The gate for the group of an ActorSystem.</summary>
    public static RemovalGate Of(ActorSystem system) =>
        new((limit, token) => ((ReplicatedLocks)ReplicatedLocks.Get(system)).Client.StatusAsync(limit, token));

    /// <summary>Returns when removals may be sent. It waits, because the leader of a new group raises the level after its start.</summary>
    /// <exception cref="ConsensusConfigurationException">A voter runs a release without removals.</exception>
    /// <exception cref="ConsensusUnavailableException">No voter answered in time, or the group is still starting.</exception>
    public async Task PassAsync(string map, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        while (!_isOpen)
        {
            var status = await askStatus(limit, cancellationToken).ConfigureAwait(false);
            if (status.Level >= LevelWithRemovals)
            {
                _isOpen = true;
                return;
            }

            if (Clock.Now - begun >= limit)
            {
                if (status.FindPendingFormat() is { } pending)
                    throw new ConsensusUnavailableException($"Nothing was removed from '{map}'. {pending}");
                throw new ConsensusConfigurationException($"Nothing was removed from '{map}'. Removing keys needs format "
                    + $"{LevelWithRemovals}, but the group uses format {status.Level}. "
                    + "The leader raises the format when every voter is upgraded and running.");
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }
}
