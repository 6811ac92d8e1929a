using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// The client's own connections to the nodes that do not answer through Akka.Remote. By default Akka keeps a dead connection for two
/// minutes, which is longer than a session lives. The client must not close that connection or shorten its timeout: it also carries the
/// application's messages, and its peer may only be paused. Thread-safe.
/// </summary>
/// <param name="gateway">The path of a node's gateway, without an address.</param>
/// <param name="gatewayOf">Returns a node's gateway, which is named as the sender of its answers.</param>
internal sealed class SpareConnections(string gateway, Func<NodeAddress, IActorRef> gatewayOf)
{
    /// <summary>How long a node may be silent before a connection is opened, and the time between two attempts.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    // With Akka's TLS or a transport adapter, a node would not understand a plain connection.
    private const string PlainProtocol = "akka.tcp";

    private readonly ConcurrentDictionary<NodeAddress, Spare> _spares = new();

    // By path. They are the few actors of the client, and live as long as it does.
    private readonly ConcurrentDictionary<string, IActorRef> _senders = new(StringComparer.Ordinal);

    /// <summary>Sends a message by the connection to a node, if there is one.</summary>
    /// <returns>Whether that connection is known to work. If not, the caller sends through Akka.Remote too.</returns>
    public bool Send(NodeAddress node, Packet packet, IActorRef sender)
    {
        if (!_spares.TryGetValue(node, out var spare) || spare.Association.EndedAt is not null)
            return false;
        var path = sender.Path.ToStringWithoutAddress();
        _senders[path] = sender;
        spare.Association.Send(packet, path, gateway);
        return spare.HasAnswered;
    }

    /// <summary>Keeps the connections alive, and opens one to each silent node. Only one thread may call this.</summary>
    public void Tick(IEnumerable<NodeAddress> silent)
    {
        foreach (var (node, spare) in _spares)
        {
            spare.Association.Tick();
            if (Clock.Now - spare.Association.EndedAt >= Patience)
                _spares.TryRemove(node, out _);
        }

        foreach (var node in silent.Where(node => node.Protocol == PlainProtocol && !_spares.ContainsKey(node)))
            (_spares[node] = new Spare(node, this)).Association.Start();
    }

    /// <summary>Tells the nodes that this process is gone.</summary>
    public void Close()
    {
        foreach (var spare in _spares.Values)
            _ = spare.Association.CloseAsync();
    }

    private void Deliver(Received received)
    {
        if (ActorPath.TryParse(received.Recipient, out var path) && _senders.TryGetValue(path.ToStringWithoutAddress(), out var actor))
            actor.Tell(received.Packet, gatewayOf(received.From));
    }

    private sealed class Spare
    {
        private volatile bool _hasAnswered;

        public Spare(NodeAddress node, SpareConnections owner) => Association = new Association(node, tls: null, message =>
        {
            if (message is not Received received)
                return;
            _hasAnswered = true;
            owner.Deliver(received);
        });

        public Association Association { get; }

        public bool HasAnswered => _hasAnswered;
    }
}
