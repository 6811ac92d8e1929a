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
internal sealed class OutsideTransport : IClientTransport
{
    private readonly ConcurrentDictionary<NodeAddress, IActorRef> _gateways = new();
    private readonly ExtendedActorSystem _system;
    private readonly string _gateway;

    public OutsideTransport(ExtendedActorSystem system, ConsensusSettings settings)
    {
        (_system, _gateway) = (system, Peers.GatewayOf(settings.Group));
        Nodes = new KnownNodes(settings.ContactPoints.Select(NodeAddress.Parse), settings.Client.RetryInterval);
        var config = system.Settings.Config;
        Spares = SilentConnections.AreClosedSoon(config) || config.GetString("akka.remote.dot-netty.tcp.byte-order") == "big-endian"
            ? null
            : new SpareConnections(_gateway, GatewayOf);
    }

    /// <summary>The nodes that this process knows.</summary>
    public KnownNodes Nodes { get; }

    /// <summary>Null if Akka.Remote itself replaces a dead connection in time, or uses frames that ours do not.</summary>
    public SpareConnections? Spares { get; }

    public int Epoch => Nodes.Epoch;

    public void Send(RoleAddress target, Packet packet, IActorRef sender) => Send(Nodes.Choose(target.Node), packet, sender);

    /// <summary>Sends to the gateway of a node.</summary>
    public void Send(NodeAddress node, Packet packet, IActorRef sender)
    {
        if (Spares?.Send(node, packet, sender) != true)
            GatewayOf(node).Tell(packet, sender);
    }

    public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self) => Nodes.IsAuthentic(packet, sender.Path.Address, self);

    public NodeId? Disconnected(NodeAddress address) => Nodes.Disconnected(address);

    /// <summary>Sends to another actor on any node.</summary>
    public void Send(string path, object message, IActorRef sender) =>
        _system.Provider.ResolveActorRef(ActorPath.Parse(Nodes.Choose(Core.Client.LockClient.AnyNode) + path)).Tell(message, sender);

    /// <summary>The gateway of a node.</summary>
    public IActorRef GatewayOf(NodeAddress node)
    {
        if (_gateways.TryGetValue(node, out var known))
            return known;
        foreach (var gone in _gateways.Keys.Except(Nodes.All))
            _gateways.TryRemove(gone, out _);
        return _gateways[node] = _system.Provider.ResolveActorRef(ActorPath.Parse(node + _gateway));
    }
}
