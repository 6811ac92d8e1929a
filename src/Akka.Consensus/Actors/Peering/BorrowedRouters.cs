using System.Collections.Concurrent;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Actors.Peering;

/// <summary>The nodes that run in this process on borrowed seats. They share its address and its inlets. Thread-safe.</summary>
internal sealed class BorrowedRouters
{
    // By the seat's name, which bounds the table. An entry outlasts its loan, because other nodes keep sending to this address.
    private readonly ConcurrentDictionary<string, (NodeId Id, Router? Router)> _seats = new();
    private volatile bool _isUsed;

    public IEnumerable<Router> Running => _isUsed ? _seats.Values.Select(seat => seat.Router).OfType<Router>() : [];

    public void Add(NodeId node, Router router) => (_seats[NodeName.Of(node)], _isUsed) = ((node, router), true);

    public void Remove(NodeId node, Router router) => _seats.TryUpdate(NodeName.Of(node), (node, null), (node, router));

    /// <summary>Null unless the node runs here.</summary>
    public Router? Find(NodeId node) => EntryOf(node)?.Router;

    /// <summary>Whether a message is for a node that runs here, or has.</summary>
    /// <param name="message">What has arrived at an inlet.</param>
    /// <param name="router">That node's router; null if it has stopped.</param>
    public bool IsAddressed(object message, out Router? router)
    {
        var entry = message is Packet packet && (packet.ToNode ?? packet.To?.Node) is { } node ? EntryOf(node) : null;
        router = entry?.Router;
        return entry is not null;
    }

    private (NodeId Id, Router? Router)? EntryOf(NodeId node) =>
        _isUsed && _seats.TryGetValue(NodeName.Of(node), out var entry) && entry.Id == node ? entry : null;
}
