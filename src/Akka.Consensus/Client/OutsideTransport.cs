using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>
/// Used outside the cluster: sends to the <c>ClientGateway</c> of the target voter, or of another one. That actor forwards messages to
/// the leader and returns the answers. Works even if that voter has not joined the cluster. Thread-safe.
/// </summary>
internal sealed class OutsideTransport : IClientTransport
{
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<NodeAddress, IActorRef> _gateways = new();
    private readonly ExtendedActorSystem _system;
    private readonly string _group;
    private readonly ContactPoints _contactPoints;
    private readonly NewestEpoch _epoch = new();
    private bool _hasMissed;

    public OutsideTransport(ExtendedActorSystem system, ConsensusSettings settings)
    {
        _system = system;
        _group = settings.Group;
        _contactPoints = new ContactPoints(settings.ContactPoints.Select(NodeAddress.Parse), settings.Client.RetryInterval,
            Random.Shared.Next());
    }

    public void Send(RoleAddress target, Packet packet, IActorRef sender) =>
        GatewayOf(Choose(target.Node == LockClient.AnyNode ? null : target.Node)).Tell(packet, sender);

    /// <remarks>
    /// An answer comes through the node that was asked, which does not say who wrote it. So this trusts the configured contact points and
    /// the voters that they name.
    /// </remarks>
    public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self)
    {
        if (packet.IsForAnotherClient(self))
            return false;
        var node = sender.Path.Address;
        lock (_lock)
        {
            if (!_contactPoints.Knows(node) || !_epoch.Admits(packet))
                return false;
            _contactPoints.Hear(node);
            if (packet.Message is Unavailable { Leader: null })
                _contactPoints.MarkLeaderless(Clock.Now, node);
            else if (packet.Message is Unavailable)
                _contactPoints.ClearLeaderless(node);
            return true;
        }
    }

    public NodeId? Disconnected(NodeAddress address)
    {
        lock (_lock)
            return _contactPoints.Disconnected(address);
    }

    public int Epoch => _epoch.Value;

    /// <summary>Whether any node is answering.</summary>
    public bool IsAnyReachable
    {
        get
        {
            lock (_lock)
                return _contactPoints.IsAnyReachable(Clock.Now);
        }
    }

    /// <summary>Whether a message since the last call was for a node whose address is unknown: the voters may have changed.</summary>
    public bool TakeMissed() => Interlocked.Exchange(ref _hasMissed, false);

    /// <summary>Sends to all known nodes.</summary>
    public void SendToAll(Packet packet, IActorRef sender)
    {
        IReadOnlyList<NodeAddress> all;
        lock (_lock)
            all = [.. _contactPoints.All];
        foreach (var node in all)
            GatewayOf(node).Tell(packet, sender);
    }

    /// <summary>Sends to the nodes that are silent, or that nothing was sent to yet, if another attempt is due.</summary>
    public void SendToSilent(Packet packet, IActorRef sender)
    {
        IReadOnlyList<NodeAddress> silent;
        lock (_lock)
            silent = _contactPoints.Try(Clock.Now);
        foreach (var node in silent)
            GatewayOf(node).Tell(packet, sender);
    }

    /// <summary>Sends to another actor on any node.</summary>
    public void Send(string path, object message, IActorRef sender) =>
        _system.Provider.ResolveActorRef(ActorPath.Parse(Choose(target: null) + path)).Tell(message, sender);

    /// <summary>Updates the voters' locations from a voter's status.</summary>
    public void Learn(StatusAnswer status)
    {
        var voters = new Dictionary<NodeId, NodeAddress>();
        foreach (var voter in status.Voters)
        {
            if (voter.Location is { } text && NodeAddress.TryParse(text, out var place) && place.HasGlobalScope)
                voters[voter.Node] = place;
        }

        lock (_lock)
        {
            _contactPoints.Learn(voters);
            foreach (var gone in _gateways.Keys.Where(d => !_contactPoints.Knows(d)).ToList())
                _gateways.TryRemove(gone, out _);
        }
    }

    private NodeAddress Choose(NodeId? target)
    {
        lock (_lock)
        {
            _hasMissed |= target is { } voter && !_contactPoints.Knows(voter);
            return _contactPoints.Choose(Clock.Now, target);
        }
    }

    private IActorRef GatewayOf(NodeAddress node) =>
        _gateways.GetOrAdd(node, n => _system.Provider.ResolveActorRef(ActorPath.Parse(n + Peers.GatewayOf(_group))));
}
