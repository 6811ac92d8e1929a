using System.Collections.Immutable;

namespace Akka.Consensus.Maps;

/// <summary>The present keys of a map. An entry is never modified. Not thread-safe.</summary>
internal sealed class KeyTable
{
    private static readonly Comparer<Entry> ByKey = Comparer<Entry>.Create((x, y) => string.CompareOrdinal(x.Key, y.Key));

    // The keys of the entries that have a session. No set is empty.
    private readonly Dictionary<long, SortedSet<string>> _ephemeral = [];

    /// <param name="entries">The entries, in the order of their keys.</param>
    public KeyTable(IReadOnlyCollection<Entry> entries)
    {
        Entries = [.. entries];
        foreach (var entry in entries)
            Count(entry);
    }

    /// <summary>In the ordinal order of the keys. The list is a balanced tree: a search or a change takes logarithmic time.</summary>
    public ImmutableList<Entry> Entries { get; private set; }

    /// <summary>The sum of the entries' <see cref="Sizes"/>.</summary>
    public long Size { get; private set; }

    /// <summary>The entry of a key; null if it is absent.</summary>
    public Entry? Find(string key) => IndexOf(key) is >= 0 and var index ? Entries[index] : null;

    /// <summary>The keys that end with a session, in order.</summary>
    public string[] KeysOf(long session) => _ephemeral.TryGetValue(session, out var keys) ? [.. keys] : [];

    /// <summary>Writes an entry, or removes a key that is present.</summary>
    public void Apply(Entry change)
    {
        var index = Entries.BinarySearch(change, ByKey);
        if (index >= 0)
            Discount(Entries[index]);
        Entries = change.IsRemoved ? Entries.RemoveAt(index) : index >= 0 ? Entries.SetItem(index, change) : Entries.Insert(~index, change);
        if (!change.IsRemoved)
            Count(change);
    }

    /// <summary>A page of the keys with a prefix. It is empty only if it is the last one.</summary>
    /// <param name="prefix">The prefix.</param>
    /// <param name="after">Only keys after this one.</param>
    /// <param name="count">The most entries.</param>
    public EntryPage List(string prefix, string after, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var (first, last) = (IndexOf(prefix), IndexOf(after));
        var (page, size) = (new EntryPage(), 0);
        for (var i = Math.Max(first >= 0 ? first : ~first, last >= 0 ? last + 1 : ~last); i < Entries.Count; i++)
        {
            var entry = Entries[i];
            if (!entry.Key.StartsWith(prefix, StringComparison.Ordinal))
                break;
            size += Sizes.Of(entry);
            if (page.Entries.Count == count || size > Sizes.Page)
                return page;
            page.Entries.Add(entry);
        }

        page.IsLast = true;
        return page;
    }

    private int IndexOf(string key) => Entries.BinarySearch(new Entry { Key = key }, ByKey);

    private void Count(Entry entry)
    {
        Size += Sizes.Of(entry);
        if (!entry.HasSession)
            return;
        if (!_ephemeral.TryGetValue(entry.Session, out var keys))
            _ephemeral[entry.Session] = keys = new SortedSet<string>(StringComparer.Ordinal);
        keys.Add(entry.Key);
    }

    private void Discount(Entry entry)
    {
        Size -= Sizes.Of(entry);
        if (!entry.HasSession)
            return;
        var keys = _ephemeral[entry.Session];
        keys.Remove(entry.Key);
        if (keys.Count == 0)
            _ephemeral.Remove(entry.Session);
    }
}
