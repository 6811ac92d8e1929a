using System.Runtime.ExceptionServices;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>One watch's use of a feed. It says when the watch has to read the history by itself. Not thread-safe.</summary>
internal sealed class Follower<TPosition, TContent>(Feed<TPosition, TContent> feed, SharedPages<TPosition, TContent> pages, Topic topic,
    Consistency consistency, FeedClient client) : IDisposable
    where TPosition : struct, IComparable<TPosition>
{
    private Subscription<TPosition, TContent>? _subscription;

    // Whether it counts as a watch of its topic in the shared pages.
    private bool _isCounted;

    // Whether the watch has not asked for changes since it joined. If its position is ahead of the feed's, only a node can tell whether
    // the history has that position.
    private bool _isNew;

    // The last position from which the watch was told to read by itself.
    private TPosition? _readFrom;

    /// <summary>Begins again at the present. Waits during an outage.</summary>
    /// <returns>The present position, and its epoch.</returns>
    public async Task<(TPosition Position, int Epoch)> JoinAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        Leave();
        if (!_isCounted)
            pages.AddWatch(topic);
        _isCounted = true;
        var joined = _subscription = new(topic, consistency);
        await client.Runtime.WaitAsync(feed.JoinAsync(joined), cancellationToken).ConfigureAwait(false);
        if (joined.Failure is { } failure)
            ExceptionDispatchInfo.Throw(failure);
        (_isNew, _readFrom) = (true, null);
        return (joined.Since, joined.Epoch);
    }

    /// <summary>Waits for the changes after a position. The caller must check the epoch afterwards. The page may be empty.</summary>
    /// <returns>Null if the feed does not have them. The caller then calls <see cref="CatchUpAsync"/>, and this again.</returns>
    public async Task<FeedPage<TPosition, TContent>?> NextAsync(TPosition after, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_subscription is null || _subscription.Epoch != client.Epoch())
        {
            await JoinAsync(cancellationToken).ConfigureAwait(false);
            return new([], after, IsComplete: false);
        }

        var (order, wasNew) = (after.CompareTo(_subscription.Since), _isNew);
        _isNew = false;
        if (order < 0 || (order > 0 && wasNew))
        {
            // The last read has made no progress, because its node lags.
            if (_readFrom?.CompareTo(after) == 0)
                await client.Runtime.DelayAsync(client.Interval, cancellationToken).ConfigureAwait(false);
            _readFrom = after;
            return null;
        }

        await client.Runtime.WaitAsync(feed.WaitAsync(_subscription), cancellationToken).ConfigureAwait(false);
        var page = feed.Take(_subscription);
        if (!page.IsComplete && _subscription.Failure is null)
            _subscription = null;
        else if (!page.IsComplete && page.Changes.Count == 0)
            ExceptionDispatchInfo.Throw(_subscription.Failure!);
        return order == 0
            ? page
            : new([.. page.Changes.Where(change => change.Position.CompareTo(after) > 0)],
                page.UpTo.CompareTo(after) > 0 ? page.UpTo : after, page.IsComplete);
    }

    /// <summary>Reads one page of the changes that the feed does not have. The caller must check the epoch afterwards.</summary>
    /// <param name="after">The watch's position.</param>
    /// <param name="read">Asks a node, unless another watch has done so. Returns null if the history has a gap.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<FeedPage<TPosition, TContent>?> CatchUpAsync(TPosition after, Func<Task<FeedPage<TPosition, TContent>?>> read,
        CancellationToken cancellationToken) => pages.ReadAsync(topic, after, consistency, read, cancellationToken);

    public void Dispose()
    {
        Leave();
        if (_isCounted)
            pages.RemoveWatch(topic);
        _isCounted = false;
    }

    private void Leave()
    {
        if (_subscription is not null)
            feed.Leave(_subscription);
        _subscription = null;
    }
}
