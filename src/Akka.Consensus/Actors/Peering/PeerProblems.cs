using Akka.Event;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Logs why a peer cannot be connected to: once for each reason and outage, and only if the reason lasts. Thread-safe.</summary>
/// <param name="log">The log.</param>
/// <param name="patience">How long a reason must last.</param>
/// <param name="isSeeking">Whether this node has yet to find its voters. Otherwise the peer may have been stopped on purpose.</param>
internal sealed class PeerProblems(ILoggingAdapter log, TimeSpan patience, Func<bool> isSeeking)
{
    // Pods get new addresses all the time, and the former ones never respond again.
    private const int MaxPeers = 1024;

    private readonly Dictionary<HostAndPort, Dictionary<string, Episode>> _peers = [];

    /// <summary>An attempt to connect has failed.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="reason">Sentences for an operator.</param>
    public void Report(HostAndPort peer, string reason)
    {
        lock (_peers)
        {
            if (_peers.Count >= MaxPeers)
                _peers.Clear();
            _peers.TryAdd(peer, []);
            _peers[peer].TryAdd(reason, new Episode());
            if (!_peers[peer][reason].IsDue(Clock.Now, holds: true, patience))
                return;
        }

        const string Line = "This node cannot connect to the peer {0}. {1}";
        if (isSeeking())
            log.Warning(Line, peer, reason);
        else
            log.Info(Line, peer, reason);
    }

    /// <summary>A peer has responded.</summary>
    public void Clear(HostAndPort peer)
    {
        lock (_peers)
            _peers.Remove(peer);
    }
}
