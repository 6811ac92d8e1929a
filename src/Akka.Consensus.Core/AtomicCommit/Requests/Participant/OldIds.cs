using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>What remains of a <see cref="Receipt"/> without its result and its reason, in 32 bytes.</summary>
/// <param name="Key">See <see cref="RequestTag.Key"/>.</param>
/// <param name="Digest">See <see cref="RequestTag.Digest"/>.</param>
/// <param name="Stamp">Twice the ticks of <see cref="Receipt.At"/>, plus 1 for a refusal. A field for that would add 16 bytes.</param>
internal readonly record struct OldId(UInt128 Key, ulong Digest, long Stamp)
{
    public const string Refusal = "The request was refused earlier. The participant no longer keeps the reason.";

    public TimeSpan At => new(Stamp >> 1);

    public static OldId Of(Receipt receipt) =>
        new(receipt.Key, receipt.Digest, (receipt.At.Ticks << 1) + (receipt.Refusal is null ? 0 : 1));

    public OldId After(TimeSpan clockStep) => this with { Stamp = Stamp + (clockStep.Ticks << 1) };

    public Receipt ToReceipt(bool isRepeatable) => (Stamp & 1) == 0
        ? new(Key, Digest, isRepeatable, At, Receipt.DroppedResult, Refusal: null)
        : new(Key, Digest, isRepeatable, At, Result: null, Refusal);
}

/// <summary>The ids that a participant remembers after their receipts have expired. Not thread-safe.</summary>
/// <remarks>
/// A node may have millions, so there is no object and no index entry for an id. Consecutive ids form a block, which is sorted by key and
/// expires as a whole. A search is a binary search in each block, and a start sorts nothing.
/// </remarks>
internal sealed class OldIds(CommitSettings settings)
{
    // By default a block has 2,000 ids, which keeps it off the large object heap.
    private readonly int _blockSize = Math.Max(2, settings.MaxOldIds / 50);
    private readonly List<Block> _blocks = [];

    private sealed class Block(IEnumerable<OldId> ids) : List<OldId>(ids)
    {
        public TimeSpan Newest { get; set; }

        /// <returns>The complement of the place to insert it, if the key is missing.</returns>
        public int IndexOf(UInt128 key) => CollectionsMarshal.AsSpan(this).BinarySearch(new Wanted(key));
    }

    private readonly struct Wanted(UInt128 key) : IComparable<OldId>
    {
        public int CompareTo(OldId other) => key.CompareTo(other.Key);
    }

    public int Count { get; private set; }

    /// <summary>The bytes that it takes in memory. Only the last block has unused capacity.</summary>
    public long Footprint => _blocks is [.., var last] ? (long)Unsafe.SizeOf<OldId>() * (Count - last.Count + last.Capacity) : 0;

    /// <summary>The time of the newest id that was dropped, for whatever reason; null if none was.</summary>
    public TimeSpan? ForgottenUpTo { get; private set; }

    /// <summary>A copy of the blocks, oldest first.</summary>
    public OldId[][] Blocks => [.. _blocks.Select(block => block.ToArray())];

    public OldId? Find(UInt128 key)
    {
        for (var i = _blocks.Count - 1; i >= 0; i--)
        {
            if (_blocks[i].IndexOf(key) is >= 0 and var index)
                return _blocks[i][index];
        }

        return null;
    }

    public void Add(OldId id)
    {
        // A replay can meet an id again that had expired in between. In a later block, it hides the earlier one.
        if (_blocks is not [.., var last] || last.Count >= _blockSize || last.IndexOf(id.Key) >= 0)
            _blocks.Add(last = new Block([]) { Newest = id.At });
        if (last.Count == last.Capacity)
            last.Capacity = Math.Min(_blockSize, last.Count + (last.Count / 2) + 4);
        last.Insert(~last.IndexOf(id.Key), id);
        last.Newest = id.At > last.Newest ? id.At : last.Newest;
        Count++;
    }

    public void Restore(IEnumerable<OldId[]> blocks, TimeSpan? forgottenUpTo, TimeSpan clockStep)
    {
        ForgottenUpTo = forgottenUpTo + clockStep;
        _blocks.Clear();
        foreach (var ids in blocks.Select(block => Array.ConvertAll(block, id => id.After(clockStep))))
            _blocks.Add(new Block(ids) { Newest = ids.Max(id => id.At) });
        Count = _blocks.Sum(block => block.Count);
    }

    /// <summary>Drops the blocks whose ids have all expired, or that are followed by at least <paramref name="room"/> ids.</summary>
    public void Expire(TimeSpan wallClock, int room)
    {
        while (_blocks is [var first, ..] && (Count - first.Count >= room || wallClock - first.Newest > settings.OldIdRetention))
        {
            Count -= first.Count;
            ForgottenUpTo = ForgottenUpTo > first.Newest ? ForgottenUpTo : first.Newest;
            _blocks.RemoveAt(0);
        }
    }
}
