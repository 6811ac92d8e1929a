using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Event;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// Sends the messages of one node's roles to the actors behind their targets. Drops a message if its target is unknown: the cores tolerate
/// message loss. While the hold on the journal is not confirmed, nothing leaves the node, because another process may have changed the
/// journal. Thread-safe.
/// </summary>
/// <param name="self">This node's id.</param>
/// <param name="peers">The voters' addresses.</param>
/// <param name="hold">The hold on this node's journal.</param>
internal sealed class Router(NodeId self, Peers peers, JournalHold hold)
{
    /// <summary>
    /// The maximum number of clients to remember: four for each possible session, because clients that only send queries have none.
    /// </summary>
    public static readonly int MaxClients = 4 * TableLimits.Standard.Sessions;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    // A client that sends to this node does so more often than this.
    private static readonly TimeSpan ClientMovedAfter = TimeSpan.FromSeconds(1.5);

    private readonly IActorRef?[] _local = new IActorRef?[Enum.GetValues<Role>().Length];

    // A fixed number of locks: Count takes all of them, and is read for each new client.
    private readonly ConcurrentDictionary<string, (IActorRef Reference, TimeSpan At)> _clients = new(concurrencyLevel: 4, 32);

    private long _followingSince = long.MaxValue;

    public NodeId Node => self;

    /// <summary>This node's group. A node on a borrowed seat has its own.</summary>
    public GroupIdentity Identity { get; init; } = peers.Identity;

    /// <summary>Checks the messages for this node.</summary>
    public Senders Senders { get; init; } = peers.Senders;

