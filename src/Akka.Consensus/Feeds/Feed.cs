using Akka.Consensus.Core;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>Follows a history with one query, which waits at a node, and passes the changes on to its subscriptions. Thread-safe.</summary>
/// <remarks>
/// A subscription gets every change of its topic from its admission to its end. The feed never reads backwards, never waits for a watch,
/// and repairs no gap. Instead it drops a subscription that has too many unread changes or holds up the others, and all subscriptions if
/// the history does not continue. Their watches subscribe again, and read what lies between, once for all watches of a topic:
/// see <see cref="Follower{TPosition, TContent}"/>.
/// </remarks>
/// <param name="source">Sends the queries.</param>
/// <param name="level">The consistency of the queries.</param>
/// <param name="number">The value for <see cref="Query.Feed"/>.</param>
/// <param name="client">The clock and the epoch.</param>
internal sealed class Feed<TPosition, TContent>(FeedSource<TPosition, TContent> source, Consistency level, long number, FeedClient client)
    where TPosition : struct, IComparable<TPosition>
{
    // A subscription is dropped after the page that takes its unread changes beyond this.
    private const int MaxUnreadBytes = 128 * 1024;

    // After this many incomplete pages in a row, a subscription that has this much of a page holds up the others.
    private const int MaxPagesBehind = 4;
    private const int BusyBytes = 8 * 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<Subscription<TPosition, TContent>> _joining = [];
    private readonly Subscribers<Subscription<TPosition, TContent>> _subscribers = new();

    // The subscribers have all changes up to this position of this epoch. Without subscribers, they have no meaning.
    private TPosition _position;
    private int _epoch;
    private int _pagesBehind;

    // Completed when somebody wants to join, or the last subscriber has left. Null while the loop does not run.
    private TaskCompletionSource? _interrupted;

    // The query that waits at a node. Its selection has all present subscribers. Only the loop uses it.
    private (Task<Answer> Answer, CancellationTokenSource Stop)? _held;

    private ClientRuntime Runtime => client.Runtime;

    /// <summary>Subscribes at the present position, which a query finds that is sent after this call. Waits during an outage.</summary>
    public Task JoinAsync(Subscription<TPosition, TContent> subscription)
    {
        lock (_gate)
        {
            _joining.Add(subscription);
            subscription.Awaited = new TaskCompletionSource(Runtime.Completion);
            if (_interrupted is null)
            {
                _interrupted = new TaskCompletionSource(Runtime.Completion);
                Runtime.RunAfterCallers(() => _ = RunAsync());
            }
            else if (_joining.Count == 1)
            {
                Runtime.Complete(_interrupted);
            }

            return subscription.Awaited.Task;
        }
    }

    public void Leave(Subscription<TPosition, TContent> subscription)
    {
        lock (_gate)
        {
            _joining.Remove(subscription);
            _subscribers.Remove(subscription.Topic, subscription);
            if (_subscribers.IsEmpty && _interrupted is not null)
                Runtime.Complete(_interrupted);
        }
    }

    /// <summary>Completes when a subscription has changes, or has been dropped.</summary>
    public Task WaitAsync(Subscription<TPosition, TContent> subscription)
    {
        lock (_gate)
        {
            return subscription.Changes.Count > 0 || subscription.End is not null
                ? Task.CompletedTask
                : (subscription.Awaited = new TaskCompletionSource(Runtime.Completion)).Task;
        }
    }

    /// <summary>Takes a subscription's changes. The page is complete unless the subscription has been dropped.</summary>
    public FeedPage<TPosition, TContent> Take(Subscription<TPosition, TContent> subscription)
    {
        lock (_gate)
        {
            var page = new FeedPage<TPosition, TContent>(subscription.Changes, subscription.End ?? _position, subscription.End is null);
            (subscription.Since, subscription.Changes, subscription.Bytes) = (page.UpTo, [], 0);
            return page;
        }
    }

    private async Task RunAsync()
    {
        while (true)
        {
            Subscription<TPosition, TContent>[] joining;
            Task interrupted;
            lock (_gate)
            {
                if (_joining.Count == 0 && _subscribers.IsEmpty && _held is null)
                {
                    _interrupted = null;
                    return;
                }

                (joining, _interrupted) = ([.. _joining], new TaskCompletionSource(Runtime.Completion));
                interrupted = _interrupted.Task;
            }

            try
            {
                await (joining.Length > 0 ? AdmitAsync(joining) : FollowAsync(interrupted)).ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                Fail(joining, failure);
            }
        }
    }

    /// <summary>Ends the watches, as when the group cannot serve the query or the client has been closed.</summary>
    private void Fail(Subscription<TPosition, TContent>[] joining, Exception failure)
    {
        lock (_gate)
        {
            foreach (var subscription in joining.Where(_joining.Remove).Concat(_subscribers.All).ToList())
            {
                subscription.Failure = failure;
                Drop(subscription);
            }
        }
    }

    /// <summary>Waits for the next changes, or until it is interrupted. The query then stays at its node.</summary>
    private async Task FollowAsync(Task interrupted)
    {
        if (NextQuery(level, mayWait: true) is not { } query)
        {
            await EndHeldAsync().ConfigureAwait(false);
            return;
        }

        var repeatAt = Runtime.Now + client.Interval;
        if (_held is null)
        {
            var stop = new CancellationTokenSource();
            _held = (AskAsync(query, stop.Token), stop);
        }

        if (await Task.WhenAny(_held.Value.Answer, interrupted).ConfigureAwait(false) == interrupted)
            return;
        var answer = await TakeHeldAsync().ConfigureAwait(false);
        Apply(answer);

        // A node that cannot hold the query answers immediately.
        var isEmpty = answer is { IsMissing: true } or { Page: { IsComplete: true, Changes.Count: 0 } };
        if (isEmpty && Runtime.Now < repeatAt)
            await Runtime.DelayAsync(client.Interval, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Reads one page without waiting. If that reaches the present, admits those who asked to join before the read.</summary>
    private async Task AdmitAsync(Subscription<TPosition, TContent>[] joining)
    {
        var consistency = joining.MaxBy(s => s.Consistency.Token.Index)!.Consistency;
        var query = NextQuery(consistency, mayWait: false)
            ?? new FeedQuery<TPosition>(After: null, new Selection(joining[0].Topic), consistency, number, MayWait: false);
        var answer = await AskAsync(query, CancellationToken.None).ConfigureAwait(false);
        if (answer.IsMissing)
        {
            await Runtime.DelayAsync(client.Interval, CancellationToken.None).ConfigureAwait(false);
            return;
        }

        // The node may have forgotten changes of other names that the held query has passed. Only its answer says how far it has come.
        if (answer.Page is null && _held is not null)
        {
            Apply(await TakeHeldAsync().ConfigureAwait(false));
            return;
        }

        if (query.After is null && answer.Page is { } present)
        {
            lock (_gate)
                (_position, _epoch) = (present.UpTo, answer.Epoch);
        }

        if (!Apply(answer) || !answer.Page!.IsComplete)
            return;
        await EndHeldAsync().ConfigureAwait(false);
        lock (_gate)
        {
            foreach (var subscription in joining.Where(_joining.Remove))
            {
                (subscription.Since, subscription.Epoch) = (_position, _epoch);
                _subscribers.Add(subscription.Topic, subscription);
                Wake(subscription);
            }
        }
    }

    /// <summary>The query for the subscribers' next changes; null if there are no subscribers.</summary>
    private FeedQuery<TPosition>? NextQuery(Consistency consistency, bool mayWait)
    {
        lock (_gate)
            return _subscribers.IsEmpty ? null : new(_position, _subscribers.Select(Runtime.Now), consistency, number, mayWait);
    }

    /// <summary>Passes an answer on to the subscribers.</summary>
    /// <returns>Whether the answer continues the history.</returns>
    private bool Apply(Answer answer)
    {
        if (answer.IsMissing)
            return false;
        lock (_gate)
        {
            if (answer.Page is not { } page || answer.Epoch != _epoch)
            {
                foreach (var subscription in _subscribers.All.ToList())
                    Drop(subscription);
                return false;
            }

            Deliver(page);
            return true;
        }
    }

    private void Deliver(FeedPage<TPosition, TContent> page)
    {
        Dictionary<Subscription<TPosition, TContent>, int> reached = [];

        // The held query may have begun before the present position.
        foreach (var change in page.Changes.Where(change => change.Position.CompareTo(_position) > 0))
        {
            foreach (var subscription in _subscribers.Of(change.Name))
            {
                subscription.Changes.Add(change);
                reached[subscription] = reached.GetValueOrDefault(subscription) + change.Memory;
            }
        }

        if (page.UpTo.CompareTo(_position) > 0)
            _position = page.UpTo;
        foreach (var (subscription, bytes) in reached)
        {
            subscription.Bytes += bytes;
            if (subscription.Bytes > MaxUnreadBytes)
                Drop(subscription);
            else
                Wake(subscription);
        }

        _pagesBehind = page.IsComplete ? 0 : Math.Min(_pagesBehind + 1, MaxPagesBehind);
        if (_pagesBehind == MaxPagesBehind)
            Shed([.. reached.Where(one => one.Value >= BusyBytes).Select(one => one.Key)]);
    }

    /// <summary>
    /// Their names change faster than the feed reads. The other watches would fall out of the history with them, and no new one could
    /// start. If there are no others, sharing the pages is cheaper.
    /// </summary>
    private void Shed(HashSet<Subscription<TPosition, TContent>> busy)
    {
        if (busy.Count == 0 || (_joining.Count == 0 && _subscribers.All.All(busy.Contains)))
            return;
        foreach (var subscription in busy)
            Drop(subscription);
        _subscribers.Narrow();
    }

    private void Drop(Subscription<TPosition, TContent> subscription)
    {
        _subscribers.Remove(subscription.Topic, subscription);
        subscription.End = _position;
        Wake(subscription);
    }

    private void Wake(Subscription<TPosition, TContent> subscription)
    {
        if (subscription.Awaited is { } awaited)
            Runtime.Complete(awaited);
        subscription.Awaited = null;
    }

    private async Task<Answer> TakeHeldAsync()
    {
        var (answer, stop) = _held!.Value;
        _held = null;
        using (stop)
            return await answer.ConfigureAwait(false);
    }

    private Task EndHeldAsync()
    {
        _held?.Stop.Cancel();
        return _held is null ? Task.CompletedTask : TakeHeldAsync();
    }

    private async Task<Answer> AskAsync(FeedQuery<TPosition> query, CancellationToken cancellationToken)
    {
        try
        {
            var page = await source(query, cancellationToken).ConfigureAwait(false);

            // Only an answer tells a new client the epoch.
            return new Answer(page, client.Epoch());
        }
        catch (Exception missing)
            when (missing is ConsensusUnavailableException or ConsensusOverloadedException or OperationCanceledException)
        {
            return new Answer(Page: null, Epoch: 0, IsMissing: true);
        }
    }

    /// <summary>What became of a query.</summary>
    /// <param name="Page">Null if the history has a gap, or the answer is missing.</param>
    /// <param name="Epoch">The epoch of the page.</param>
    /// <param name="IsMissing">Whether no node has answered, so that the query can be repeated.</param>
    private sealed record Answer(FeedPage<TPosition, TContent>? Page, int Epoch, bool IsMissing = false);
}
