using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Client;

/// <summary>
/// Finds the voters for a process outside the cluster. Asks all known nodes until one answers; then one at a time, and also those that are
/// silent. Not thread-safe.
/// </summary>
/// <param name="nodes">Learns what the nodes answer.</param>
/// <param name="send">Sends to the gateway of a node.</param>
internal sealed class VoterSearch(KnownNodes nodes, Action<NodeAddress, Packet> send)
{
    /// <summary>The time between two ticks. Short, so that a client that starts before the cluster finds it soon.</summary>
    public static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(200);

    // Voters seldom move, and the client's other messages show which of them answer.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    private readonly (ClientId Name, ClientSecret Secret) _id = ClientName.New();
    private TimeSpan _refreshAt;
    private long _last;

    /// <summary>Asks the nodes that are due. Call it at the start too.</summary>
    public void Tick()
    {
        if (!nodes.IsAnyReachable)
        {
            Ask(nodes.All);
        }
        else if (nodes.TakeMissed() || Clock.Now >= _refreshAt)
        {
            _refreshAt = Clock.Now + RefreshInterval;
            Ask([nodes.Choose(LockClient.AnyNode)!, .. nodes.TakeSilent()]);
        }
    }

    /// <summary>Takes the answer of a node.</summary>
    public void Receive(Packet packet, NodeAddress from)
    {
        if (packet.Message is not StatusAnswer status || !nodes.IsAuthentic(packet, from, RoleAddress.Client(_id.Name)))
            return;
        nodes.Learn(status);
        Ask(nodes.TakeSilent());
    }

    private void Ask(IReadOnlyList<NodeAddress> some)
    {
        var question = new Packet(RoleAddress.Client(_id.Name), new StatusQuery(_id.Name, ++_last) { Secret = _id.Secret });
        foreach (var node in some)
            send(node, question);
    }
}