    /// <summary>The present incarnation of this node's <see cref="Actors.Group"/>.</summary>
    public IActorRef? Group { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The present incarnation of this node's <see cref="ClientGateway"/>.</summary>
    public IActorRef? Gateway { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The leader has changed, or this node has begun or stopped to serve as the leader.</summary>
    public void ReportLeaderChange(bool leads) => Volatile.Write(ref _followingSince, leads ? long.MaxValue : Clock.Now.Ticks);

    /// <summary>The actor of this node's role; null if it is not running.</summary>
    public IActorRef? Local(Role role) => Volatile.Read(ref _local[(int)role]);

    /// <summary>Registers the actor of a started role.</summary>
    public void Add(Role role, IActorRef reference) => Volatile.Write(ref _local[(int)role], reference);

    /// <summary>Removes the actor of a stopped role, unless its successor is already registered.</summary>
    public void Remove(Role role, IActorRef reference) => Interlocked.CompareExchange(ref _local[(int)role], null, reference);

    /// <summary>
    /// Whether a role may receive a message: its claimed sender must match its origin, and must be allowed to send this kind of message.
    /// </summary>
    public bool Authorizes(Packet packet, IActorRef sender, RoleAddress role) =>
        SenderCheck.Passes(packet.From, Senders.OriginOf(packet, sender, role), packet.Message);

    /// <summary>Whether a message is a voter's answer to a client.</summary>
    public bool IsAnswer(Packet packet, IActorRef sender) =>
        Senders.OriginOf(packet, sender, new RoleAddress(Role.Client, "")) is Origin.OwnNode or Origin.ItsVoter;

    /// <summary>
    /// Whether the gateway may serve a client. Unlike the roles, it serves the members of an unconfirmed cluster if none was found to be
    /// foreign: an older member may need a response to finish its own check, for which this node waits.
    /// </summary>
    public bool MayRelayFor(IActorRef client) => Identity.IsClusterUndisputed || MayServe(client);

    /// <summary>Remembers the client that sent a message, so that it can be answered.</summary>
    public void Learn(Packet packet, IActorRef sender)
    {
        if (packet.Message is not ClientMessage { Client.Value: var name })
            return;
        if (!_clients.ContainsKey(name) && _clients.Count >= MaxClients)
            ForgetOlderHalf();
        _clients[name] = (sender, Clock.Now);
    }

    /// <summary>Sends a message from a core of this node. A forwarded client message keeps the client as its sender.</summary>
    public void Send(RoleAddress from, IActorRef fromReference, RoleAddress to, IMessage message)
    {
        var stamp = to.Role == Role.Client ? Identity.StampForClients : Identity.Stamp;
        if ((message is SessionAnswers && IsLeftToLeader(to)) || !(IsOwn(to) || (MaySend && stamp is not null)))
            return;
        var sender = message is ClientMessage passedOn && _clients.TryGetValue(passedOn.Client.Value, out var client)
            ? client.Reference
            : fromReference;
        var packet = new Packet(from, message is StatusAnswer status ? Locate(status) : message, to) { Stamp = stamp };
        if (to.Role == Role.Participant)
            peers.Participants.Send(to.Name, packet, sender);
        else if (message is Hello && to.Node == Roster.Everyone)
            Broadcast(packet.For(to with { Name = "" }), sender);
        else
            Find(to)?.Tell(packet, sender);
    }

    /// <summary>Tells the sender of a refused message if it is a second process with the id of a node that runs.</summary>
    /// <returns>Whether it is.</returns>
    public bool RefusesCopy(Packet packet, IActorRef sender, ILoggingAdapter log)
    {
        var (node, place) = (packet.From.Node, sender.Path.Address);
        if (!Senders.IsOfCopy(packet, place, out var notice))
            return false;
        if (notice is null || Local(Role.Proposer) is not { } proposer)
            return true;
        log.Warning("{0} is refused at {1}, because it is already running at {2}. "
            + "One of the two was started on a copy of the data directory.", node, place,
            notice.Location);
        var told = new Packet(RoleAddress.Proposer(self), notice) { Stamp = Identity.Stamp };
        peers.Routes.At(place, Role.Proposer).Tell(told.Local().For(RoleAddress.Proposer(node)), proposer);
        return true;
    }

    /// <summary>Forgets the clients that have been silent for so long that their sessions must have expired.</summary>
    public void ForgetSilentClients()
    {
        var now = Clock.Now;
        foreach (var (name, client) in _clients)
        {
            if (now - client.At > IdleTimeout)
                _clients.TryRemove(name, out _);
        }
    }

    // A forgotten client is known again with its next message. If new clients were refused instead, invented names could lock them out.
    private void ForgetOlderHalf()
    {
        foreach (var client in _clients.ToArray().OrderBy(c => c.Value.At).Take(MaxClients / 2))
            _clients.TryRemove(client);
    }

    private void Broadcast(Packet packet, IActorRef sender)
    {
        foreach (var address in peers.Discovery.Candidates)
            peers.Routes.At(address, packet.To!.Value.Role).Tell(packet, sender);
        foreach (var borrowed in peers.Borrowed.Running.Where(router => router != this))
            borrowed.Local(packet.To!.Value.Role)?.Tell(packet, sender);
    }

    private IActorRef? Find(RoleAddress to)
    {
        if (to.Role == Role.Client)
            return _clients.TryGetValue(to.Name, out var client) && MayServe(client.Reference) ? client.Reference : null;
        return IsOwn(to) ? Local(to.Role) : peers.Find(to);
    }

    /// <summary>
    /// Every learner answers the clients that its node knows, and a client's first message goes to any node. Once the client has moved to
    /// the leader, a follower would only repeat each of the leader's answers. A client from before the last change of leader is still
    /// answered: the new leader may not know it yet.
    /// </summary>
    private bool IsLeftToLeader(RoleAddress to) => _clients.TryGetValue(to.Name, out var client)
        && client.At.Ticks >= Volatile.Read(ref _followingSince) && Clock.Now - client.At > ClientMovedAfter;

    private bool MayServe(IActorRef client) => Identity.MayServeMembers || !peers.Members.Contains(client.Path.Address);

    private bool MaySend => hold.IsConfirmed && !peers.Routes.IsSilent;

    private bool IsOwn(RoleAddress to) => to.Role is not (Role.Client or Role.Participant) && to.Node == self;

    private StatusAnswer Locate(StatusAnswer status) => status with
    {
        Voters = [.. status.Voters.Select(peers.Describe)],
        Group = peers.Group,
        HasJoined = peers.HasJoined,
        ForeignMembers = Identity.Foreign.Recent,
        TransactionProblems = peers.TransactionProblems.Recent,
        DatabaseProblem = peers.Database.FindProblem(self),
    };
}
