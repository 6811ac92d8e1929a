using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Confirms the hand-off of a shard that stopped without processing the request: it lost its lease, could not read its remembered
/// entities, or was already stopping for a former coordinator. Akka would block that shard for <c>handoff-timeout</c>.
/// </summary>
/// <remarks>
/// The request proves that all regions have stopped routing to the shard, and an actor terminates only after its children. So Akka's own
/// conditions for the confirmation hold. It goes to the actor of that one hand-off, so a late confirmation cannot end another.
/// </remarks>
internal sealed class DroppedHandOffs : UntypedActor
{
    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Subscribe(Self, typeof(UnhandledMessage));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        // A failed connection causes dead letters too, but only a local actor's termination proves that its children have stopped.
        if (message is AllDeadLetters { Recipient: LocalActorRef shard } letter && AkkaSharding.ConfirmationOf(letter.Message) is { } reply)
            shard.WatchAsync().PipeTo(letter.Sender, success: _ => reply);
    }
}
