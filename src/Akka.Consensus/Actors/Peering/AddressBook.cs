using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Where each node runs. Cluster membership has priority. Where it does not know a node, the node's first message determines the address,
/// so the log works before a cluster exists. A node whose messages arrive is never moved, and one that leaves the cluster is not
/// forgotten. This class has no clock and does no I/O. Thread-safe.
/// </summary>
/// <param name="timeout">The election timeout.</param>
internal sealed class AddressBook(TimeSpan timeout)
{
    // Until then, an unsealed message from elsewhere does not move a node.
    private const int TimeoutsBeforeMoving = 5;

    private readonly Lock _lock = new();

    // Entries change under the lock. Each sent message reads an address, which needs none.
    private volatile ImmutableDictionary<NodeId, Entry> _entries = [];

    /// <summary>The nodes whose addresses are known, ordered by id.</summary>
    public ImmutableArray<NodeId> Nodes => [.. _entries.Keys.Order()];

    /// <summary>Their addresses.</summary>
    public IEnumerable<NodeAddress> Addresses => _entries.Values.Select(entry => entry.Address);

    /// <summary>The address of a node; null if it is unknown.</summary>
    public NodeAddress? Find(NodeId node) => EntryOf(node)?.Address;

    /// <summary>Where a node last sealed a message. Any client can join the cluster in a voter's role, so that proves nothing.</summary>
    public NodeAddress? ProvenAddressOf(NodeId node) => EntryOf(node)?.Proven;

    /// <summary>From where a message of a node was last accepted; null if none was.</summary>
    public NodeAddress? LastAddressOf(NodeId node) => EntryOf(node)?.Presence?.Address;

    /// <summary>The nodes at an address. A replaced node keeps its last address, which its successor may have now.</summary>
    public List<NodeId> NodesAt(NodeAddress address) => [.. _entries.Where(e => e.Value.Address == address).Select(e => e.Key)];

    /// <summary>Whether a node's messages arrive from another address than this one.</summary>
    public bool IsHeardElsewhere(TimeSpan now, NodeId node, NodeAddress address)
    {
        lock (_lock)
            return EntryOf(node)?.IsHeardElsewhere(now, address) == true;
    }

    /// <summary>Whether a node has left the cluster and is silent at another address, so that it can soon move to this one.</summary>
    public bool MaySoonMove(TimeSpan now, NodeId node, NodeAddress address)
    {
        lock (_lock)
            return EntryOf(node) is { IsInCluster: false } entry && entry.Address != address && !entry.IsHeardElsewhere(now, address);
    }

    /// <summary>Whether any node's messages arrive from an address.</summary>
    public bool IsHeardAt(TimeSpan now, NodeAddress address)
    {
        lock (_lock)
            return _entries.Values.Any(entry => entry.Presence?.Address == address && entry.Presence.IsRecent(now));
    }

    /// <summary>False for a node that has left the cluster and has sent nothing since.</summary>
    public bool IsPresent(TimeSpan now, NodeId node)
    {
        lock (_lock)
            return EntryOf(node) is { } entry && (entry.IsInCluster || now - entry.ConfirmedAt < timeout);
    }

    /// <summary>Whether the connection to a node was closed within the last election timeout.</summary>
    public bool IsAvoided(TimeSpan now, NodeId node)
    {
        lock (_lock)
            return now < EntryOf(node)?.AvoidedUntil;
    }

    /// <summary>Records a node's address according to cluster membership.</summary>
    public void Add(TimeSpan now, NodeId node, NodeAddress address)
    {
        lock (_lock)
        {
            var entry = EntryOf(node) ?? Create(node, address);
            if (entry.IsHeardElsewhere(now, address))
                entry.Claimed = address;
            else
                (entry.Address, entry.IsInCluster) = (address, true);
        }
    }

    /// <summary>The cluster has removed the member at an address. The node's messages may show a new one before membership does.</summary>
    public void Remove(TimeSpan now, NodeId node, NodeAddress address)
    {
        lock (_lock)
        {
            if (EntryOf(node) is not { } entry)
                return;
            if (entry.Claimed == address)
                entry.Claimed = null;
            if (entry.IsInCluster && entry.Address == address)
                (entry.IsInCluster, entry.ConfirmedAt) = (false, now);
        }
    }

    /// <summary>Records a message in the name of a node. A seal proves its address, unless the node also runs elsewhere.</summary>
    /// <returns>False if the message must be refused.</returns>
    public bool TryHear(TimeSpan now, NodeId node, NodeAddress address, bool isSealed)
    {
        lock (_lock)
        {
            var entry = EntryOf(node) ?? Create(node, address);
            if (entry.IsHeardElsewhere(now, address) || (entry.Address != address && !TryMove(now, entry, address, isSealed)))
                return false;
            if (entry.Presence?.Address != address)
                entry.Presence = new Presence(address, now, timeout);
            entry.ConfirmedAt = entry.Presence.HeardAt = now;
            if (isSealed)
                entry.Proven = address;
            return true;
        }
    }

    /// <inheritdoc cref="Presence.Refused"/>
    public RunsElsewhere? Refused(TimeSpan now, NodeId node, NodeAddress copy)
    {
        lock (_lock)
            return EntryOf(node)?.Presence?.Refused(now, copy);
    }

    /// <summary>The connection to an address was closed, so its node may be back elsewhere immediately.</summary>
    public void Disconnected(TimeSpan now, NodeAddress address)
    {
        lock (_lock)
        {
            foreach (var entry in _entries.Values)
            {
                if (entry.Presence?.Address == address)
                    entry.Presence.HeardAt = now - timeout;
                if (entry.Address == address)
                    entry.AvoidedUntil = now + timeout;
            }
        }
    }

    private bool TryMove(TimeSpan now, Entry entry, NodeAddress address, bool isSealed)
    {
        var isClaimed = entry.Claimed == address;
        var isAbandoned = !entry.IsInCluster && now - entry.ConfirmedAt >= TimeoutsBeforeMoving * timeout;
        if (!isSealed && !isClaimed && !isAbandoned)
            return false;
        (entry.Address, entry.IsInCluster) = (address, isClaimed);
        if (isClaimed)
            entry.Claimed = null;
        return true;
    }

    private Entry? EntryOf(NodeId node) => _entries.TryGetValue(node, out var entry) ? entry : null;

    private Entry Create(NodeId node, NodeAddress address)
    {
        var entry = new Entry { Address = address };
        _entries = _entries.Add(node, entry);
        return entry;
    }

    private sealed class Entry
    {
        public required NodeAddress Address { get; set; }

        /// <summary>Whether cluster membership confirms the address.</summary>
        public bool IsInCluster { get; set; }

        /// <summary>When the node last sent a message from the address, or was removed from the cluster.</summary>
        public TimeSpan ConfirmedAt { get; set; }

        /// <summary>Where cluster membership has placed the node while its messages still arrived from elsewhere.</summary>
        public NodeAddress? Claimed { get; set; }

        public NodeAddress? Proven { get; set; }

        public Presence? Presence { get; set; }

        public TimeSpan AvoidedUntil { get; set; } = TimeSpan.MinValue;

        public bool IsHeardElsewhere(TimeSpan now, NodeAddress address) =>
            Presence is { } presence && presence.Address != address && presence.IsRecent(now);
    }
}
