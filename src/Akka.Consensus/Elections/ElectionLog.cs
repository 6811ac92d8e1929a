using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Elections;

/// <summary>The events of an election's lock, for one observer. All observers of a process wait with one query. Not thread-safe.</summary>
internal sealed class ElectionLog(string lockName, Consistency consistency, SessionClient session,
    SharedFeeds<EventPosition, LockEvent> feeds) : IElectionLog, IDisposable
{
    /// <summary>The timeout for each of several nodes that are asked concurrently. A node that is down must not delay the others.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(1);

    private readonly Follower<EventPosition, LockEvent> _follower = feeds.Follow(new Topic(lockName, IsPrefix: false), consistency);

    public int Epoch => session.Epoch();

    /// <summary>Creates the feeds that the observers of a session share.</summary>
    public static SharedFeeds<EventPosition, LockEvent> CreateFeeds(SessionClient session) => new(async (query, cancellationToken) =>
    {
        var (after, topic) = (query.After ?? EventPosition.End, query.Selection.Topic);
        var page = await session.AskAsync<EventQueryAnswer>(
            id => new EventQuery(default, id, after, topic.IsPrefix ? null : topic.Name, IsLinearizable: true)
            {
                Filter = query.Selection.Filter,
                Feed = query.Feed,
                MayWait = query.MayWait,
            }, query.Consistency, timeout: null, cancellationToken).ConfigureAwait(false);
        return ChangesOf(new EventPage(page.Since, page.UpTo, page.Events, page.IsComplete), after);
    }, new FeedClient(session));

    public async Task<EventPosition> StartAsync(CancellationToken cancellationToken) =>
        (await _follower.JoinAsync(cancellationToken).ConfigureAwait(false)).Position;

    public Task<EventPage> ReadAsync(EventPosition after, CancellationToken cancellationToken) =>
        ReadAsync(after, Consistency.Linearizable, only: null, cancellationToken);

    public async Task<EventPage> WaitAsync(EventPosition after, CancellationToken cancellationToken)
    {
        EventPage? own = null;
        var page = await _follower.NextAsync(after, cancellationToken).ConfigureAwait(false)
            ?? await _follower.CatchUpAsync(after, ReadOwnAsync, cancellationToken).ConfigureAwait(false);
        return own ?? new EventPage(after, page!.UpTo, [.. page.Changes.Select(change => change.Content)], page.IsComplete);

        async Task<FeedPage<EventPosition, LockEvent>?> ReadOwnAsync() =>
            ChangesOf(own = await ReadAsync(after, consistency, only: null, cancellationToken).ConfigureAwait(false), after);
    }

    public async Task<IReadOnlyList<Func<Task<EventPage>>>> OthersAsync(EventPosition after, CancellationToken cancellationToken)
    {
        var status = await feeds.Client.InTurnAsync(() => session.StatusAsync(timeout: null, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return [.. status.Voters.Select(Func<Task<EventPage>> (voter) =>
            () => ReadAsync(after, Consistency.Eventual, voter.Node, cancellationToken))];
    }

    public async Task<ElectedLeader?> LeaderAsync(CancellationToken cancellationToken) =>
        (await AskAsync<LockQueryAnswer>(id => new LockQuery(default, id, lockName, After: "", IsLinearizable: true),
            Consistency.Linearizable, only: null, cancellationToken).ConfigureAwait(false)).Locks is [var held]
            ? new ElectedLeader(held.Token, held.Value ?? "")
            : null;

    public void Dispose() => _follower.Dispose();

    /// <summary>Null if events after the position are forgotten.</summary>
    private static FeedPage<EventPosition, LockEvent>? ChangesOf(EventPage page, EventPosition after) => page.Since > after
        ? null
        : new([.. page.Events.Select(e => new Change<EventPosition, LockEvent>(e.Position, e.Name, e.Size, e))], page.UpTo,
            page.IsComplete);

    private async Task<EventPage> ReadAsync(EventPosition after, Consistency level, NodeId? only, CancellationToken cancellationToken)
    {
        var page = await AskAsync<EventQueryAnswer>(id => new EventQuery(default, id, after, lockName, IsLinearizable: true), level, only,
            cancellationToken).ConfigureAwait(false);
        return new EventPage(page.Since, page.UpTo, page.Events, page.IsComplete);
    }

    private Task<TAnswer> AskAsync<TAnswer>(Func<long, Query> query, Consistency level, NodeId? only, CancellationToken cancellationToken)
        where TAnswer : class, IQueryAnswer =>
        feeds.Client.InTurnAsync(() => session.AskAsync<TAnswer>(id => query(id) with { Feed = feeds.Client.OwnReads }, level,
            only is null ? null : Limit, cancellationToken, only), cancellationToken);
}
