using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Client;

/// <summary>Used by members of the cluster: sends directly to the target node, or takes a <see cref="Detour"/>. Thread-safe.</summary>
internal sealed class MemberTransport(Peers peers, ConsensusSettings settings, Action<string> complain) : IClientTransport
{
    private readonly OwnGroup _group = new(complain);
    private readonly Detour _detour = new(settings.Client.RetryInterval);
    private readonly Lock _lock = new();

    public NodeId? LocalLearner => peers.OwnLearner;

    public Core.Members.Stamp? Stamp => _group.Stamp;

    public void Send(RoleAddress target, Packet packet, IActorRef sender)
    {
        NodeId? relay;
        lock (_lock)
            relay = target.Role == Role.Proposer ? _detour.Route(Clock.Now, target.Node, packet.Message) : null;
        var node = relay ?? target.Node;
        var role = relay is null ? target.Role : RolePaths.Gateway;
        if (node != LockClient.AnyNode && peers.Find(node, role) is { } meant)
            meant.Tell(packet.For(target with { Name = node.Value }), sender);
        else
            peers.Any(role)?.Tell(packet.For(target with { Name = "" }), sender);
    }

    public bool IsAuthentic(Packet packet, IActorRef sender, RoleAddress self)
    {
        var isRelayed = !packet.IsFromHere && sender.Path.Parent?.Name == ClientGateway.Name;
        var relay = isRelayed ? peers.VoterAt(sender.Path.Address) : null;
        var isAuthentic = isRelayed
            ? relay is not null && IsOwnAnswer(packet, self)
            : peers.Senders.OriginOf(packet, sender, self) is Origin.OwnNode or Origin.ItsVoter;
        if (!isAuthentic || IsPremature(packet) || !_group.Admits(packet, sender.Path.Address))
            return false;
        lock (_lock)
            _detour.Answered(Clock.Now, packet.Message, relay == packet.From.Node ? null : relay);
        return true;
    }

    public NodeId? Disconnected(Address address) => peers.Disconnected(address);

    /// <summary>A restored node outside this cluster is followed at once, because it finds the cluster by the members' locks.</summary>
    private bool IsPremature(Packet packet) => packet is { Stamp.IsProvisional: true, IsFromHere: false }
        && packet.Stamp.IsPrematureFor(Stamp) && peers.Joined.Contains(packet.From.Node);

    /// <summary>A relayed answer does not come from its voter's address, so <see cref="Senders.OriginOf"/> must not see it.</summary>
    private bool IsOwnAnswer(Packet packet, RoleAddress self) =>
        !packet.IsForAnotherClient(self) && (packet.IsSealed ? packet.IsFor(self) : !settings.HasGroupKey);
}
