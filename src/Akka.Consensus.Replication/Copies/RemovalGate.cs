using Akka.Actor;
using Akka.Consensus.Actors;

namespace Akka.Consensus.Replication.Copies;

/// <summary>
/// Holds removals back until every copy can read them. A copy of 94e72c09 would store a removal as an empty value. The copies are on
/// voters, and the group reaches format level 3 only when no voter runs that release, or can return to it. Thread-safe.
/// </summary>
/// <param name="level">Asks for the group's level, within a time.</param>
internal sealed class RemovalGate(Func<TimeSpan, CancellationToken, Task<int>> level)
{
    private const int LevelWithRemovals = 3;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    // The level never falls, so only the first removal asks.
    private volatile bool _isOpen;

    /// <summary>The gate for the group of an ActorSystem.</summary>
    public static RemovalGate Of(ActorSystem system) =>
        new(async (limit, token) => (await ReplicatedLocks.Get(system).GetStatusAsync(limit, token).ConfigureAwait(false)).Level);

    /// <summary>Returns when removals may be sent. It waits, because the leader of a new group raises the level after its start.</summary>
    /// <exception cref="ConsensusConfigurationException">The level stayed too low.</exception>
    /// <exception cref="ConsensusUnavailableException">No voter answered in time.</exception>
    public async Task PassAsync(string map, TimeSpan limit, CancellationToken cancellationToken)
    {
        var begun = Clock.Now;
        while (!_isOpen)
        {
            var present = await level(limit, cancellationToken).ConfigureAwait(false);
            if (present >= LevelWithRemovals)
            {
                _isOpen = true;
                return;
            }

            if (Clock.Now - begun >= limit)
            {
                throw new ConsensusConfigurationException($"Nothing was removed from '{map}'. Removing keys needs format "
                    + $"{LevelWithRemovals}, but the group uses format {present}. "
                    + "The leader raises the format when every voter is upgraded and running.");
            }

            await Task.Delay(Pause, cancellationToken).ConfigureAwait(false);
        }
    }
}
