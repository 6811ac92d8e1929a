using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Replication.Wire;

namespace Akka.Consensus.Replication.Copies;

/// <summary>Finds the copies of a map, which are on the voters. Thread-safe.</summary>
/// <param name="system">The ActorSystem.</param>
/// <param name="consensus">Where the voters are.</param>
/// <param name="actorName">The name of the actor of a copy, below <c>/system</c>.</param>
internal sealed class CopyPlaces(ExtendedActorSystem system, Consensus consensus, string actorName)
{
    /// <summary>
    /// The ids of the nodes that have a copy, in order. A member that has no configured voters learns them from the cluster.
    /// </summary>
    public ImmutableArray<string> Nodes => [.. consensus.Peers.Founders.Select(m => m.Value)];

    /// <summary>The end of this process's ActorSystem. After it no copy can be reached.</summary>
    public SystemTermination Termination { get; } = new(system.WhenTerminated);

    /// <summary>The copy of a node; null if nobody knows where the node is.</summary>
    public IActorRef? Find(string node)
    {
        var address = node == consensus.Settings.NodeId.Value ? system.Provider.DefaultAddress : consensus.Peers.Find(new NodeId(node));
        return address is null ? null : system.Provider.ResolveActorRef(ActorPath.Parse($"{address}/system/{actorName}"));
    }

    /// <summary>The message with its receiver. Whoever captures it, sealed, cannot replay it to another copy or map.</summary>
    public MapMessage For(string node, MapMessage message)
    {
        var addressed = message.Clone();
        addressed.To = NameOf(node);
        return addressed;
    }

    /// <summary>Sends to the copy of a node. The message may be lost.</summary>
    public void Send(string node, MapMessage message, IActorRef sender) => Find(node)?.Tell(For(node, message), sender);

    /// <summary>
    /// Whether a message is not meant for another copy, and comes from where it says: from that node's copy or, if it names none, from a
    /// member of the cluster. Akka.Remote believes the address that a process gives for itself: with <c>akka.consensus.group-key</c> only
    /// members can write messages.
    /// </summary>
    public bool Accepts(MapMessage message, IActorRef sender)
    {
        if (message.To.Length > 0 && message.To != NameOf(consensus.Settings.NodeId.Value))
            return false;
        var address = sender.Path.Address;
        return address.HasLocalScope || address == system.Provider.DefaultAddress || (message.From.Length > 0
            ? consensus.Peers.Find(new NodeId(message.From)) == address
            : consensus.Peers.Members.Concat(consensus.Peers.Places).Contains(address));
    }

    private string NameOf(string node) => $"{node}/{actorName}";
}
