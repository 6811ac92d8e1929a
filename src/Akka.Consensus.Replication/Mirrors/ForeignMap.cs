using System.Runtime.CompilerServices;
using Entries = System.Collections.Generic.SortedDictionary<string, Akka.Consensus.Replication.MapEntry<System.ReadOnlyMemory<byte>>>;

namespace Akka.Consensus.Replication.Mirrors;

/// <summary>Lists and watches another implementation of <see cref="IReplicatedMap"/>, such as a decorator.</summary>
/// <remarks>
/// Its watch does not say how far it has come while its keys do not change. So pages of different versions count as one state when the
/// watch has passed the last of them, or when a second list finds the same entries.
/// </remarks>
internal static class ForeignMap
{
    /// <inheritdoc cref="Paxos.Watcher.ListAndWatchAsync"/>
    public static async IAsyncEnumerable<MapChange<ReadOnlyMemory<byte>>> ListAndWatchAsync(IReplicatedMap map, string prefix,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The entries that are not yet known to be one state, the version of their last page, and the latest write that a list has shown.
        var (pending, listedAt, lastWrite) = ((Entries?)null, 0L, 0L);
        await foreach (var change in map.WatchPrefixAsync(prefix, cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            var isWhole = false;
            if (change.Kind != MapChangeKind.Changed)
            {
                (pending, var firstAt, listedAt) = await ListAsync().ConfigureAwait(false);
                isWhole = firstAt == listedAt;
            }
            else if (pending is null)
            {
                if (change.Version > listedAt)
                    yield return change;
                continue;
            }

            foreach (var entry in change.Written)
                pending[entry.Key] = entry;
            foreach (var key in change.Removed)
                pending.Remove(key);
            if (!isWhole && change.Version < listedAt && !await IsConfirmedAsync(pending, change.Version).ConfigureAwait(false))
                continue;
            yield return new(MapChangeKind.Missed, Math.Max(change.Version, listedAt), [.. pending.Values], []);
            pending = null;
        }

        // If not, the watch has a further change to report.
        async Task<bool> IsConfirmedAsync(Entries entries, long watchedUpTo) => watchedUpTo >= lastWrite
            && (await ListAsync().ConfigureAwait(false)).Entries.Values.Select(Stamp).SequenceEqual(entries.Values.Select(Stamp));

        async Task<(Entries Entries, long FirstAt, long LastAt)> ListAsync()
        {
            var (entries, firstAt, after) = (new Entries(StringComparer.Ordinal), (long?)null, (string?)null);
            while (true)
            {
                var page = await Outages.OutlastAsync(() => map.ListAsync(prefix, after, cancellationToken: cancellationToken),
                    ClientRuntime.Real, cancellationToken).ConfigureAwait(false);
                foreach (var entry in page.Entries)
                    entries[entry.Key] = entry;
                (firstAt, after) = (firstAt ?? page.Version, page.Next);
                if (after is not null)
                    continue;
                lastWrite = entries.Values.Select(entry => entry.Version).DefaultIfEmpty().Max();
                return (entries, firstAt.Value, page.Version);
            }
        }
    }

    private static KeyVersion Stamp(MapEntry<ReadOnlyMemory<byte>> entry) => new(entry.Key, entry.Version);
}
