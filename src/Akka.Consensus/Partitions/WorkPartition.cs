using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus;

/// <summary>A partition that this process owns.</summary>
/// <param name="Index">The partition's number, from 0 to <paramref name="Count"/> - 1.</param>
/// <param name="Count">The number of all partitions.</param>
/// <param name="Token">The fencing token. It is higher than that of each earlier owner of any key in this partition.</param>
public sealed record WorkPartition(int Index, int Count, FencingToken Token)
{
    /// <summary>The largest number of partitions. One replica must be able to hold them all, beside the application's own locks.</summary>
    public const int MaxCount = 8192;

    /// <summary>
    /// Returns the partition of a key: the first four bytes of the SHA-256 hash of its UTF-8, as an unsigned big-endian number, modulo
    /// <paramref name="count"/>. The result is the same in every process and every release, so you can store it.
    /// </summary>
    /// <param name="key">The key, such as a tenant's id. Case and white space matter.</param>
    /// <param name="count">The number of partitions.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number is not 1 to <see cref="MaxCount"/>.</exception>
    public static int IndexOf(string key, int count)
    {
        ArgumentNullException.ThrowIfNull(key);
        CheckCount(count, nameof(count));
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) % (uint)count);
    }

    /// <summary>Returns the partition of a number, which is that of its decimal text.</summary>
    /// <inheritdoc cref="IndexOf(string, int)"/>
    public static int IndexOf(long key, int count) => IndexOf(key.ToString(CultureInfo.InvariantCulture), count);

    /// <summary>Returns the partition of a GUID, which is that of its text in lower case, with hyphens.</summary>
    /// <inheritdoc cref="IndexOf(string, int)"/>
    public static int IndexOf(Guid key, int count) => IndexOf(key.ToString(), count);

    /// <summary>Whether a key belongs to this partition.</summary>
    public bool Contains(string key) => IndexOf(key, Count) == Index;

    /// <inheritdoc cref="Contains(string)"/>
    public bool Contains(long key) => IndexOf(key, Count) == Index;

    /// <inheritdoc cref="Contains(string)"/>
    public bool Contains(Guid key) => IndexOf(key, Count) == Index;

    internal static void CheckCount(int count, string parameter)
    {
        if (count is < 1 or > MaxCount)
            throw new ArgumentOutOfRangeException(parameter, count, $"The number of partitions must be 1 to {MaxCount}.");
    }
}
