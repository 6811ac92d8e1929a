using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>Logs refused messages, at most once a minute, because a sender may send many. Not thread-safe.</summary>
internal sealed class RefusalLog(ILoggingAdapter log, Peering.Senders? senders = null)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private TimeSpan? _saidAt;
    private long _unsaid;

    /// <summary>Counts a refused message, and logs if it is time.</summary>
    public void Log(Packet packet, IActorRef sender)
    {
        if (senders?.IsTooEarly(packet, sender) == true)
            return;
        _unsaid++;
        var now = Clock.Now;
        if (_saidAt is { } before && now - before < Interval)
            return;
        if (packet.Message is Unreadable)
            log.Warning("{0} messages were refused. The last one came from {1}, and was encrypted with another akka.consensus.group-key. "
                + "Give every member of the cluster the same key.", _unsaid, sender.Path.Address);
        else
            log.Warning("{0} messages were refused. "
                + "The last one was a {1} from {2}, on behalf of a {3} that is not at that address or is not allowed to send it.",
                _unsaid, packet.Message.GetType().Name, sender.Path.Address, packet.From.Role);
        (_saidAt, _unsaid) = (now, 0);
    }
}
