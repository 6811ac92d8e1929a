using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>The pages that watches have read to catch up with their feed, kept for the other watches of their topic. Thread-safe.</summary>
/// <remarks>Within an epoch, a part of the history never changes. So a page is right for any watch, however old it is.</remarks>
internal sealed class SharedPages<TPosition, TContent>(FeedClient client)
    where TPosition : struct, IComparable<TPosition>
{
    // For all topics together. A map's history has no more.
    private const int MaxBytes = 4 * 1024 * 1024;

    // What a page counts at least. This limits their number, and so the time of a search.
    private const int MinPageBytes = 4 * 1024;

    private readonly Lock _gate = new();
    private readonly Dictionary<Topic, int> _watches = [];
    private readonly Dictionary<(Topic, TPosition, Consistency), Task> _reads = [];

    // Oldest first. Each belongs to a topic that has a watch.
    private readonly List<Kept> _pages = [];
    private int _bytes;

    public void AddWatch(Topic topic)
    {
        lock (_gate)
            _watches[topic] = _watches.GetValueOrDefault(topic) + 1;
    }

    public void RemoveWatch(Topic topic)
    {
        lock (_gate)
        {
            if (--_watches[topic] > 0)
                return;
            _watches.Remove(topic);
            if (_pages.RemoveAll(kept => kept.Topic == topic) > 0)
                _bytes = _pages.Sum(kept => kept.Bytes);
        }
    }

    /// <summary>The changes after a position that another watch has read or is reading. Otherwise the result of a read.</summary>
    public async Task<FeedPage<TPosition, TContent>?> ReadAsync(Topic topic, TPosition after, Consistency consistency,
        Func<Task<FeedPage<TPosition, TContent>?>> read, CancellationToken cancellationToken)
    {
        var (key, own, epoch) = ((topic, after, consistency), new TaskCompletionSource(client.Runtime.Completion), client.Epoch());
        Task first;
        lock (_gate)
            first = _reads.TryAdd(key, own.Task) ? own.Task : _reads[key];
        try
        {
            // If the first read fails or finds a gap, the others read for themselves, so they do not wait in a row.
            if (first != own.Task)
                await client.Runtime.WaitAsync(first, cancellationToken).ConfigureAwait(false);
            if (Find(topic, after, epoch) is { } kept)
                return kept;
            var page = await read().ConfigureAwait(false);
            if (page is not null && page.UpTo.CompareTo(after) > 0 && epoch == client.Epoch())
                Keep(new Kept(topic, epoch, after, page));
            return page;
        }
        finally
        {
            if (first == own.Task)
            {
                lock (_gate)
                    _reads.Remove(key);
                client.Runtime.Complete(own);
            }
        }
    }

    private FeedPage<TPosition, TContent>? Find(Topic topic, TPosition after, int epoch)
    {
        lock (_gate)
        {
            return _pages.FindLast(kept => kept.Topic == topic && kept.Epoch == epoch && kept.Continues(after)) is { Page: var page }
                ? new([.. page.Changes.Where(change => change.Position.CompareTo(after) > 0)], page.UpTo, IsComplete: false)
                : null;
        }
    }

    private void Keep(Kept page)
    {
        lock (_gate)
        {
            if (_watches.GetValueOrDefault(page.Topic) < 2)
                return;
            _pages.Add(page);
            for (_bytes += page.Bytes; _bytes > MaxBytes; _pages.RemoveAt(0))
                _bytes -= _pages[0].Bytes;
        }
    }

    private sealed record Kept(Topic Topic, int Epoch, TPosition After, FeedPage<TPosition, TContent> Page)
    {
        public int Bytes { get; } = Math.Max(MinPageBytes, Page.Changes.Sum(change => change.Memory));

        public bool Continues(TPosition position) => After.CompareTo(position) <= 0 && position.CompareTo(Page.UpTo) < 0;
    }
}
