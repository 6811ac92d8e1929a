using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Stands for a client or a role. It has no mailbox, so a message is here as soon as it has been sent.</summary>
internal sealed class Receiver(ActorSystem system) : MinimalActorRef
{
    public ConcurrentQueue<IMessage> Messages { get; } = [];

    /// <summary>The sender of the latest message.</summary>
    public IActorRef? LastSender { get; private set; }

    public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    /// <summary>Sends a packet to a role, and waits until that has handled it. An actor takes its messages in order.</summary>
    public Task SendAsync(IActorRef role, Packet packet)
    {
        role.Tell(packet.Local(), this);
        return role.Ask<ActorIdentity>(new Identify(null), Patience);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        LastSender = sender;
        Messages.Enqueue(((Packet)message).Message);
    }
}
