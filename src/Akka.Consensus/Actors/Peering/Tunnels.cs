using Akka.Actor;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Return paths to clients that use a gateway. Another node sends its answer to a tunnel, a child actor on this node, which forwards it to
/// the client. So a client can be served if it reaches only one node and not the leader, and if no node can connect to it. Not thread-safe:
/// used by one actor.
/// </summary>
/// <param name="context">The context of the owning actor, the parent of the tunnels.</param>
/// <param name="most">The maximum number of tunnels. At the limit the older half is stopped, as in <see cref="Router"/>.</param>
/// <param name="passes">Returns whether a message from a given sender may be forwarded to the client.</param>
internal sealed class Tunnels(IActorContext context, int most, Func<Packet, IActorRef, bool> passes)
{
    /// <summary>The time between two calls of <see cref="Sweep"/>.</summary>
    public static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(30);

    // A session expires before its client has been silent at a node for this long: see Router.
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<IActorRef, (IActorRef Tunnel, TimeSpan UsedAt)> _tunnels = [];

    /// <summary>The return path to a client. A client in this process is its own return path.</summary>
    /// <param name="client">The client.</param>
    /// <param name="isMember">Whether it has the group key. It then accepts only sealed answers.</param>
    public IActorRef To(IActorRef client, bool isMember = false)
    {
        if (!client.IsRemote())
            return client;
        if (_tunnels.TryGetValue(client, out var known))
            return Use(client, known.Tunnel);
        if (_tunnels.Count >= most)
            Stop(_tunnels.OrderBy(t => t.Value.UsedAt).Take((most + 1) / 2).Select(t => t.Key));
        var through = passes;

        // In this order, because Akka's Deploy.Local erases a dispatcher that is already set.
        var props = Props.Create(() => new Tunnel(client, through, isMember)).WithDeploy(Deploy.Local);
        return Use(client, context.ActorOf(props.WithDispatcher("akka.consensus.dispatcher")));
    }

    /// <summary>Stops the tunnels of clients that have been silent for a minute.</summary>
    public void Sweep() => Stop(_tunnels.Where(t => Clock.Now - t.Value.UsedAt > IdleTimeout).Select(t => t.Key));

    private void Stop(IEnumerable<IActorRef> clients)
    {
        foreach (var client in clients.ToList())
        {
            context.Stop(_tunnels[client].Tunnel);
            _tunnels.Remove(client);
        }
    }

    private IActorRef Use(IActorRef client, IActorRef tunnel)
    {
        _tunnels[client] = (tunnel, Clock.Now);
        return tunnel;
    }

    private sealed class Tunnel(IActorRef client, Func<Packet, IActorRef, bool> passes, bool isMember) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Packet packet && passes(packet, Sender))
                client.Tell(isMember ? packet : packet.ForOutside(), Self);
            else
                Unhandled(message);
        }
    }
}
