using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>A process's feeds of one history: one for each consistency. A feed without watches sends nothing. Thread-safe.</summary>
internal sealed class SharedFeeds<TPosition, TContent>(FeedSource<TPosition, TContent> source, FeedClient client)
    where TPosition : struct, IComparable<TPosition>
{
    private readonly Dictionary<Consistency, Feed<TPosition, TContent>> _feeds =
        new[] { Consistency.Linearizable, Consistency.Sequential, Consistency.Eventual }
            .ToDictionary(level => level, level => new Feed<TPosition, TContent>(source, level, client.NewNumber(), client));

    private readonly SharedPages<TPosition, TContent> _pages = new(client);

    public FeedClient Client => client;

    /// <remarks>A causal token matters only when a watch joins. From then on, the process has seen at least as much.</remarks>
    public Follower<TPosition, TContent> Follow(Topic topic, Consistency consistency) =>
        new(_feeds[consistency.Token == default ? consistency : Consistency.Sequential], _pages, topic, consistency, client);
}
