using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Copies;

/// <summary>Lists discarded writes in pages that fit into a message.</summary>
internal static class DiscardedPages
{
    private const int MaxBytes = 48 * 1024;

    /// <summary>The next page.</summary>
    /// <param name="all">All of them, in the order of keys and versions.</param>
    /// <param name="request">Where the page before ended.</param>
    public static DiscardedPage Next(IEnumerable<Discarded> all, DiscardedRequest request)
    {
        var (page, size) = (new DiscardedPage { IsLast = true }, 0);
        foreach (var discarded in all.SkipWhile(d => !IsAfter(d.Entry, request)))
        {
            if (size >= MaxBytes)
            {
                page.IsLast = false;
                break;
            }

            size += discarded.CalculateSize();
            page.Discarded.Add(discarded);
        }

        return page;
    }

    /// <summary>Reads the lists of all copies.</summary>
    /// <exception cref="ConsensusUnavailableException">No copy answered in time.</exception>
    public static async Task<IReadOnlyList<DiscardedWrite>> ReadAllAsync(string map, CopyClient client, CopyPlaces places, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var lists = await Task.WhenAll(places.Nodes.Select(n => ReadAsync(client, n, limit, cancellationToken))).ConfigureAwait(false);
        if (lists.All(l => l is null))
            throw new ConsensusUnavailableException($"No copy of '{map}' responded within {Durations.Text(limit)}.");

        // Several copies may have had the same write.
        return [.. lists.SelectMany(l => l ?? []).DistinctBy(d => (d.Key, d.Version)).OrderBy(d => d.Key, StringComparer.Ordinal)
            .ThenBy(d => d.Version)];
    }

    private static bool IsAfter(Entry entry, DiscardedRequest request) => string.CompareOrdinal(entry.Key, request.AfterKey) is var order
        && (order > 0 || (order == 0 && entry.Version > request.AfterVersion));

    private static async Task<List<DiscardedWrite>?> ReadAsync(CopyClient client, string node, TimeSpan limit,
        CancellationToken cancellationToken)
    {
        var (found, request) = (new List<DiscardedWrite>(), new DiscardedRequest());
        while (true)
        {
            var answer = await client.AskAsync(node, new MapMessage { ListDiscarded = request }, limit, cancellationToken)
                .ConfigureAwait(false);
            if (answer?.Discarded is not { } page)
                return null;
            found.AddRange(page.Discarded.Select(d => new DiscardedWrite(d.Entry.Key, d.Entry.Value.Memory, d.Entry.Version, d.Node)
            {
                IsRemoval = d.Entry.IsRemoved,
            }));
            if (page.IsLast)
                return found;
            request = new DiscardedRequest { AfterKey = found[^1].Key, AfterVersion = found[^1].Version };
        }
    }
}
