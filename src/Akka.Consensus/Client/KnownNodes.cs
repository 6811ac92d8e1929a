using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>The nodes that a process outside the cluster sends to, and whose answers it trusts. Thread-safe.</summary>
/// <param name="contacts">The configured contact points.</param>
/// <param name="patience">How long a node may leave a message unanswered before it counts as silent.</param>
/// <param name="group">The name of the group, or <see cref="LockClientSettings.AnyGroup"/>.</param>
/// <param name="complain">Logs an error.</param>
internal sealed class KnownNodes(IEnumerable<NodeAddress> contacts, TimeSpan patience, string group, Action<string> complain)
{
    private readonly Lock _lock = new();
    private readonly OwnGroup _group = new(complain);
    private readonly ContactPoints _contactPoints = new(contacts, patience, Random.Shared.Next());
    private readonly HashSet<NodeAddress> _foreign = [];
    private bool _hasMissed;

    /// <inheritdoc cref="IClientTransport.Epoch"/>
    public int Epoch => _group.Epoch;

    /// <inheritdoc cref="IClientTransport.Stamp"/>
    public Core.Members.Stamp? Stamp => _group.Stamp;

    /// <summary>The paths at which a node's gateway may be. There are two until a node has named its group; each node has one.</summary>
    public string[] Gateways { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); } =
        group == LockClientSettings.AnyGroup
            ? [RolePaths.GatewayOf(LockClientSettings.UsualGroup), RolePaths.AnyGateway]
            : [RolePaths.GatewayOf(group)];

    /// <summary>All known nodes.</summary>
    public IReadOnlyList<NodeAddress> All
    {
        get
        {
            lock (_lock)
                return [.. _contactPoints.All];
        }
    }

    /// <summary>Whether any node is answering.</summary>
    public bool IsAnyReachable
    {
        get
        {
            lock (_lock)
                return _contactPoints.IsAnyReachable(Clock.Now);
        }
    }

    /// <summary>The node for a message to a voter, or to <see cref="LockClient.AnyNode"/>.</summary>
    /// <returns>Null while the database has named no node.</returns>
    public NodeAddress? Choose(NodeId voter)
    {
        var isAny = voter == LockClient.AnyNode;
        lock (_lock)
        {
            _hasMissed |= !isAny && !_contactPoints.Knows(voter);
            return _contactPoints.All.Count == 0 ? null : _contactPoints.Choose(Clock.Now, isAny ? null : voter);
        }
    }

    /// <inheritdoc cref="ContactPoints.Replace"/>
    public void ReplaceContacts(IEnumerable<NodeAddress> found)
    {
        lock (_lock)
            _contactPoints.Replace(found);
    }

    /// <summary>A node of another group gets no commands, which it would carry out. Questions find out when it is ours again.</summary>
    public bool MaySend(Packet packet, NodeAddress node)
    {
        lock (_lock)
            return packet.Message is not ClientCommands || _foreign.Count == 0 || !_foreign.Contains(node);
    }

    /// <summary>Whether to take an answer that has come from a node.</summary>
    /// <remarks>
    /// An answer comes through the node that was asked, which does not say who wrote it. So this trusts the configured contact points and
    /// the voters that they name.
    /// </remarks>
    public bool IsAuthentic(Packet packet, NodeAddress node, RoleAddress self)
    {
        if (packet.IsForAnotherClient(self))
            return false;
        lock (_lock)
        {
            if (!_contactPoints.Knows(node))
                return false;
            var kinship = _group.Meet(packet, node);
            if (kinship == Kinship.Foreign)
                _foreign.Add(node);
            if (kinship != Kinship.Own)
                return false;
            _foreign.Remove(node);
            _contactPoints.Hear(node);
            if (packet.Message is Unavailable { Leader: null })
                _contactPoints.MarkLeaderless(Clock.Now, node);
            else if (packet.Message is Unavailable)
                _contactPoints.ClearLeaderless(node);
            return true;
        }
    }

    /// <inheritdoc cref="ContactPoints.Disconnected"/>
    public NodeId? Disconnected(NodeAddress node)
    {
        lock (_lock)
            return _contactPoints.Disconnected(node);
    }

    /// <summary>Whether a message since the last call was for a voter whose address is unknown: the voters may have changed.</summary>
    public bool TakeMissed() => Interlocked.Exchange(ref _hasMissed, false);

    /// <inheritdoc cref="ContactPoints.Try"/>
    public IReadOnlyList<NodeAddress> TakeSilent()
    {
        lock (_lock)
            return _contactPoints.Try(Clock.Now);
    }

    /// <summary>Updates the voters' locations from a voter's status.</summary>
    public void Learn(StatusAnswer status)
    {
        if (Gateways.Length > 1)
            Gateways = [RolePaths.GatewayOf(status.Group.Length > 0 ? status.Group : LockClientSettings.UsualGroup)];
        var voters = new Dictionary<NodeId, NodeAddress>();
        foreach (var voter in status.Voters)
        {
            if (voter.Location is { } text && NodeAddress.TryParse(text, out var place) && place.HasGlobalScope)
                voters[voter.Node] = place;
        }

        lock (_lock)
            _contactPoints.Learn(voters);
    }
}
