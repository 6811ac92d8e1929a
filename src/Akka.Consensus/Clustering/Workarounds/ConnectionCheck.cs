namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>
/// Decides when to close one connection to a peer: when messages keep arriving on it, Akka discards them, and it delivers none from that
/// peer. A link that is busy, cut or paused never looks like that. Not thread-safe.
/// </summary>
/// <param name="silenceTicks">After how much silence of a member plain Akka would have given up. The connection is closed then too.</param>
internal sealed class ConnectionCheck(int silenceTicks)
{
    // A few discarded messages are normal: acknowledgements, and what the peer sent before it changed connections.
    private const int MaxDiscardingTicks = 6;

    private (int Delivered, int Discarded)? _last;

    // Both count since the last delivery. They count ticks, so that a pause of this process is not held against the peer.
    private int _discardingTicks;
    private int _silentTicks;

    public enum Step
    {
        None,
        Probe,
        Close,
    }

    /// <summary>A tick has passed.</summary>
    /// <param name="delivered">Changes whenever Akka delivers a message of the peer.</param>
    /// <param name="discarded">Changes whenever Akka discards one.</param>
    /// <param name="isSuspected">Whether the peer is a member whose cluster heartbeats are missing.</param>
    public Step Advance(int delivered, int discarded, bool isSuspected)
    {
        var last = _last;
        _last = (delivered, discarded);
        if (delivered != last?.Delivered)
        {
            (_discardingTicks, _silentTicks) = (0, 0);
            return Step.None;
        }

        _discardingTicks += discarded == last.Value.Discarded ? 0 : 1;
        _silentTicks = isSuspected ? _silentTicks + 1 : 0;
        if (_discardingTicks >= MaxDiscardingTicks || _silentTicks > silenceTicks)
            return Step.Close;
        return _discardingTicks > 0 ? Step.Probe : Step.None;
    }
}
