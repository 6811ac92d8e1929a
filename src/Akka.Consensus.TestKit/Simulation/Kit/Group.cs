using System.Runtime.InteropServices;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Roles and clients that share an address space, like those of one group of voters. A node may host roles of several groups. Such roles
/// may have the same addresses, and share nothing but the node.
/// </summary>
/// <param name="world">The world that contains the group.</param>
/// <param name="name">The display name if there are several groups; otherwise empty.</param>
internal sealed class Group(World world, string name = "")
{
    private readonly Dictionary<RoleAddress, IRecipient> _recipients = [];
    private readonly List<Group> _joined = [];
    private readonly Dictionary<(int From, Type Kind), (RoleAddress Sender, IMessage Sent, IMessage? Read)> _lastPassed = [];

    public World World => world;

    public string Name => name;

    /// <summary>The observers of the group.</summary>
    public Observers Observers { get; } = new();

    /// <summary>The tick interval of a role with a slow pace, as in the actor shell.</summary>
    public TimeSpan SlowTickInterval { get; set; } = new GroupSettings().ElectionTimeout / 4;

    /// <summary>The setting <c>max-backlog</c>.</summary>
    public int MaxBacklog { get; set; } = 10_000;

    /// <summary>The byte limits for messages with more than one item.</summary>
    public ItemLimits ItemLimits { get; init; } = ItemLimits.Frame;

    /// <summary>Whether roles may learn of addresses that do not exist in the group. Messages to them are dropped.</summary>
    public bool AllowsUnknownAddresses { get; init; }

    /// <summary>
    /// Chooses the receiver of a role's message, or null to drop it. Several processes may then have roles with the same address.
    /// </summary>
    public Func<RoleHost, RoleAddress, IRecipient?>? Route { get; set; }

    /// <summary>Adds a role to a node. Only before the node starts.</summary>
    /// <param name="node">The node.</param>
    /// <param name="address">The role's address. Its name may differ from the node's.</param>
    /// <param name="create">Creates the core for each incarnation.</param>
    /// <param name="tell">The application: called for each outcome that the core reports. It may call the core in turn.</param>
    /// <param name="hasJournal">Whether it ever writes anything.</param>
    public RoleHost Add(Node node, RoleAddress address, Func<IRole> create, Action<IOutcome>? tell = null, bool hasJournal = true)
    {
        var role = new RoleHost(this, node, address, create, tell ?? (_ => { })) { HasJournal = hasJournal };
        node.Add(role);
        if (Route is null || !_recipients.ContainsKey(address))
            _recipients.Add(address, role);
        return role;
    }

    /// <summary>
    /// Lets the roles of two groups reach each other. Each group resolves its own addresses first. This allows one group of voters to
    /// consist of parts with separate observers.
    /// </summary>
    public void Join(Group other)
    {
        _joined.Add(other);
        other._joined.Add(this);
    }

    /// <summary>Registers a client at its address, replacing any previous one.</summary>
    public void Add(RoleAddress address, IRecipient client) => _recipients[address] = client;

    public RoleHost Role(RoleAddress address) => (RoleHost)_recipients[address];

    /// <summary>The recipient at an address; null if there is none.</summary>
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

    /// <summary>Sends a role's message. A message for a client is dropped if the shell has no route to that client.</summary>
    public void Send(RoleHost from, RoleAddress to, IMessage message)
    {
        if (message is Hello && to.Node == Roster.Everyone)
        {
            foreach (var other in _recipients.Keys.Where(address => address.Role == to.Role && address != from.Address))
                Send(from, other, message);
            return;
        }

        if (to == Core.AtomicCommit.CoordinatorRole.AnyVoter)
            to = world.Random.Pick([.. _recipients.Keys.Where(address => address.Role == Core.Role.Coordinator)]);
        world.Trace.Sent(from.Address, to, message, name);
        if ((Route is null ? Find(to) : Route(from, to)) is not { } target)
        {
            if (!AllowsUnknownAddresses && Route is null)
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

        // A forwarded client message keeps the client as its sender, so the answer goes directly to the client.
        var sender = message is ClientMessage passed ? RoleAddress.Client(passed.Client) : from.Address;
        Transmit(from.Node, target, sender, from.Address.Role switch
        {
            Core.Role.Client => Origin.AMember,
            Core.Role.Participant => Origin.ItsParticipant,
            _ => Origin.ItsVoter,
        }, message, from.Hops);
    }

    /// <summary>Sends a message between two processes. It is not serialized if both represent the same real process.</summary>
    public void Transmit(Process from, IRecipient to, RoleAddress sender, Origin origin, IMessage message, int hops = 0)
    {
        if ((!world.Serializes || world.AreColocated(from, to.Process) ? message : Pass(from, sender, message)) is { } read)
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
