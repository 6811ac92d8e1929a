using System.Text;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.State;

/// <summary>The limits of a map. They are the same for every strategy, so that a map can change its strategy.</summary>
internal static class MapLimits
{
    /// <summary>The largest number of characters in a key.</summary>
    public const int MaxKeyLength = 512;

    /// <summary>The largest number of bytes in a value.</summary>
    public const int MaxValueBytes = 16 * 1024;

    /// <summary>The largest number of bytes in the keys and values of a transaction together.</summary>
    public const int MaxCommandBytes = 30 * 1024;

    // What a key or a value takes in a message beside its own bytes, at most.
    private const int Overhead = 24;

    /// <summary>Throws if a key is invalid.</summary>
    /// <exception cref="ArgumentException">The key is invalid.</exception>
    public static void CheckKey(string key, string parameter)
    {
        ArgumentNullException.ThrowIfNull(key, parameter);
        if (key.Length == 0)
            throw new ArgumentException("A key must not be empty.", parameter);
        PlainText.Require(key, MaxKeyLength, parameter);
    }

    /// <summary>Throws if a prefix is invalid. It may be empty.</summary>
    /// <exception cref="ArgumentException">The prefix is invalid.</exception>
    public static void CheckPrefix(string prefix, string parameter)
    {
        ArgumentNullException.ThrowIfNull(prefix, parameter);
        PlainText.Require(prefix, MaxKeyLength, parameter);
    }

    /// <summary>Throws if a value is too large.</summary>
    /// <exception cref="ArgumentException">The value is too large.</exception>
    public static void CheckValue(ReadOnlyMemory<byte> value, string parameter)
    {
        if (value.Length > MaxValueBytes)
            throw new ArgumentException($"A value of {value.Length} bytes is too large. The limit is {MaxValueBytes}.", parameter);
    }

    /// <summary>Throws if a command is invalid. Each copy checks it again, because anything can send a command.</summary>
    /// <exception cref="ArgumentException">The command is invalid.</exception>
    public static void Check(MapCommand command) => Check(command.Reads, command.Writes);

    private static void Check(IEnumerable<MapRead> reads, IEnumerable<MapWrite> writes)
    {
        var (size, read, written) = (0, new HashSet<string>(StringComparer.Ordinal), new HashSet<string>(StringComparer.Ordinal));
        foreach (var part in reads)
        {
            CheckKey(part.Key, nameof(reads));
            if (part.Version < 0)
                throw new ArgumentException($"The version of '{part.Key}' must not be negative: {part.Version}.", nameof(reads));
            if (!read.Add(part.Key))
                throw new ArgumentException($"'{part.Key}' is read twice.", nameof(reads));
            size += Encoding.UTF8.GetByteCount(part.Key) + Overhead;
        }

        foreach (var part in writes)
        {
            CheckKey(part.Key, nameof(writes));
            CheckValue(part.Value.Memory, nameof(writes));
            if (!written.Add(part.Key))
                throw new ArgumentException($"'{part.Key}' is written twice.", nameof(writes));
            size += Encoding.UTF8.GetByteCount(part.Key) + part.Value.Length + Overhead;
        }

        if (size > MaxCommandBytes)
            throw new ArgumentException($"The transaction takes {size} bytes. The limit is {MaxCommandBytes}.", nameof(writes));
    }
}
