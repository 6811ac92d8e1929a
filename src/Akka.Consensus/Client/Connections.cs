using System.Collections.Concurrent;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tls;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>A client's own <see cref="Association"/> with each node that it sends to. Thread-safe.</summary>
/// <param name="tls">Null for no encryption.</param>
/// <param name="post">Takes each <see cref="Received"/> and <see cref="AssociationEnded"/>.</param>
internal sealed class Connections(TlsHandshake? tls, Action<object> post)
{
    private static readonly TimeSpan ReconnectAfter = TimeSpan.FromMilliseconds(200);

    // A node that hangs uses up all of it. The process has had its answers by then.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<NodeAddress, Association> _associations = new();
    private readonly ConcurrentDictionary<NodeAddress, Association> _previous = new();
    private bool _isClosed;

    /// <inheritdoc cref="Association.Send"/>
    public void Send(NodeAddress node, Packet packet, string sender, string recipient) =>
        (_associations.TryGetValue(node, out var known) ? known : Open(node))?.Send(packet, sender, recipient);

    /// <summary>The association with a node; null if the next message opens one.</summary>
    public Association? Find(NodeAddress node) => _associations.GetValueOrDefault(node);

    /// <summary>Keeps the connections alive, and makes room for new ones where they have ended.</summary>
    /// <param name="known">The nodes that are still of interest.</param>
    public void Tick(IReadOnlyCollection<NodeAddress> known)
    {
        foreach (var (node, association) in _associations)
        {
            if (association.EndedAt is not { } endedAt)
                association.Tick();
            else if (Clock.Now - endedAt >= ReconnectAfter && _associations.TryRemove(node, out _))
                _previous[node] = association;
        }

        foreach (var (node, _) in _previous.Where(p => !known.Contains(p.Key)))
            _previous.TryRemove(node, out _);
    }

    /// <summary>Why a node does not answer, for a person; null if it has answered on its present connection.</summary>
    public string? FindProblem(NodeAddress node) =>
        _associations.GetValueOrDefault(node) is { } present && (present.IsSettled || !_previous.ContainsKey(node))
            ? present.Problem
            : _previous.GetValueOrDefault(node)?.Problem;

    /// <summary>Announces the end to each node, and waits briefly until they have closed. Then the process may exit.</summary>
    public void Close()
    {
        lock (_lock)
            _isClosed = true;
        Task.WaitAll([.. _associations.Values.Select(association => association.CloseAsync())], CloseTimeout);
    }

    private Association? Open(NodeAddress node)
    {
        lock (_lock)
        {
            if (_associations.TryGetValue(node, out var association) || _isClosed)
                return association;
            association = _associations[node] = new Association(node, tls?.Covers(node) == true ? tls : null, post);
            association.Start();
            return association;
        }
    }
}
