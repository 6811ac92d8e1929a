using System.Runtime.InteropServices;
using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// A queue with a search by key, whose items are serialized into one array. A busy process keeps millions of items for minutes. As objects,
/// they would take several times the memory, and the garbage collector would stop the process to move each of them. Not thread-safe.
/// </summary>
/// <remarks>
/// Each row links to the previous row of its hash bucket. A link to a row before the head is void, so a removal only moves the head.
/// </remarks>
internal abstract class PackedQueue<TKey, T>
    where TKey : IEquatable<TKey>
    where T : class
{
    private const int HeaderSize = 3 * sizeof(int);
    private const int UsualRowSize = 128;
    private const int NoRow = -1;

    // Null while the queue is empty, because a process may have many idle entities.
    private BinaryWriter? _writer;
    private BinaryReader? _reader;
    private T? _oldest;

    // For each bucket, the offset of its newest row.
    private int[] _buckets = [];
    private int _head;
    private int _tail;

    private record struct Header(int Size, int Hash, int Previous);

    public int Count { get; private set; }

    /// <summary>The bytes that it takes in memory.</summary>
    public long Footprint => (_writer is null ? 0L : Rows.Capacity) + ((long)sizeof(int) * _buckets.Length);

    /// <summary>Null if the queue is empty.</summary>
    public T? Oldest => Count == 0 ? null : _oldest ??= ReadAt(_head);

    /// <summary>The items, oldest first. Do not change the queue meanwhile.</summary>
    public IEnumerable<T> Items
    {
        get
        {
            for (var at = _head; at < _tail; at += HeaderAt(at).Size)
                yield return ReadAt(at);
        }
    }

    private MemoryStream Rows => (MemoryStream)_writer!.BaseStream;

    /// <summary>The items with this key, newest first.</summary>
    public IReadOnlyList<T> FindAll(TKey key)
    {
        List<T>? found = null;
        var hash = key.GetHashCode();
        for (var at = Count == 0 ? NoRow : BucketOf(hash); at >= _head; at = HeaderAt(at).Previous)
        {
            if (HeaderAt(at).Hash == hash && ReadAt(at) is var item && KeyOf(item).Equals(key))
                (found ??= []).Add(item);
        }

        return found ?? (IReadOnlyList<T>)[];
    }

    public virtual void Enqueue(T item)
    {
        if (_writer is null || Rows.Capacity - _tail < UsualRowSize)
            Compact();
        Rows.Position = _tail + HeaderSize;
        Write(item, _writer!);
        Link(new Header((int)Rows.Position - _tail, KeyOf(item).GetHashCode(), NoRow));
        Count++;
    }

    public virtual T Dequeue()
    {
        var oldest = Oldest ?? throw new InvariantException("an empty queue has no oldest item");
        (_head, _oldest, Count) = (_head + HeaderAt(_head).Size, null, Count - 1);
        if (Count == 0)
            Clear();
        else if (_tail - _head < Rows.Capacity / 4)
            Compact();
        return oldest;
    }

    public virtual void Clear() => (_writer, _reader, _oldest, _buckets, _head, _tail, Count) = (null, null, null, [], 0, 0, 0);

    protected abstract TKey KeyOf(T item);

    protected abstract void Write(T item, BinaryWriter writer);

    protected abstract T Read(BinaryReader reader);

    private ref Header HeaderAt(int offset) => ref MemoryMarshal.AsRef<Header>(Rows.GetBuffer().AsSpan(offset));

    private ref int BucketOf(int hash) => ref _buckets[(hash & int.MaxValue) % _buckets.Length];

    private T ReadAt(int offset)
    {
        Rows.Position = offset + HeaderSize;
        return Read(_reader ??= new BinaryReader(Rows));
    }

    /// <summary>Makes the row at the tail the newest one.</summary>
    private void Link(Header header)
    {
        HeaderAt(_tail) = header with { Previous = BucketOf(header.Hash) };
        BucketOf(header.Hash) = _tail;
        _tail += header.Size;
    }

    /// <summary>Moves the rows to a new array with room for half as many more, so each row is copied only a few times.</summary>
    private void Compact()
    {
        var used = _writer is null ? [] : Rows.GetBuffer().AsSpan(_head.._tail);
        var rows = new MemoryStream(used.Length + (used.Length / 2) + (2 * UsualRowSize));
        rows.Write(used);
        (_writer, _reader, _buckets, _head, _tail) = (new BinaryWriter(rows, Encoding.UTF8), null, new int[Count + 4], 0, 0);
        Array.Fill(_buckets, NoRow);
        while (_tail < used.Length)
            Link(HeaderAt(_tail));
    }
}
