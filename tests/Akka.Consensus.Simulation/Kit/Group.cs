using System.Runtime.InteropServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Roles and clients that find one another by their addresses, as those of one group of voters do. A node may have roles of several groups:
/// these have the same addresses, and nothing to do with one another but that they share the node.
/// </summary>
/// <param name="world">Where it lives.</param>
/// <param name="name">For people, where there are several; else empty.</param>
internal sealed class Group(World world, string name = "")
{
    private readonly Dictionary<RoleAddress, IRecipient> _recipients = [];
    private readonly List<Group> _joined = [];
    private readonly Dictionary<(int From, Type Kind), (RoleAddress Sender, IMessage Sent, IMessage? Read)> _lastPassed = [];

    public World World => world;

    public string Name => name;

    /// <summary>Those who watch it.</summary>
    public Observers Observers { get; } = new();

    /// <summary>How often a role that is calm is woken up, as its shell does it.</summary>
    public TimeSpan SlowTickInterval { get; set; } = new GroupSettings().ElectionTimeout / 4;

    /// <summary>How many bytes of items a message may have that has more than one.</summary>
    public ItemLimits ItemLimits { get; init; } = ItemLimits.Frame;

    /// <summary>Whether roles may come to know of somebody who has no address here: what is for him is dropped.</summary>
    public bool HasStrangers { get; init; }

    /// <summary>Gives a node a role. Only before it starts.</summary>
    /// <param name="node">The node.</param>
    /// <param name="address">Where others find it. It may bear another name than the node.</param>
    /// <param name="create">Makes the core for each of its lives.</param>
    /// <param name="tell">The application: called for each outcome that the core tells. It may call the core in turn.</param>
    /// <param name="hasJournal">Whether it ever writes anything.</param>
    public RoleHost Add(Node node, RoleAddress address, Func<IRole> create, Action<IOutcome>? tell = null, bool hasJournal = true)
    {
        var role = new RoleHost(this, node, address, create, tell ?? (_ => { })) { HasJournal = hasJournal };
        node.Add(role);
        _recipients.Add(address, role);
        return role;
    }

    /// <summary>
    /// From now on the roles of both find one another as well, where they have none of their own at an address: what is one group of voters
    /// may have parts with observers of their own.
    /// </summary>
    public void Join(Group other)
    {
        _joined.Add(other);
        other._joined.Add(this);
    }

    /// <summary>A client is found at its address from now on, in the place of one that had it before.</summary>
    public void Add(RoleAddress address, IRecipient client) => _recipients[address] = client;

    public RoleHost Role(RoleAddress address) => (RoleHost)_recipients[address];

    /// <summary>Who has an address; null if nobody does.</summary>
    public IRecipient? Find(RoleAddress address)
    {
        if (_recipients.TryGetValue(address, out var own))
            return own;
        foreach (var other in _joined)
        {
            if (other._recipients.TryGetValue(address, out var found))
                return found;
        }

        return null;
    }

    /// <summary>A role sends. A shell that knows no way to a client drops what is for it.</summary>
    public void Send(RoleHost from, RoleAddress to, IMessage message)
    {
        world.Trace.Sent(from.Address, to, message, name);
        if (Find(to) is not { } target)
        {
            if (!HasStrangers)
                throw new ViolationException("address", $"{from.Name} sends {TraceFormat.Of(message)} to {to}, which nobody has");
            return;
        }

        Observers.Sent(from, to, message);
        if (to.Role == Core.Role.Client && !from.Node.KnownClients.Contains(to.Name))
            return;
        if (target is RoleHost local && local.Node == from.Node)
        {
            world.Network.TransmitLocally(new LocalEnvelope(local, from.Address, message) { Hops = from.Hops });
            return;
        }

        // What a node passes on for a client still comes from the client: the answer goes straight to it.
        var sender = message is ClientMessage passed ? RoleAddress.Client(passed.Client) : from.Address;
        Transmit(from.Node, target, sender, from.Address.Role switch
        {
            Core.Role.Client => Origin.AMember,
            Core.Role.Participant => Origin.ItsParticipant,
            _ => Origin.ItsVoter,
        }, message, from.Hops);
    }

    /// <summary>Sends a message from one process to another. Between two that are one in truth it goes through no serializer.</summary>
    public void Transmit(Process from, IRecipient to, RoleAddress sender, Origin origin, IMessage message, int hops = 0)
    {
        if ((world.AreOne(from, to.Process) ? message : Pass(from, sender, message)) is { } read)
        {
            world.Network.Transmit(new Envelope(world.Network, (from.Number, from.Name), to, sender, origin, read)
            {
                Hops = hops,
                Stamp = (from as Node)?.Stamp,
            });
        }
    }

    /// <summary>Half of all messages are broadcasts or retries. An equal message has the same bytes, so it is read only once.</summary>
    private IMessage? Pass(Process from, RoleAddress sender, IMessage message)
    {
        ref var last = ref CollectionsMarshal.GetValueRefOrAddDefault(_lastPassed, (from.Number, message.GetType()), out _);
        if (last.Sender != sender || !message.Equals(last.Sent))
            last = (sender, message, OnTheWire.Pass(sender, message, ItemLimits));
        return last.Read;
    }

    internal void Received(RoleHost to, RoleAddress from, IMessage message)
    {
        world.Trace.Received(to.Address, from, message, name);
        Observers.Received(to, from, message);
    }

    internal void Stored(RoleHost role, IEvent change)
    {
        world.Trace.Stored(role.Address, change, name);
        Observers.BecameDurable(role, change);
    }

    internal void Recovered(RoleHost role)
    {
        world.Trace.Note(role.Name, $"starts with {role.Disk.Durable.Count} events");
        Observers.Recovered(role);
    }

    internal void Delivered(RoleHost role, LogIndex index, Command command)
    {
        world.Trace.Delivered(role.Address, index, command, name);
        Observers.Delivered(role, index, command);
    }

    internal void OnOutcome(RoleHost role, IOutcome outcome)
    {
        world.Trace.Note(role.Name, "tells", outcome);
        Observers.OnOutcome(role, outcome);
    }

    internal void Stepped(RoleHost role) => Observers.Stepped(role);

    internal void Saving(RoleHost role, Snapshot snapshot) => Observers.Saving(role, snapshot);

    internal void Dying(RoleHost role) => Observers.Dying(role);

    internal void Reverted(RoleHost role)
    {
        role.Node.HasForgotten = true;
        Observers.Reverted(role);
    }
}
