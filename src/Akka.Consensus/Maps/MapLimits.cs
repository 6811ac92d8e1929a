using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Maps;

/// <summary>The limits of a map. They are the same for every strategy, so that a map can change its strategy.</summary>
internal static class MapLimits
{
    /// <summary>The largest number of characters in a key.</summary>
    public const int MaxKeyLength = 512;

    /// <summary>The largest number of bytes in a value.</summary>
    public const int MaxValueBytes = 16 * 1024;

    /// <summary>The largest size of a transaction: its keys in UTF-8, its values, and <see cref="Overhead"/> for each key.</summary>
    /// <remarks>
    /// The overhead must count, because a transaction has to fit into one command of a state machine, and into one answer to a watch. All
    /// voters apply this check to the log, so a change needs a new version of the state machine.
    /// </remarks>
    public const int MaxCommandBytes = 30 * 1024;

    /// <summary>What a read, a write or a removal takes in a message beside its key and value, at most.</summary>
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
        {
            var count = read.Count + written.Count;
            throw new ArgumentException($"The transaction takes {size} bytes, and the limit is {MaxCommandBytes}. Its keys and values have "
                + $"{size - count * Overhead} bytes, and each of its {count} reads, writes and removals adds {Overhead}. "
                + "Split it into smaller transactions.", nameof(writes));
        }
    }
}
