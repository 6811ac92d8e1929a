using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>A part of the log without gaps: the entries after <see cref="Start"/>, up to <see cref="Last"/>. Not thread-safe.</summary>
internal sealed class Log(LogIndex start)
{
    private readonly List<Command> _entries = [];

    // The total size of the entries from the start up to each entry, in bytes. The first item is for the start itself.
    private readonly List<long> _bytes = [0];

    /// <summary>The index before the first entry.</summary>
    public LogIndex Start { get; private set; } = start;

    /// <summary>The index of the last entry.</summary>
    public LogIndex Last => Start + _entries.Count;

    /// <summary>The entry at an index in this part.</summary>
    public Command this[LogIndex index] => _entries[Offset(index)];

    /// <summary>The total size of the entries after an index, up to and including another, in bytes.</summary>
    public long BytesBetween(LogIndex previous, LogIndex upTo) => _bytes[(int)(upTo - Start)] - _bytes[(int)(previous - Start)];

    /// <summary>
    /// The lowest index after which the entries, up to and including <paramref name="upTo"/>, take no more than this many bytes.
    /// </summary>
    public LogIndex StartOfLast(long bytes, LogIndex upTo)
    {
        var end = (int)(upTo - Start);
        var (low, high) = (0, end);
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            if (_bytes[end] - _bytes[middle] <= bytes)
                high = middle;
            else
                low = middle + 1;
        }

        return Start + low;
    }

    /// <summary>Adds an entry at the end.</summary>
    public void Add(Command entry)
    {
        _entries.Add(entry);
        _bytes.Add(_bytes[^1] + entry.Size);
    }

    /// <summary>Drops every entry after an index.</summary>
    public void TruncateAfter(LogIndex index)
    {
        Invariant.Require(index >= Start && index <= Last, "a log is cut within its bounds");
        var keep = (int)(index - Start);
        _entries.RemoveRange(keep, _entries.Count - keep);
        _bytes.RemoveRange(keep + 1, _bytes.Count - keep - 1);
    }

    /// <summary>Drops every entry up to and including an index.</summary>
    public void TrimUpTo(LogIndex index)
    {
        Invariant.Require(index >= Start && index <= Last, "a log is forgotten within its bounds");
        var count = (int)(index - Start);
        _entries.RemoveRange(0, count);
        _bytes.RemoveRange(0, count);
        var forgotten = _bytes[0];
        for (var i = 0; i < _bytes.Count; i++)
            _bytes[i] -= forgotten;
        Start = index;
    }

    /// <summary>
    /// The entries after <paramref name="previous"/>, up to and including <paramref name="upTo"/>: as many as fit into a message, and at
    /// least one.
    /// </summary>
    public IReadOnlyList<Command> Slice(LogIndex previous, LogIndex upTo, GroupSettings settings)
    {
        var first = Offset(previous.Next);
        var end = (int)(upTo - Start);
        var next = first;
        while (next < end && next - first < settings.MaxBatchEntries)
        {
            if (_bytes[next + 1] - _bytes[first] > settings.MaxBatchBytes && next > first)
                break;
            next++;
        }

        return _entries.GetRange(first, Math.Max(0, next - first));
    }

    /// <summary>All entries after an index.</summary>
    public IReadOnlyList<Command> After(LogIndex previous) => _entries.GetRange(Offset(previous.Next), (int)(Last - previous));

    private int Offset(LogIndex index) => (int)(index - Start) - 1;
}
