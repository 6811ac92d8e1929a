using System.Collections.Immutable;

namespace Akka.Consensus.Maps;

/// <summary>The last changes of a map, which watches read. They are part of the replicated state. Not thread-safe.</summary>
/// <param name="changes">The changes that were saved.</param>
internal sealed class History(IReadOnlyCollection<Entry> changes)
{
    /// <summary>The most bytes, by <see cref="Sizes"/>.</summary>
    public const int MaxBytes = 4 * 1024 * 1024;

    /// <summary>The most entries. In memory, a small entry takes several times its saved size.</summary>
    public const int MaxCount = 32 * 1024;

    // A query for a key that seldom changes must not hold up the commands.
    private const int MaxScanned = 4096;

    private long _size = changes.Sum(c => (long)Sizes.Of(c));

    /// <summary>
    /// Oldest first. Unless it is empty, it has all entries of each version from its first one up to the map's position, and each of these
    /// versions has an entry.
    /// </summary>
    public ImmutableList<Entry> Changes { get; private set; } = [.. changes];

    /// <summary>Adds the changes of the next version, and forgets the oldest versions until the rest fits.</summary>
    /// <param name="version">The changes.</param>
    /// <param name="room">The most bytes.</param>
    public void Add(IReadOnlyCollection<Entry> version, long room)
    {
        Changes = Changes.AddRange(version);
        _size += version.Sum(Sizes.Of);
        var forgotten = 0;
        while (forgotten < Changes.Count && (_size > room || Changes.Count - forgotten > MaxCount
            || (forgotten > 0 && Changes[forgotten].Version == Changes[forgotten - 1].Version)))
        {
            _size -= Sizes.Of(Changes[forgotten++]);
        }

        Changes = Changes.RemoveRange(0, forgotten);
    }

    /// <summary>A page of whole versions; null if changes after the version are forgotten.</summary>
    /// <param name="after">The last version that the watcher knows.</param>
    /// <param name="position">The map's position.</param>
    /// <param name="isWatched">Selects the keys.</param>
    public EntryPage? After(long after, long position, Func<string, bool> isWatched)
    {
        if (after < (Changes.IsEmpty ? position : Changes[0].Version - 1))
            return null;
        var first = CountUpTo(after);
        var (page, size, next) = (new EntryPage { UpTo = after }, 0, first);
        while (next < Changes.Count && next - first < MaxScanned)
        {
            var (version, watched) = (Changes[next].Version, new List<Entry>());
            for (; next < Changes.Count && Changes[next] is var change && change.Version == version; next++)
            {
                if (isWatched(change.Key))
                    watched.Add(change);
            }

            size += watched.Sum(Sizes.Of);
            if (size > Sizes.Page)
                break;
            page.Entries.AddRange(watched);
            page.UpTo = version;
        }

        page.IsLast = page.UpTo >= position;
        return page;
    }

    private int CountUpTo(long version)
    {
        var (from, to) = (0, Changes.Count);
        while (from < to)
        {
            var middle = (from + to) / 2;
            (from, to) = Changes[middle].Version <= version ? (middle + 1, to) : (from, middle);
        }

        return from;
    }
}
