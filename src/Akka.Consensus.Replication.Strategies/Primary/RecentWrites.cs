using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>The last writes, for copies that are a little behind. One that is further behind gets the whole map.</summary>
internal sealed class RecentWrites
{
    private const int MaxEntries = 10_000;
    private const int MaxBytes = 8 * 1024 * 1024;

    // What is sent at once. With the largest entry on top, it fits into a frame of Akka.Remote.
    private const int MaxBytesAtOnce = 48 * 1024;

    private readonly List<(long Previous, LogEntry Entry)> _entries = [];
    private int _first;
    private int _bytes;

    /// <summary>Adds a write.</summary>
    /// <param name="previous">The position before it.</param>
    /// <param name="entry">The write.</param>
    public void Add(long previous, LogEntry entry)
    {
        _entries.Add((previous, entry));
        _bytes += entry.CalculateSize();
        while (_entries.Count - _first > MaxEntries || (_bytes > MaxBytes && _entries.Count - _first > 1))
            _bytes -= _entries[_first++].Entry.CalculateSize();
        if (_first <= MaxEntries)
            return;
        _entries.RemoveRange(0, _first);
        _first = 0;
    }

    /// <summary>Forgets all writes.</summary>
    public void Clear()
    {
        _entries.Clear();
        (_first, _bytes) = (0, 0);
    }

    /// <summary>The writes after a position, as many as are sent at once; none if the first of them is forgotten.</summary>
    public IEnumerable<LogEntry> After(long position)
    {
        var (from, to) = (_first, _entries.Count);
        while (from < to)
        {
            var middle = (from + to) / 2;
            if (_entries[middle].Previous < position)
                from = middle + 1;
            else
                to = middle;
        }

        if (from == _entries.Count || _entries[from].Previous != position)
            yield break;
        for (var (i, size) = (from, 0); i < _entries.Count && size < MaxBytesAtOnce; i++)
        {
            size += _entries[i].Entry.CalculateSize();
            yield return _entries[i].Entry;
        }
    }
}
