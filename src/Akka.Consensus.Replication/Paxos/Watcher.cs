using System.Runtime.CompilerServices;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Paxos;

/// <summary>
/// Runs a process's watches of a map. They follow its <see cref="History"/>, which all voters have alike, so any may answer. Thread-safe.
/// </summary>
internal sealed class Watcher
{
    private readonly Ask _ask;
    private readonly FeedClient _client;
    private readonly SharedFeeds<long, Entry> _feeds;

    public Watcher(Ask ask, FeedClient client) => (_ask, _client, _feeds) = (ask, client, new(ReadForFeedAsync, client));

    /// <summary>Sends a query to the map. For the third and fourth parameter, see <see cref="Core.Query"/>.</summary>
    public delegate Task<MapAnswer> Ask(MapQuery query, Consistency consistency, long feed, bool mayWait, CancellationToken token);

    public IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> RunAsync(Topic topic, long? after, Consistency consistency,
        CancellationToken cancellationToken) => FollowAsync(topic, after, consistency, lists: false, cancellationToken);

    /// <summary>A watch whose reports <c>Started</c> and <c>Missed</c> have all keys with the prefix, as of their version.</summary>
    public IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> ListAndWatchAsync(string prefix, CancellationToken cancellationToken) =>
        FollowAsync(new Topic(prefix, IsPrefix: true), after: null, Consistency.Linearizable, lists: true, cancellationToken);

    private async IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> FollowAsync(Topic topic, long? after, Consistency consistency,
        bool lists, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var follower = _feeds.Follow(topic, consistency);
        var (present, epoch) = await follower.JoinAsync(cancellationToken).ConfigureAwait(false);
        var position = after ?? present;
        MapAnswer? own = null;
        if (after is null)
            yield return await BeginAsync(MapChangeKind.Started).ConfigureAwait(false);
        while (true)
        {
            var page = await follower.NextAsync(position, cancellationToken).ConfigureAwait(false)
                ?? await follower.CatchUpAsync(position, ReadOwnAsync, cancellationToken).ConfigureAwait(false);
            if (epoch != _client.Epoch())
            {
                // The answer may still be the former group's.
                (position, epoch) = await follower.JoinAsync(cancellationToken).ConfigureAwait(false);
                yield return await BeginAsync(MapChangeKind.Missed).ConfigureAwait(false);
                continue;
            }

            if (page is null)
            {
                position = own!.Position;
                yield return await BeginAsync(MapChangeKind.Missed).ConfigureAwait(false);
                continue;
            }

            foreach (var version in page.Changes.GroupBy(change => change.Position, change => change.Content))
                yield return ChangeOf(version);
            (position, own) = (page.UpTo, null);
        }

        async Task<FeedPage<long, Entry>?> ReadOwnAsync()
        {
            var query = new FeedQuery<long>(position, new Selection(topic), consistency, _client.OwnReads, MayWait: false);
            own = await AskUntilAnsweredAsync(() => AskAsync(query, cancellationToken), cancellationToken).ConfigureAwait(false);
            return PageOf(own, position);
        }

        async Task<MapChange<ReadOnlyMemory<byte>>> BeginAsync(MapChangeKind kind)
        {
            var all = lists ? await ListAsync(topic.Name, cancellationToken).ConfigureAwait(false) : null;
            position = all?.Version ?? position;
            return new(kind, position, all?.Entries ?? [], []);
        }
    }

    private static MapChange<ReadOnlyMemory<byte>> ChangeOf(IGrouping<long, Entry> version) => new(MapChangeKind.Changed, version.Key,
        [.. version.Where(e => !e.IsRemoved).Select(WholeList.EntryOf)],
        [.. version.Where(e => e.IsRemoved).Select(e => e.Key)]);

    /// <summary>The changes in an answer; null if they are forgotten, or the map lacks the version.</summary>
    private static FeedPage<long, Entry>? PageOf(MapAnswer answer, long after) => answer.Page is not { } page || answer.Position < after
        ? null
        : new([.. page.Entries.Select(e => new Change<long, Entry>(e.Version, e.Key, Sizes.Of(e), e))], page.UpTo, page.IsLast);

    private async Task<MapPage<ReadOnlyMemory<byte>>> ListAsync(string prefix, CancellationToken cancellationToken)
    {
        while (true)
        {
            var epoch = _client.Epoch();
            var all = await WholeList.TryReadAsync(prefix, query => AskUntilAnsweredAsync(
                () => _ask(query, Consistency.Linearizable, _client.OwnReads, mayWait: false, cancellationToken), cancellationToken))
                .ConfigureAwait(false);
            if (all is not null && epoch == _client.Epoch())
                return all;
            await _client.Runtime.DelayAsync(_client.Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Repeats a query of a single watch until it is answered. It waits for its turn, and takes no slot of a read.</summary>
    private async Task<MapAnswer> AskUntilAnsweredAsync(Func<Task<MapAnswer>> ask, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await _client.InTurnAsync(ask, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception unanswered) when (unanswered is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                // the cluster may answer soon
            }

            await _client.Runtime.DelayAsync(_client.Interval, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<FeedPage<long, Entry>?> ReadForFeedAsync(FeedQuery<long> asked, CancellationToken cancellationToken)
    {
        var answer = await AskAsync(asked, cancellationToken).ConfigureAwait(false);
        return asked.After is { } after ? PageOf(answer, after) : new([], answer.Position, IsComplete: true);
    }

    private async Task<MapAnswer> AskAsync(FeedQuery<long> asked, CancellationToken cancellationToken)
    {
        var (topic, filter) = asked.Selection;
        var query = new MapQuery
        {
            Kind = topic.IsPrefix ? MapQuery.Types.Kind.ChangesOfPrefix : MapQuery.Types.Kind.ChangesOfKey,
            Key = topic.Name,
            Filter = filter is null ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(filter.Bytes),
            AfterVersion = asked.After ?? long.MaxValue,
        };
        var answer = await _ask(query, asked.Consistency, asked.Feed, asked.MayWait, cancellationToken).ConfigureAwait(false);

        // A voter that lacks the version may only lag. If the leader lacks it too, it is not a version of this map.
        return answer.Position < asked.After && !asked.Consistency.IsLinearizable
            ? await _ask(query, Consistency.Linearizable, asked.Feed, asked.MayWait, cancellationToken).ConfigureAwait(false)
            : answer;
    }
}
