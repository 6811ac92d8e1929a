using System.Collections.Concurrent;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>Finds the nodes that answer only through Akka.Remote, because they have <c>use-passive-connections = off</c>.</summary>
/// <remarks>
/// Their handshake does not say so, and a node that still starts is just as mute. So a mute node is asked to answer at the ActorSystem's
/// address. Until it does, the application's remoting is not used. Only <see cref="Covers"/> and <see cref="End"/> are thread-safe.
/// </remarks>
internal sealed class Bypass(Connections connections, KnownNodes nodes, NodeAddress self)
{
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(1);

    // Outlives an association: finding it out again after an outage would take time that a session may not have.
    private readonly ConcurrentDictionary<NodeAddress, bool> _covered = new();
    private TimeSpan _askAt;

    /// <summary>Whether messages to a node go through Akka.Remote.</summary>
    public bool Covers(NodeAddress node) => _covered.ContainsKey(node);

    /// <summary>A node has answered over the client's own connection.</summary>
    public void End(NodeAddress node) => _covered.TryRemove(node, out _);

    /// <summary>Asks the mute nodes, if that is due.</summary>
    /// <param name="path">The actor that passes the answers to <see cref="Hear"/>.</param>
    public void Tick(string path)
    {
        if (Clock.Now < _askAt)
            return;
        var known = nodes.All;
        foreach (var (gone, _) in _covered.Where(covered => !known.Contains(covered.Key)))
            End(gone);
        foreach (var node in known.Where(node => !Covers(node) && IsMute(node)))
        {
            _askAt = Clock.Now + AskInterval;
            Ask(node, self + path);
        }
    }

    /// <summary>A node has answered the actor at a path. If it is still mute, the answer came through Akka.Remote.</summary>
    public void Hear(NodeAddress node, string path)
    {
        // Once on each association. A node that was only slow, or has another setting now, answers this and so ends its bypass.
        if (Covers(node) ? connections.Find(node) is null : IsMute(node) && _covered.TryAdd(node, true))
            Ask(node, path);
    }

    private bool IsMute(NodeAddress node) => connections.Find(node) is { IsMute: true };

    // Under a new name, for which the node knows no other way back.
    private void Ask(NodeAddress node, string sender)
    {
        var (name, secret) = ClientName.New();
        var question = new Packet(RoleAddress.Client(name), new StatusQuery(name, 1) { Secret = secret });
        foreach (var gateway in nodes.Gateways)
            connections.Send(node, question, sender, gateway);
    }
}
