using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Event;

namespace Akka.Consensus.Actors;

/// <summary>The log entry for a message that an actor refuses.</summary>
internal static class RefusedMessages
{
    /// <summary>Counts the present message of an actor, and logs once a minute, because a sender may send many.</summary>
    public static void LogRefusal(this IActorContext context, Packet packet, LogLimit limit, Peering.Senders? senders = null)
    {
        var sender = context.Sender;
        if (senders?.IsTooEarly(packet, sender) == true || !limit.TryPass("refused message", out var count))
            return;
        var log = context.GetLogger();
        if (packet.Message is Unreadable)
            log.Warning("{0} messages were refused. The last one came from {1}, and was encrypted with another akka.consensus.group-key. "
                + "Give every member of the cluster the same key.", count, sender.Path.Address);
        else
            log.Warning("{0} messages were refused. "
                + "The last one was a {1} from {2}, on behalf of a {3} that is not at that address or is not allowed to send it.",
                count, packet.Message.GetType().Name, sender.Path.Address, packet.From.Role);
    }
}
