using System.Numerics;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// A Bloom filter of names and prefixes. A client sends it with a query for changes, so that the node leaves out nearly all changes of
/// other names. It never rejects a name that was added, or that begins with a prefix that was added. Not thread-safe.
/// </summary>
/// <remarks>
/// Its bytes travel between processes, so the layout and the hash must never change. They begin with one bit for each length that a prefix
/// has. The rest are the filter's bits.
/// </remarks>
internal sealed class NameFilter
{
    /// <summary>The most names for which a filter is worth sending. With that many, it passes one in six of the other names.</summary>
    public const int MaxNames = 32 * 1024;

    /// <summary>The largest filter that a node reads from a message.</summary>
    public const int MaxAcceptedBytes = 32 * 1024;

    private const int MaxLength = 512;
    private const int LengthBytes = MaxLength / 8 + 1;
    private const int MinBytes = 32;
    private const int MaxBytes = 16 * 1024;
    private const int BytesPerName = 4;
    private const int Probes = 4;

    // FNV-1a. A prefix's hash is an intermediate result of its names' hashes, so one pass over a name tests all prefixes.
    private const ulong Basis = 14695981039346656037;
    private const ulong Prime = 1099511628211;

    private readonly byte[] _bytes;

    /// <param name="names">How many names and prefixes it is sized for. With up to 4,096, it passes about one in 5,000 others.</param>
    public NameFilter(int names) =>
        _bytes = new byte[LengthBytes + Math.Clamp(BitOperations.RoundUpToPowerOf2((uint)names * BytesPerName), MinBytes, MaxBytes)];

    /// <summary>What <see cref="Passes"/> takes. <see cref="Add"/> changes them.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Whether a filter may contain a name, or a prefix of it. Bytes that are too few for a filter pass every name.</summary>
    public static bool Passes(ReadOnlySpan<byte> filter, string name)
    {
        if (filter.Length <= LengthBytes)
            return true;
        var bits = filter[LengthBytes..];
        var hash = Basis;
        for (var length = 0; ; hash = Extend(hash, name[length++]))
        {
            if (length <= MaxLength && IsSet(filter, length) && Contains(bits, ~hash))
                return true;
            if (length == name.Length)
                return Contains(bits, hash);
        }
    }

    /// <summary>Adds a name, or a prefix of at most 512 characters.</summary>
    public void Add(string name, bool isPrefix)
    {
        var hash = Basis;
        foreach (var character in name)
            hash = Extend(hash, character);
        if (isPrefix)
            Set(_bytes.AsSpan(0, LengthBytes), name.Length);
        var bits = _bytes.AsSpan(LengthBytes);
        for (var probe = 0; probe < Probes; probe++)
            Set(bits, BitOf(isPrefix ? ~hash : hash, probe, bits.Length));
    }

    private static ulong Extend(ulong hash, char character) => unchecked((hash ^ character) * Prime);

    private static bool Contains(ReadOnlySpan<byte> bits, ulong hash)
    {
        for (var probe = 0; probe < Probes; probe++)
        {
            if (!IsSet(bits, BitOf(hash, probe, bits.Length)))
                return false;
        }

        return true;
    }

    // SplitMix64, because FNV gives similar hashes to names that differ only at their end.
    private static int BitOf(ulong hash, int probe, int bytes)
    {
        hash = unchecked(hash + (ulong)(probe + 1) * 0x9E3779B97F4A7C15);
        hash = unchecked((hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9);
        hash = unchecked((hash ^ (hash >> 27)) * 0x94D049BB133111EB);
        return (int)((hash ^ (hash >> 31)) % ((ulong)bytes * 8));
    }

    private static bool IsSet(ReadOnlySpan<byte> bits, int bit) => (bits[bit / 8] & (1 << (bit % 8))) != 0;

    private static void Set(Span<byte> bits, int bit) => bits[bit / 8] |= (byte)(1 << (bit % 8));
}
