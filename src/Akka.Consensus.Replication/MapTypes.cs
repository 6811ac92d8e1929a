namespace Akka.Consensus.Replication;

/// <summary>The value of a key.</summary>
/// <param name="Value">The value; empty if the key was never written.</param>
/// <param name="Version">Its version; 0 if the key was never written.</param>
public readonly record struct MapValue(ReadOnlyMemory<byte> Value, long Version);

/// <summary>A key that was read, and the version that it had.</summary>
/// <param name="Key">The key.</param>
/// <param name="Version">The version that was read; 0 if the key was never written.</param>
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
public sealed record DiscardedWrite(string Key, ReadOnlyMemory<byte> Value, long Version, string Node);
