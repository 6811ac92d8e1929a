using System.Runtime.CompilerServices;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Paxos;

/// <summary>Follows keys through the <see cref="History"/> of a map. All voters have the same one, so any may answer.</summary>
/// <param name="changesAfter">Asks for the changes after a version, at a level of consistency. The member may wait for one.</param>
/// <param name="epoch">The group's epoch. After a restore from a backup it is another one, and versions are given again.</param>
/// <param name="consistency">The level of each query.</param>
/// <param name="interval">The shortest time between two queries when there are no new changes, or no answer.</param>
/// <param name="runtime">Has the timers.</param>
internal sealed class Watcher(Func<long, Consistency, CancellationToken, Task<MapAnswer>> changesAfter, Func<int> epoch,
    Consistency consistency, TimeSpan interval, ClientRuntime runtime)
{
    public async IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> RunAsync(long? after,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // Only an answer tells a new client the epoch.
        var present = (await AskAsync(long.MaxValue, cancellationToken).ConfigureAwait(false)).Position;
        var (known, position) = (epoch(), after ?? present);
        if (after is null)
            yield return new(MapChangeKind.Started, position, [], []);
        while (true)
        {
            var pollAt = runtime.Now + interval;
            var answer = await AskAsync(position, cancellationToken).ConfigureAwait(false);
            if (epoch() is var now && now != known)
            {
                // The answer may still be the former group's.
                (known, position) = (now, (await AskAsync(long.MaxValue, cancellationToken).ConfigureAwait(false)).Position);
                yield return new(MapChangeKind.Missed, position, [], []);
            }
            else if (answer.Page is not { } page || answer.Position < position)
            {
                position = answer.Position;
                yield return new(MapChangeKind.Missed, position, [], []);
            }
            else
            {
                foreach (var version in page.Entries.GroupBy(e => e.Version))
                    yield return ChangeOf(version);
                position = page.UpTo;

                // A member that does not hold the query answers immediately. Then this is a poll.
                if (page is { IsLast: true, Entries.Count: 0 } && runtime.Now < pollAt)
                    await runtime.DelayAsync(interval, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static MapChange<ReadOnlyMemory<byte>> ChangeOf(IGrouping<long, Entry> version) => new(MapChangeKind.Changed, version.Key,
        [.. version.Where(e => !e.IsRemoved).Select(e => new MapEntry<ReadOnlyMemory<byte>>(e.Key, e.Value.Memory, e.Version))],
        [.. version.Where(e => e.IsRemoved).Select(e => e.Key)]);

    /// <summary>Repeats a query until it is answered.</summary>
    /// <param name="after">The version; <see cref="long.MaxValue"/> to learn only the map's position.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private async Task<MapAnswer> AskAsync(long after, CancellationToken cancellationToken)
    {
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            try
            {
                // A voter that lacks the version may only lag. If the leader lacks it too, it is not a version of this map.
                var answer = await changesAfter(after, consistency, cancellationToken).ConfigureAwait(false);
                return answer.Position >= after || after == long.MaxValue || consistency.IsLinearizable
                    ? answer
                    : await changesAfter(after, Consistency.Linearizable, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                // the cluster may answer soon
            }

            await runtime.DelayAsync(interval, cancellationToken).ConfigureAwait(false);
        }
    }
}
