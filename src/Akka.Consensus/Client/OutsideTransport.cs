using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// Used outside the cluster: sends to the <c>ClientGateway</c> of the target voter, or of another one. That actor forwards messages to
/// the leader and returns the answers. Works even if that voter has not joined the cluster. Thread-safe.
/// </summary>
internal sealed class OutsideTransport(ExtendedActorSystem system, ConsensusSettings settings) : IClientTransport
{
    private readonly ConcurrentDictionary<NodeAddress, IActorRef> _gateways = new();

    /// <summary>The nodes that this process knows.</summary>
    public KnownNodes Nodes { get; } = new(settings.ContactPoints.Select(NodeAddress.Parse), settings.Client.RetryInterval);

    public int Epoch => Nodes.Epoch;

    public void Send(RoleAddress target, Packet packet, IActorRef sender) => GatewayOf(Nodes.Choose(target.Node)).Tell(packet, sender);

    public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self) => Nodes.IsAuthentic(packet, sender.Path.Address, self);

    public NodeId? Disconnected(NodeAddress address) => Nodes.Disconnected(address);

    /// <summary>Sends to another actor on any node.</summary>
    public void Send(string path, object message, IActorRef sender) =>
        system.Provider.ResolveActorRef(ActorPath.Parse(Nodes.Choose(Core.Client.LockClient.AnyNode) + path)).Tell(message, sender);

    /// <summary>The gateway of a node.</summary>
    public IActorRef GatewayOf(NodeAddress node)
    {
        if (_gateways.TryGetValue(node, out var known))
            return known;
        foreach (var gone in _gateways.Keys.Except(Nodes.All))
            _gateways.TryRemove(gone, out _);
        return _gateways[node] = system.Provider.ResolveActorRef(ActorPath.Parse(node + Peers.GatewayOf(settings.Group)));
    }
}
