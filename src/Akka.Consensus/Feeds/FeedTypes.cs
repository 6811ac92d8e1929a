using Akka.Consensus.Core;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Feeds;

/// <summary>One name, or all names that begin with it.</summary>
internal readonly record struct Topic(string Name, bool IsPrefix);

/// <summary>The names whose changes a query asks for. The answer may have changes of other names too.</summary>
/// <param name="Topic">Contains all the names.</param>
/// <param name="Filter">A <see cref="Core.Support.NameFilter"/> that passes all the names; null for none.</param>
internal sealed record Selection(Topic Topic, Value? Filter = null);

/// <summary>A query of a feed.</summary>
/// <param name="After">Only changes after this position; null to learn only the present position.</param>
/// <param name="Selection">The names.</param>
/// <param name="Consistency">How old the answer may be.</param>
/// <param name="Feed">The value for <see cref="Query.Feed"/>.</param>
/// <param name="MayWait">The value for <see cref="Query.MayWait"/>.</param>
internal sealed record FeedQuery<TPosition>(TPosition? After, Selection Selection, Consistency Consistency, long Feed, bool MayWait)
    where TPosition : struct;

/// <summary>A change of one name.</summary>
/// <param name="Position">Its place in the history. The changes of a transaction have the same one.</param>
/// <param name="Name">The name.</param>
/// <param name="Size">Its approximate size in bytes.</param>
/// <param name="Content">The change.</param>
internal sealed record Change<TPosition, TContent>(TPosition Position, string Name, int Size, TContent Content)
{
    private const int Overhead = 100;

    /// <summary>The approximate number of bytes that it takes in memory.</summary>
    public int Memory => Size + Overhead;
}

/// <summary>All selected changes between the position that was asked for and a later one.</summary>
/// <param name="Changes">The changes, in order.</param>
/// <param name="UpTo">The later position. It may be an earlier one if a node that lags has answered.</param>
/// <param name="IsComplete">False if the node has more.</param>
internal sealed record FeedPage<TPosition, TContent>(IReadOnlyList<Change<TPosition, TContent>> Changes, TPosition UpTo, bool IsComplete);

/// <summary>Sends a feed's query to the group.</summary>
/// <returns>Null if the history that the node remembers does not continue at the position.</returns>
/// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
/// <exception cref="ConsensusOverloadedException">The node is busy.</exception>
internal delegate Task<FeedPage<TPosition, TContent>?> FeedSource<TPosition, TContent>(FeedQuery<TPosition> query,
    CancellationToken cancellationToken)
    where TPosition : struct;
