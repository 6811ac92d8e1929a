using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// A part of the log. For each entry it knows the fingerprint of the whole log before it, including dropped entries. Not thread-safe.
/// </summary>
internal sealed class ChainedLog(LogIndex start, Fingerprint before)
{
    private readonly Log _entries = new(start);
    private readonly List<Fingerprint> _chain = [before];

    /// <summary>The index before the first entry.</summary>
    public LogIndex Start => _entries.Start;

    /// <summary>The index of the last entry.</summary>
    public LogIndex Last => _entries.Last;

    /// <summary>The entry at an index in this part.</summary>
    public Command this[LogIndex index] => _entries[index];

    /// <summary>The fingerprint of the log up to and including an index in this part, or its start.</summary>
    public Fingerprint FingerprintAt(LogIndex index) => _chain[(int)(index - Start)];

    /// <summary>See <see cref="Log.BytesBetween"/>.</summary>
    public long BytesBetween(LogIndex previous, LogIndex upTo) => _entries.BytesBetween(previous, upTo);

    /// <summary>See <see cref="Log.StartOfLast"/>.</summary>
    public LogIndex StartOfLast(long bytes, LogIndex upTo) => _entries.StartOfLast(bytes, upTo);

    /// <summary>Adds an entry at the end.</summary>
    public void Add(Command entry)
    {
        var next = _chain[^1];
        entry.AddTo(ref next);
        _entries.Add(entry);
        _chain.Add(next);
    }

    /// <summary>Drops every entry after an index.</summary>
    public void TruncateAfter(LogIndex index)
    {
        _entries.TruncateAfter(index);
        var keep = (int)(index - Start) + 1;
        _chain.RemoveRange(keep, _chain.Count - keep);
    }

    /// <summary>Drops every entry up to and including an index.</summary>
    public void TrimUpTo(LogIndex index)
    {
        _chain.RemoveRange(0, (int)(index - Start));
        _entries.TrimUpTo(index);
    }

    /// <summary>See <see cref="Log.Slice"/>.</summary>
    public IReadOnlyList<Command> Slice(LogIndex previous, LogIndex upTo, GroupSettings settings) =>
        _entries.Slice(previous, upTo, settings);

    /// <summary>All entries after an index.</summary>
    public IReadOnlyList<Command> After(LogIndex previous) => _entries.After(previous);
}
