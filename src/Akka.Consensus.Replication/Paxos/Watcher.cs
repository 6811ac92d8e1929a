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

    public async IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> RunAsync(Topic topic, long? after, Consistency consistency,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var follower = _feeds.Follow(topic, consistency);
        var (present, epoch) = await follower.JoinAsync(cancellationToken).ConfigureAwait(false);
        var position = after ?? present;
        if (after is null)
            yield return new(MapChangeKind.Started, position, [], []);
        while (true)
        {
            var page = await follower.NextAsync(position, cancellationToken).ConfigureAwait(false);
            var own = page is null ? await CatchUpAsync(topic, position, consistency, cancellationToken).ConfigureAwait(false) : null;
            if (epoch != _client.Epoch())
            {
                // The answer may still be the former group's.
                (position, epoch) = await follower.JoinAsync(cancellationToken).ConfigureAwait(false);
                yield return new(MapChangeKind.Missed, position, [], []);
                continue;
            }

            page ??= PageOf(own!, position);
            if (page is null)
            {
                position = own!.Position;
                yield return new(MapChangeKind.Missed, position, [], []);
                continue;
            }

            foreach (var version in page.Changes.GroupBy(change => change.Position, change => change.Content))
                yield return ChangeOf(version);
            position = page.UpTo;
        }
    }

    /// <summary>Sends another query on behalf of a watch. It waits for its turn, and takes no slot of an ordinary read.</summary>
    public Task<MapAnswer> AskInTurnAsync(MapQuery query, CancellationToken cancellationToken) => _client.InTurnAsync(
        () => _ask(query, Consistency.Linearizable, _client.OwnReads, mayWait: false, cancellationToken), cancellationToken);

    private static MapChange<ReadOnlyMemory<byte>> ChangeOf(IGrouping<long, Entry> version) => new(MapChangeKind.Changed, version.Key,
        [.. version.Where(e => !e.IsRemoved).Select(e => new MapEntry<ReadOnlyMemory<byte>>(e.Key, e.Value.Memory, e.Version))],
        [.. version.Where(e => e.IsRemoved).Select(e => e.Key)]);

    /// <summary>The changes in an answer; null if they are forgotten, or the map lacks the version.</summary>
    private static FeedPage<long, Entry>? PageOf(MapAnswer answer, long after) => answer.Page is not { } page || answer.Position < after
        ? null
        : new([.. page.Entries.Select(e => new Change<long, Entry>(e.Version, e.Key, Sizes.Of(e), e))], page.UpTo, page.IsLast);

    /// <summary>Reads one page for a single watch, and repeats the query until it is answered.</summary>
    private async Task<MapAnswer> CatchUpAsync(Topic topic, long after, Consistency consistency, CancellationToken cancellationToken)
    {
        var query = new FeedQuery<long>(after, new Selection(topic), consistency, _client.OwnReads, MayWait: false);
        while (true)
        {
            try
            {
                return await _client.InTurnAsync(() => AskAsync(query, cancellationToken), cancellationToken).ConfigureAwait(false);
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
