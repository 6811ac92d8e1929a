using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>Items with unique keys, in the order of their keys. Not thread-safe.</summary>
/// <remarks>
/// A B-tree of two levels: a list of sorted blocks. An item costs about 12 bytes, where a node of <see cref="SortedSet{T}"/> costs 48.
/// With a million locks, that is a large part of a node's memory.
/// </remarks>
/// <param name="compare">Compares the key of an item with another key.</param>
/// <param name="blockSize">The largest number of items in a block.</param>
internal sealed class SortedBlocks<TKey, TItem>(Func<TItem, TKey, int> compare, int blockSize = 256)
{
    // No block is empty.
    private readonly List<List<TItem>> _blocks = [];

    public int Count { get; private set; }

    /// <summary>All items, in order. Do not change the collection while you read them.</summary>
    public IEnumerable<TItem> All => From(0, 0);

    /// <summary>Finds the item with a key.</summary>
    public bool TryFind(TKey key, [MaybeNullWhen(false)] out TItem item)
    {
        var (block, place, isThere) = Search(key);
        item = isThere ? _blocks[block][place] : default;
        return isThere;
    }

    /// <summary>The items with greater keys, in order. Do not change the collection while you read them.</summary>
    public IEnumerable<TItem> After(TKey key)
    {
        var (block, place, isThere) = Search(key);
        return From(block, isThere ? place + 1 : place);
    }

    /// <returns>Whether the item was added. It is not if its key is taken.</returns>
    [MethodImpl(StateReader.Optimized)]
    public bool Add(TKey key, TItem item)
    {
        var (block, place, isThere) = Search(key);
        if (isThere)
            return false;
        Count++;

        // Keys often arrive in order. Then a new block, instead of a split, keeps the blocks full.
        if (_blocks.Count == 0 || place == blockSize)
        {
            _blocks.Add([item]);
            return true;
        }

        if (_blocks[block].Count == blockSize)
        {
            var half = blockSize / 2;
            _blocks.Insert(block + 1, _blocks[block].GetRange(half, blockSize - half));
            _blocks[block].RemoveRange(half, blockSize - half);
            if (place > half)
                (block, place) = (block + 1, place - half);
        }

        _blocks[block].Insert(place, item);
        return true;
    }

    /// <returns>Whether there was an item with the key.</returns>
    public bool Remove(TKey key)
    {
        if (Search(key) is not (var block, var place, true))
            return false;
        Count--;
        _blocks[block].RemoveAt(place);
        if (_blocks[block].Count == 0)
            _blocks.RemoveAt(block);
        else
            MergeIfSparse(block);
        MergeIfSparse(block - 1);
        return true;
    }

    public void Clear()
    {
        _blocks.Clear();
        Count = 0;
    }

    /// <summary>Joins a block with the next one. Otherwise a few items could keep the memory of many blocks.</summary>
    private void MergeIfSparse(int block)
    {
        if (block < 0 || block + 1 >= _blocks.Count || _blocks[block].Count + _blocks[block + 1].Count > blockSize / 2)
            return;
        _blocks[block].AddRange(_blocks[block + 1]);
        _blocks.RemoveAt(block + 1);
    }

    /// <summary>Where a key is, or belongs. Only in the last block can that be after the last item.</summary>
    [MethodImpl(StateReader.Optimized)]
    private (int Block, int Place, bool IsThere) Search(TKey key)
    {
        if (_blocks.Count == 0)
            return (0, 0, false);
        var (block, last) = (0, _blocks.Count - 1);

        // Snapshots have names in order, and a session numbers its requests in order.
        if (compare(_blocks[last][^1], key) < 0)
            return (last, _blocks[last].Count, false);
        while (block < last)
        {
            var middle = block + (last - block) / 2;
            (block, last) = compare(_blocks[middle][^1], key) < 0 ? (middle + 1, last) : (block, middle);
        }

        var items = _blocks[block];
        var (low, high) = (0, items.Count);
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            var order = compare(items[middle], key);
            if (order == 0)
                return (block, middle, true);
            (low, high) = order < 0 ? (middle + 1, high) : (low, middle);
        }

        return (block, low, false);
    }

    private IEnumerable<TItem> From(int block, int place)
    {
        for (; block < _blocks.Count; block++, place = 0)
        {
            for (; place < _blocks[block].Count; place++)
                yield return _blocks[block][place];
        }
    }
}
