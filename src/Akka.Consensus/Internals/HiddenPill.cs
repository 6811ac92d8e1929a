using System.Reflection;
using Akka.Actor;
using Akka.Actor.Scheduler;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace Akka.Consensus.Internals;

/// <summary>Takes the place of a <see cref="PoisonPill"/>, which Akka would handle before the actor sees it.</summary>
/// <remarks>
/// A mailbox type cannot do that: Akka uses only an actor's first <c>IRequiresMessageQueue</c>, which a persistent actor inherits, and the
/// application may have chosen a mailbox. So the queue of the existing mailbox is wrapped.
/// </remarks>
internal sealed record HiddenPill : Event.IDeadLetterSuppression
{
    private static readonly FieldInfo? Queue =
        typeof(Mailbox).GetField($"<{nameof(Mailbox.MessageQueue)}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic);

    public static bool IsPossible => Queue is not null;

    /// <summary>Call it in the actor's constructor. The mailbox outlasts a restart.</summary>
    public static void HideFrom(IActorContext context)
    {
        if (context is ActorCell { Mailbox: { MessageQueue: not HidingQueue and IDequeBasedMessageQueueSemantics } mailbox })
            Queue!.SetValue(mailbox, new HidingQueue(mailbox.MessageQueue));
    }

    // The pill is replaced when it leaves, because other threads may still add to the inner queue.
    private sealed class HidingQueue(IMessageQueue inner) : IMessageQueue, IDequeBasedMessageQueueSemantics
    {
        public bool HasMessages => inner.HasMessages;

        public int Count => inner.Count;

        public void Enqueue(IActorRef receiver, Envelope envelope) => inner.Enqueue(receiver, envelope);

        public void EnqueueFirst(Envelope envelope) => ((IDequeBasedMessageQueueSemantics)inner).EnqueueFirst(envelope);

        public void CleanUp(IActorRef owner, IMessageQueue deadletters) => inner.CleanUp(owner, deadletters);

        public bool TryDequeue(out Envelope envelope)
        {
            var hasMessage = inner.TryDequeue(out envelope);
            if (envelope.Message is PoisonPill or IScheduledTellMsg { Message: PoisonPill })
                envelope = new Envelope(new HiddenPill(), envelope.Sender);
            return hasMessage;
        }
    }
}
