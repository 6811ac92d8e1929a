namespace Akka.Consensus.Replication;

/// <summary>The value of a key.</summary>
/// <param name="Value">The value; empty if the key is absent.</param>
/// <param name="Version">Its version; 0 if the key is absent: it was never written, or was removed.</param>
public readonly record struct MapValue(ReadOnlyMemory<byte> Value, long Version);

/// <summary>A key that was read, and the version that it had.</summary>
/// <param name="Key">The key.</param>
/// <param name="Version">The version that was read; 0 if the key was absent.</param>
public readonly record struct KeyVersion(string Key, long Version);

/// <summary>A value to write.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
public readonly record struct KeyValue(string Key, ReadOnlyMemory<byte> Value);

/// <summary>What became of a conditional write.</summary>
/// <param name="IsWritten">Whether all versions were as expected, and the values are written.</param>
/// <param name="Version">The version of what was written; otherwise the present version of <paramref name="Conflict"/>.</param>
/// <param name="Conflict">A key whose version was not as expected; null if there is none.</param>
public readonly record struct WriteResult(bool IsWritten, long Version, string? Conflict);

/// <summary>A copy of a map.</summary>
/// <param name="Node">The id of its node.</param>
/// <param name="IsSilent">Whether it did not answer. Then the other properties have no meaning.</param>
/// <param name="Serves">Whether it believes to be the copy that takes writes.</param>
/// <param name="Position">How far it is: the version of its last write.</param>
public sealed record MapCopy(string Node, bool IsSilent, bool Serves, long Position);

/// <summary>An acknowledged write that is not part of the map any more.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value that was written.</param>
/// <param name="Version">The version that the write had.</param>
/// <param name="Node">The id of the node that had acknowledged it.</param>
public sealed record DiscardedWrite(string Key, ReadOnlyMemory<byte> Value, long Version, string Node)
{
    /// <summary>Whether the write removed the key. Then its value is empty.</summary>
    public bool IsRemoval { get; init; }
}

/// <summary>A key with its value.</summary>
/// <typeparam name="T">The type of the value.</typeparam>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Version">The version of the value.</param>
public readonly record struct MapEntry<T>(string Key, T Value, long Version);

/// <summary>A part of a list, as it was at one version of the map.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="Entries">The entries, in the ordinal order of their keys.</param>
/// <param name="Version">The version of the map's last change. A watch after this version reports every later change.</param>
/// <param name="Next">What to pass as <c>after</c> for the next page; null if this is the last one.</param>
public sealed record MapPage<T>(IReadOnlyList<MapEntry<T>> Entries, long Version, string? Next);

/// <summary>What a watch reports.</summary>
public enum MapChangeKind
{
    /// <summary>The first report of a watch that was given no version. Every later change follows. Read the present state now.</summary>
    Started,

    /// <summary>Watched keys were written or removed.</summary>
    Changed,

    /// <summary>Changes since the last report may be missing. Every later change follows. Read the state again.</summary>
    Missed,
}

/// <summary>One report of a watch. A transaction is one change.</summary>
/// <typeparam name="T">The type of the values.</typeparam>
/// <param name="Kind">What is reported. Only <see cref="MapChangeKind.Changed"/> has keys.</param>
/// <param name="Version">The version of the map. A new watch after this version continues here.</param>
/// <param name="Written">The watched keys that were written.</param>
/// <param name="Removed">The watched keys that were removed.</param>
public sealed record MapChange<T>(MapChangeKind Kind, long Version, IReadOnlyList<MapEntry<T>> Written, IReadOnlyList<string> Removed);

/// <summary>
/// A write would make the map larger than its limit. Nothing was written. Removals, and writes that add no bytes, still work.
/// </summary>
public sealed class MapFullException(string message) : Exception(message);
