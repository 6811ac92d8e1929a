namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>Tells from their votes which acceptors have slow disks, and whether the leader should give way. Not thread-safe.</summary>
/// <remarks>
/// A leader whose disk has stalled gives way only if a quorum of the others may be fast. Otherwise the election would wait for slow disks
/// too, and no node can acknowledge a keep-alive while the votes for a new ballot are being written. Only availability depends on this.
/// </remarks>
/// <param name="self">The leader.</param>
/// <param name="timeout">The election timeout.</param>
internal class DiskMonitor(NodeId self, TimeSpan timeout)
{
    private const int RecentTimeouts = 10;

    private readonly Dictionary<NodeId, Disk> _disks = [];
    private readonly StallDetector _own = new(timeout);
    private readonly StallDetector _ownForLong = new(RecentTimeouts * timeout);

    /// <summary>A ballot begins.</summary>
    public void Begin()
    {
        _disks.Clear();
        _own.Reset();
        _ownForLong.Reset();
    }

    /// <summary>Call this on each tick of phase 2.</summary>
    public void Observe(TimeSpan now, IEnumerable<Progress> acceptors, bool isEstablished)
    {
        foreach (var acceptor in acceptors)
        {
            var hasAll = acceptor.Stream is { } stream && acceptor.Matched >= stream.Sent;
            if (acceptor.Member == self)
            {
                _own.Observe(now, isWaiting: isEstablished && !hasAll, acceptor.HasProgressed);
                _ownForLong.Observe(now, isWaiting: isEstablished && !hasAll, acceptor.HasProgressed);
            }

            if (!_disks.TryGetValue(acceptor.Member, out var disk))
                _disks[acceptor.Member] = disk = new Disk(timeout);

            // An acceptor that must catch up may be waiting for the leader's acceptor, and not for its own disk.
            disk.Observe(now, isWriting: !hasAll && acceptor.State is not FollowerState.Promised, acceptor.HasProgressed);
        }
    }

    /// <summary>Whether the leader's own disk has stalled, and another leader could do better.</summary>
    /// <param name="now">The time on the node's monotonic clock.</param>
    /// <param name="quorum">How many votes choose an entry.</param>
    /// <param name="isReachable">Whether a voter responds to heartbeats.</param>
    public bool ShouldGiveWay(TimeSpan now, int quorum, Func<NodeId, bool> isReachable) =>
        _own.IsStalled(now) && MayOthersBeFast(now, quorum, isReachable);

    /// <summary>Whether every quorum has recently had to wait for a slow disk.</summary>
    public bool IsLogSlow(TimeSpan now, int quorum) => _disks.Values.Count(disk => disk.WasRecentlySlow(now)) > _disks.Count - quorum;

    protected virtual bool MayOthersBeFast(TimeSpan now, int quorum, Func<NodeId, bool> isReachable)
    {
        var others = _disks.Keys.Where(node => node != self).ToList();
        if (others.Count(node => isReachable(node) && _disks[node].SlowAt is null) >= quorum)
            return true;

        // An unreachable voter is usually down. But in a partial partition the others reach it, so the leader does not wait forever.
        // The log may need the leader's vote then, and no further write would show that a slow disk has recovered.
        var mayBePartitioned = _ownForLong.IsStalled(now) && !others.TrueForAll(node => isReachable(node));
        return mayBePartitioned && others.Count(node => !isReachable(node) || !_disks[node].WasRecentlySlow(now)) >= quorum;
    }

    private sealed class Disk(TimeSpan timeout)
    {
        // Half of the leader's limit, so that equal disks are known to be slow by the time that the leader's has stalled.
        private readonly StallDetector _write = new(timeout / 2);

        /// <summary>When a write was last overdue; null if a later one was fast.</summary>
        public TimeSpan? SlowAt { get; private set; }

        public bool WasRecentlySlow(TimeSpan now) => now - SlowAt < RecentTimeouts * timeout;

        public void Observe(TimeSpan now, bool isWriting, bool hasVoted)
        {
            // One slow sync releases many votes, so those that follow it closely prove nothing.
            if (_write.IsStalled(now))
                SlowAt = now;
            else if (hasVoted && now - SlowAt >= timeout)
                SlowAt = null;
            _write.Observe(now, isWriting, hasVoted);
        }
    }
}
