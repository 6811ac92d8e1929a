using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Confirms the hand-off of a shard that stopped before it processed the request: it lost its lease, or could not read its remembered
/// entities. Akka would block that shard for <c>handoff-timeout</c>.
/// </summary>
/// <remarks>
/// The request proves that all regions have stopped routing to the shard, and an actor terminates only after its children. So Akka's own
/// conditions for the confirmation hold. It goes to the actor of that one hand-off, so a late confirmation cannot end another.
/// </remarks>
internal sealed class DroppedHandOffs : UntypedActor
{
    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        // A failed connection and a full mailbox cause dead letters too, and their recipients may still run.
        if (message is DeadLetter { Recipient: LocalActorRef { Cell.IsTerminated: true } } letter
            && AkkaSharding.ConfirmationOf(letter.Message) is { } confirmation)
            letter.Sender.Tell(confirmation, ActorRefs.NoSender);
    }
}
