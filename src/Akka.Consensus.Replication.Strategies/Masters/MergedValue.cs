using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Wire;
using Akka.DistributedData;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Masters;

/// <summary>
/// What several masters have written to one key. The write with the highest version counts. Writes that did not know of one another are
/// concurrent; those that lost are kept for a while, so that somebody can look at them. Immutable.
/// </summary>
/// <remarks>
/// A version is a hybrid logical clock: milliseconds, or more if a later version is known; a counter; and the index of the node, so that no
/// two writes have the same.
/// </remarks>
/// <param name="Entry">The data. Never changed.</param>
internal sealed record MergedValue(MergedEntry Entry) : IReplicatedData<MergedValue>
{
    private const int NodeBits = 8;
    private const int CounterBits = 12;

    // A gossip message holds several entries.
    private const int MaxDiscardedBytes = 16 * 1024;

    private static readonly DateTimeOffset Origin = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>A key that nobody has written.</summary>
    public static MergedValue Of(string key) => new(new MergedEntry { Key = key });

    /// <summary>The value that counts; version 0 if there is none, or it is a removal.</summary>
    public MapValue Latest => Entry.Values is [.., { IsRemoved: false } last] ? new MapValue(last.Value.Memory, last.Version) : default;

    /// <summary>The version of the write that counts, also of a removal.</summary>
    public long Version => Entry.Values is [.., var last] ? last.Version : 0;

    /// <summary>The writes that lost against a concurrent one.</summary>
    public IEnumerable<Entry> Discarded => Losers(Entry).Concat(Entry.Discarded);

    /// <summary>The index of the node that wrote a version.</summary>
    public static int NodeOf(long version) => (int)(version & ((1 << NodeBits) - 1));

    /// <summary>Writes a value.</summary>
    /// <param name="value">The value.</param>
    /// <param name="node">The index of the node that writes.</param>
    /// <param name="now">The time by its clock.</param>
    /// <param name="isRemoval">Whether the write removes the key. It is kept like a value, so that it wins against older writes.</param>
    public MergedValue Write(ByteString value, int node, DateTimeOffset now, bool isRemoval = false)
    {
        var time = (long)(now - Origin).TotalMilliseconds << (CounterBits + NodeBits);
        var next = ((Version >> NodeBits) + 1) << NodeBits;
        var written = new ConcurrentValue { Version = Math.Max(time, next) | (long)node, Value = value, IsRemoved = isRemoval };
        written.Seen.AddRange(Entry.Values.SelectMany(v => v.Seen.Append(v.Version)).GroupBy(NodeOf).OrderBy(g => g.Key)
            .Select(g => g.Max()));
        return With([written], Discarded);
    }

    public MergedValue Merge(MergedValue other)
    {
        var all = Entry.Values.Concat(other.Entry.Values).DistinctBy(v => v.Version).ToList();
        return With(all.Where(v => !all.Exists(o => Knew(o, v.Version))).OrderBy(v => v.Version),
            Entry.Discarded.Concat(other.Entry.Discarded));
    }

    public IReplicatedData Merge(IReplicatedData other) => Merge((MergedValue)other);

    private static bool Knew(ConcurrentValue writer, long version) =>
        writer.Seen.Any(s => NodeOf(s) == NodeOf(version) && s >= version);

    private static IEnumerable<Entry> Losers(MergedEntry entry) => entry.Values.SkipLast(1).Reverse()
        .Select(v => new Entry { Key = entry.Key, Value = v.Value, Version = v.Version, IsRemoved = v.IsRemoved });

    private MergedValue With(IEnumerable<ConcurrentValue> values, IEnumerable<Entry> discarded)
    {
        var (merged, size) = (new MergedEntry { Key = Entry.Key }, 0);
        merged.Values.AddRange(values);

        // Whatever the order of merging, the same ones are left.
        merged.Discarded.AddRange(discarded.DistinctBy(d => d.Version).OrderByDescending(d => d.Version)
            .TakeWhile(d => (size += d.CalculateSize()) <= MaxDiscardedBytes));
        return new MergedValue(merged);
    }
}
