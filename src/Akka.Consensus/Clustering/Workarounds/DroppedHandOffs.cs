using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Clustering.Workarounds;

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
    /// <summary>Call this before a shard is stopped with its children, one of which may owe the confirmation.</summary>
    public static void BeforeStop(IActorRef shard)
    {
        if (ShardingProtocol.RequesterOf(shard) is { } requester)
            _ = Task.Run(() => ConfirmAsync(shard, AkkaSharding.IdOf(shard), requester));
    }

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
        Context.System.EventStream.Subscribe(Self, typeof(UnhandledMessage));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        // A failed connection causes dead letters too, but only a local actor's termination proves that its children have stopped.
        if (message is AllDeadLetters { Recipient: LocalActorRef shard } letter && ShardingProtocol.ShardIn(letter.Message) is { } id)
            _ = ConfirmAsync(shard, id, letter.Sender);
    }

    private static Task ConfirmAsync(IActorRef shard, string id, IActorRef requester) =>
        shard.WatchAsync().PipeTo(requester, success: _ => ShardingProtocol.ShardStopped(id));
}
