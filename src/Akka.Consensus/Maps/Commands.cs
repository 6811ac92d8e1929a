namespace Akka.Consensus.Maps;

internal sealed partial class MapWrite
{
    public bool IsRemoval => Kind == Types.Kind.Remove;

    /// <summary>What a copy stores for this write.</summary>
    public Entry ToEntry(long version) => IsRemoval
        ? new Entry { Key = Key, Version = version, IsRemoved = true }
        : new Entry { Key = Key, Version = version, Value = Value };
}

internal sealed partial class MapCommand
{
    /// <summary>Finds a read whose version is not the present one; null if there is none.</summary>
    /// <param name="versionOf">The present version of a key.</param>
    public MapResult? FindConflict(Func<string, long> versionOf)
    {
        foreach (var read in Reads)
        {
            if (versionOf(read.Key) is var present && present != read.Version)
                return new MapResult { Version = present, Conflict = read.Key };
        }

        return null;
    }
}
