using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>The nodes that a process outside the cluster sends to, and whose answers it trusts. Thread-safe.</summary>
/// <param name="contacts">The configured contact points.</param>
/// <param name="patience">How long a node may leave a message unanswered before it counts as silent.</param>
internal sealed class KnownNodes(IEnumerable<NodeAddress> contacts, TimeSpan patience)
{
    private readonly Lock _lock = new();
    private readonly NewestEpoch _epoch = new();
    private readonly ContactPoints _contactPoints = new(contacts, patience, Random.Shared.Next());
    private bool _hasMissed;

    /// <inheritdoc cref="IClientTransport.Epoch"/>
    public int Epoch => _epoch.Value;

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
    public NodeAddress Choose(NodeId voter)
    {
        var isAny = voter == LockClient.AnyNode;
        lock (_lock)
        {
            _hasMissed |= !isAny && !_contactPoints.Knows(voter);
            return _contactPoints.Choose(Clock.Now, isAny ? null : voter);
        }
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

    /// <inheritdoc cref="ContactPoints.SilentFor"/>
    public IReadOnlyList<NodeAddress> SilentFor(TimeSpan time)
    {
        lock (_lock)
            return _contactPoints.SilentFor(Clock.Now, time);
    }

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
            _contactPoints.Learn(voters);
    }
}
