namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>
/// Delays a large write by a voter's place. The same write becomes due on all voters at about the same moment. If they do it one after the
/// other, the rest of them are a quorum meanwhile. Not thread-safe.
/// </summary>
internal sealed class Turn(GroupSettings settings)
{
    // A slow machine copies, checksums and syncs about so much.
    private const double BytesInSecond = 32 * 1024 * 1024;

    private TimeSpan? _begins;

    /// <summary>Whether the write may begin. If not, ask again later.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="place">The place of this node among the voters; not above 0 for a node that need not wait.</param>
    /// <param name="bytes">The size of the write.</param>
    public bool HasCome(TimeSpan now, int place, long bytes)
    {
        _begins ??= now + TimeSpan.FromSeconds(place * bytes / BytesInSecond);
        if (place > 0 && bytes > settings.InlineSnapshotBytes && now < _begins)
            return false;
        Reset();
        return true;
    }

    /// <summary>The write has begun, and the next one waits anew.</summary>
    public void Reset() => _begins = null;
}
