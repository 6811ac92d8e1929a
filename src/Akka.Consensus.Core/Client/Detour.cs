using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// Decides when a member of the cluster sends through a voter's gateway, which also relays the answers. A direct answer from the leader is
/// faster, but is lost if the link between the two is dead. Only a hint: safety never depends on it. Not thread-safe.
/// </summary>
/// <param name="retryInterval">The time after which the client sends an unanswered message again.</param>
internal sealed class Detour(TimeSpan retryInterval)
{
    // A change of leader starts a needless detour, so the first is short. Each failed attempt to go directly doubles it.
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(32);

    private TimeSpan? _askedAt;

    // Separate, because a follower answers requests from its own copy of the log, but only the leader answers a keep-alive.
    private TimeSpan? _keepAliveAt;
    private TimeSpan _length = Shortest;
    private TimeSpan _until = TimeSpan.MinValue;
    private NodeId? _relay;

    /// <summary>Records a message that is about to be sent.</summary>
    /// <returns>The voter through whose gateway it goes, which may be <see cref="LockClient.AnyNode"/>; null to send it directly.</returns>
    public NodeId? Route(TimeSpan now, NodeId target, IMessage message)
    {
        if (message is not (KeepAlive or ClientCommands or StatusQuery or Query { IsLinearizable: true }))
            return null;
        var isOverdue = now - _askedAt > retryInterval / 2 || now - _keepAliveAt > retryInterval / 2;
        _askedAt ??= now;
        if (message is KeepAlive)
            _keepAliveAt ??= now;
        if (isOverdue && target == LockClient.AnyNode)
            _relay = null;
        return (now < _until ? _relay : null) ?? (isOverdue ? target : null);
    }

    /// <summary>Records an answer.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="message">The answer.</param>
    /// <param name="relay">The voter that has relayed it for another; null if it came directly.</param>
    public void Answered(TimeSpan now, IMessage message, NodeId? relay)
    {
        if (message is Unavailable)
            return;
        _askedAt = null;
        if (message is KeepAliveAnswer or SessionEnded or SessionOpened)
            _keepAliveAt = null;
        if (relay is null || (now < _until && _relay is not null))
            return;
        _length = now >= _until + Longest ? Shortest : _length < Longest ? 2 * _length : Longest;
        (_relay, _until) = (relay, now + _length);
    }
}
