using System.Collections.Immutable;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Primary;

/// <summary>
/// Positions where one node at a time assigns the versions. The upper bits are the number of its epoch, so whatever is written in a later
/// epoch has a higher version. The lower bits count the writes.
/// </summary>
internal static class Positions
{
    /// <summary>The largest number of copies.</summary>
    public const int MaxNodes = 63;

    private const int CountBits = 40;
    private const long CountMask = (1L << CountBits) - 1;

    /// <summary>The number of the epoch in which a version was assigned.</summary>
    public static long EpochOf(long version) => version >> CountBits;

    /// <summary>The version after a position.</summary>
    public static long Next(long epoch, long position) => (epoch << CountBits) | ((position & CountMask) + 1);

    /// <summary>
    /// The next number for an epoch in which a node serves. No other node can choose the same, even if it is promoted at the same time.
    /// </summary>
    /// <param name="latest">The highest number that the node knows of.</param>
    /// <param name="node">The index of the node.</param>
    public static long NextEpoch(long latest, int node) => ((latest / (MaxNodes + 1)) + 1) * (MaxNodes + 1) + node;

    /// <summary>Whether a copy contains what was written under a version.</summary>
    /// <param name="epochs">The epochs of the copy.</param>
    /// <param name="end">The position of the copy.</param>
    /// <param name="version">The version.</param>
    public static bool Contains(ImmutableArray<Epoch> epochs, long end, long version)
    {
        if (version == 0)
            return true;
        for (var i = 0; i < epochs.Length; i++)
        {
            if (epochs[i].Number == EpochOf(version))
                return version <= end && epochs.Skip(i + 1).All(later => version <= later.After);
        }

        return false;
    }
}
