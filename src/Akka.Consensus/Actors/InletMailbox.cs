using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Consensus.Actors;

/// <summary>
/// Hides <see cref="PoisonPill"/> and <see cref="Kill"/> from an <see cref="Inlet"/>, so that they reach the actor behind it. That actor
/// can be started again; the inlet cannot. (Akka creates this class by its name in <c>reference.conf</c>.)
/// </summary>
internal sealed class InletMailbox(Settings settings, Config config) : MailboxType(settings, config),
    IProducesMessageQueue<UnboundedMessageQueue>
{
    /// <summary>Its section of the configuration.</summary>
    public const string Id = "akka.consensus.inlet-mailbox";

    /// <summary>A message as it was sent.</summary>
    public static object Unwrap(object message) => message is Hidden hidden ? hidden.Message : message;

    public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new HidingQueue();

    private sealed record Hidden(object Message);

    private sealed class HidingQueue : IMessageQueue
    {
        private readonly UnboundedMessageQueue _queue = new();

        public bool HasMessages => _queue.HasMessages;

        public int Count => _queue.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope) => _queue.Enqueue(receiver,
            envelope.Message is PoisonPill or Kill ? new Envelope(new Hidden(envelope.Message), envelope.Sender) : envelope);

        public bool TryDequeue(out Envelope envelope) => _queue.TryDequeue(out envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => _queue.CleanUp(owner, deadletters);
    }
}
