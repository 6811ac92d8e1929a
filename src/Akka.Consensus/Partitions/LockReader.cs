using Akka.Consensus.Core;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Partitions;

/// <summary>Reads the locks of workers. All workers of a process wait with one query, and take turns to read. Thread-safe.</summary>
internal sealed class LockReader(ReplicatedLocks locks)
{
    // Many partitions that move one by one must not cause a reading each.
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(1);

    private ClientRuntime Runtime => locks.Client.Runtime;

    /// <summary>Reads now, and again after each change of a lock that the last reading lacks. Ends only with an exception.</summary>
    /// <param name="lockName">The lock.</param>
    /// <param name="read">Returns the <see cref="ReplicaAnswer.Applied"/> of its first answer.</param>
    /// <param name="stop">Ends the call.</param>
    public async Task FollowAsync(string lockName, Func<Task<LogIndex>> read, CancellationToken stop)
    {
        using var follower = locks.ElectionFeeds.Follow(new Topic(lockName, IsPrefix: false), Consistency.Linearizable);
        while (true)
        {
            // The position is taken first, so a change that the reading lacks comes after it.
            var (position, epoch) = await follower.JoinAsync(stop).ConfigureAwait(false);
            var seen = await ReadAsync(read, stop).ConfigureAwait(false);

            // After a gap, the present state is cheaper to read than the missed events.
            while (await follower.NextAsync(position, stop).ConfigureAwait(false) is { IsComplete: true } page
                && epoch == locks.Client.Epoch())
            {
                position = page.UpTo;
                if (page.Changes is [.., var last] && last.Position.Index > seen)
                    seen = await ReadAsync(read, stop).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Repeats a query until it is answered.</summary>
    public async Task<T> AskAsync<T>(Func<long, Query> query, CancellationToken stop)
        where T : class, IQueryAnswer
    {
        var (delay, feeds) = (new RetryDelay(ReadInterval, LongestDelay, Runtime.Random), locks.ElectionFeeds.Client);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                return await feeds.InTurnAsync(
                    () => locks.Client.AskAsync<T>(id => query(id) with { Feed = feeds.OwnReads }, timeout: null, stop), stop)
                    .ConfigureAwait(false);
            }
            catch (Exception passing) when (passing is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                await Runtime.DelayAsync(delay.Next(), stop).ConfigureAwait(false);
            }
        }
    }

    private async Task<LogIndex> ReadAsync(Func<Task<LogIndex>> read, CancellationToken stop)
    {
        var next = Runtime.Now + ReadInterval;
        var seen = await read().ConfigureAwait(false);
        if (next - Runtime.Now is { Ticks: > 0 } left)
            await Runtime.DelayAsync(left, stop).ConfigureAwait(false);
        return seen;
    }
}
