using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Serialization;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The addresses of the voters. Cluster membership has priority. Where it does not know a voter, the voter's first message determines the
/// address, and a message from elsewhere changes it only after the voter has been silent. So the log works while gossip has not converged,
/// and voters find each other before a cluster exists. A voter that leaves the cluster is not forgotten, and one that is heard is not
/// moved: see <see cref="Presence"/>. Thread-safe.
/// </summary>
internal sealed class Peers(ExtendedActorSystem system, ConsensusSettings settings)
{
    /// <summary>Stands for a voter's <see cref="ClientGateway"/> where a role is expected. A voter has no role of that kind.</summary>
    public const Role Gateway = Role.Client;

    // A few for each voter. There are more only if voters change their addresses.
    private const int MaxReferences = 1024;

    // In election timeouts. While a voter is heard at its known address, messages from elsewhere do not move it.
    private const int SilenceBeforeMoving = 5;

    private const int AbsentEvery = 8;

    private readonly ConcurrentDictionary<NodeId, Place> _places = new();

    // Where each voter last sealed a message. Any client can join the cluster in a voter's role, so membership proves nothing.
    private readonly ConcurrentDictionary<NodeId, NodeAddress> _proven = new();

    // The voters that are members of the cluster, and whether each is known to have seen its own admission.
    private readonly ConcurrentDictionary<NodeId, bool> _members = new();
    private readonly ConcurrentDictionary<(NodeAddress, Role), IActorRef> _references = new();
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _avoidedUntil = new();
    private readonly ConcurrentDictionary<NodeId, bool> _joined = new();

    // Where cluster membership has placed a voter while that voter was still heard elsewhere.
    private readonly ConcurrentDictionary<NodeId, NodeAddress> _claimed = new();
    private readonly Presence _presence = new(settings.Limits.ElectionTimeout);
    private int _next;
    private volatile bool _isSilent;

    /// <summary>The location of a voter.</summary>
    /// <param name="Address">The address.</param>
    /// <param name="IsMembers">Whether cluster membership confirms the address. Then no unsealed message can change it.</param>
    /// <param name="HeardAt">
    /// When the voter was last heard there, or was removed from the cluster. Unused if membership confirms the address.
    /// </param>
    private readonly record struct Place(NodeAddress Address, bool IsMembers, TimeSpan HeardAt);

    /// <summary>The name of the group.</summary>
    public string Group => settings.Group;

    /// <summary>The group of this node.</summary>
    public GroupIdentity Identity { get; } = new(() => system.Log);

    /// <summary>The addresses of the seed nodes, and those that this node remembers.</summary>
    public ImmutableArray<NodeAddress> Seeds { get; set; } = [];

    /// <summary>Where the members ran before this node started.</summary>
    public IReadOnlyDictionary<NodeId, NodeAddress> Remembered { get; set; } = ImmutableDictionary<NodeId, NodeAddress>.Empty;

    /// <summary>The nodes that have answered under <c>akka.consensus.peers</c>, and how far that search has got.</summary>
    public FoundPeers Found { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = new([], Search.NotBegun);

    /// <summary>The addresses at which other members may run.</summary>
    public IEnumerable<NodeAddress> Candidates => Seeds.Concat(Found.Addresses).Concat(Places).Distinct()
        .Where(address => address != system.Provider.DefaultAddress && address.Protocol == system.Provider.DefaultAddress.Protocol);

    /// <summary>The addresses of nodes that have this group's settings and are not its members. They may be members of another.</summary>
    public IEnumerable<NodeAddress> Outsiders => Found.Addresses.Concat(_joined.Keys.Select(Find).OfType<NodeAddress>().Intersect(Members))
        .Distinct().Where(address => !IsOfMember(address));

    /// <summary>Whether a member may run at an address that this node has not reached. Members without the role do not count.</summary>
    public Search Search => Found.Search == Search.NotBegun && Seeds.IsEmpty && !Members.Any() ? Search.NotBegun
        : !settings.PeerNames.IsEmpty && Found.Search != Search.Complete ? Search.Incomplete
        : Candidates.Except(Members.Except(Places)).All(_presence.IsHeardAt) ? Search.Complete
        : Search.Incomplete;

    /// <summary>Whether this node is in no group, or does not know where one of its voters is.</summary>
    public bool IsSeeking => Identity.Membership is var membership && (!membership.IsKnown || membership.Voters.Any(m => Find(m) is null));

    /// <summary>The voters' addresses that cannot be connected to.</summary>
    public Gates Gates { get; } = new(system.Settings.Config.GetTimeSpan("akka.remote.retry-gate-closed-for", TimeSpan.Zero));

    /// <summary>The way to the participants of transactions.</summary>
    public ParticipantRoutes Participants { get; } = new(system);

    /// <summary>The voters as far as this process knows, ordered by id. A process that is only a client may include others.</summary>
    public ImmutableArray<NodeId> Voters => Current is { IsKnown: true } membership
        ? membership.Voters
        : [.. settings.Members.Union(_places.Keys).Order()];

    /// <summary>This node's id if it is a learner; otherwise null.</summary>
    public NodeId? OwnLearner => Identity.Membership.Find(settings.NodeId) is { Role: MemberRole.Learner } own ? own.Id : null;

    /// <summary>The founders as far as this process knows, ordered by id.</summary>
    public IEnumerable<NodeId> Founders => settings.Members.IsEmpty ? Known.Except(_joined.Keys) : settings.Members.Order();

    /// <summary>Whether nothing is sent to other processes any more.</summary>
    public bool IsSilent => _isSilent;

    /// <summary>Call this before Akka.Remote stops. The roles outlive it, and Akka would log an error for each later message.</summary>
    public void FallSilent() => _isSilent = true;

    /// <summary>Whether this node or another member of its group runs at an address.</summary>
    public bool IsOfMember(NodeAddress address) =>
        address == system.Provider.DefaultAddress || Identity.Membership.Members.Any(member => Find(member.Id) == address);

    /// <summary>
    /// From where a member has last sent an accepted message, in this process or before. Cluster membership cannot tell that: a recovered
    /// copy of the member has the same id, and may join the cluster from anywhere.
    /// </summary>
    public NodeAddress? LastAddressOf(NodeId member) => _presence.LastAddressOf(member) ?? Remembered.GetValueOrDefault(member);

    /// <summary>Whether a node is heard at another address than this one.</summary>
    public bool IsHeardElsewhere(NodeId node, NodeAddress address) => _presence.IsElsewhere(node, address);

    /// <summary>Records that a node is not a founder.</summary>
    public void AddJoined(NodeId node) => _joined[node] = true;

    /// <summary>Records a voter's address according to cluster membership.</summary>
    public void Add(NodeId node, NodeAddress address)
    {
        if (!address.HasGlobalScope)
            return;
        if (_presence.IsElsewhere(node, address))
            _claimed[node] = address;
        else
            _places[node] = new Place(address, IsMembers: true, HeardAt: default);
    }

    /// <summary>
    /// The cluster has removed the member at an address. The voter's messages may show a new address before membership does.
    /// </summary>
    public void Remove(NodeId node, NodeAddress address) =>
        _places.TryUpdate(node, new Place(address, IsMembers: false, HeardAt: Clock.Now),
            new Place(address, IsMembers: true, HeardAt: default));

    /// <summary>Determines the origin of a message, as far as possible.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="sender">The sender according to Akka. For a remote message, this is what the other process claims.</param>
    /// <param name="self">The receiver.</param>
    /// <remarks>
    /// With a group key, only the seal counts. Without one, the sender's address counts, which a malicious process can forge.
    /// </remarks>
    public Origin OriginOf(Packet packet, IActorRef sender, Core.RoleAddress self)
    {
        var (from, place) = (packet.From, sender.Path.Address);
        if (packet.IsForAnotherClient(self))
            return Origin.Elsewhere;
        if (packet.IsFromHere)
            return from.Role == Role.Participant ? Origin.ItsParticipant : Origin.OwnNode;
        if (settings.HasGroupKey && !(packet.IsSealed && packet.IsFor(self)))
            return Origin.Elsewhere;
        var isThere = from.Role switch
        {
            Role.Participant => packet.IsSealed || (IsAt(from.Name, sender) && IsMembers(place)),
            Role.Client => packet.Message is CoordinatorRequest && (packet.IsSealed || IsMembers(place)),

            // A voter forwards it with the client as its sender, so it does not tell where the voter is.
            _ when packet.Message is ClientMessage => false,
            _ => from.Node != settings.NodeId && !packet.IsForAnotherNode(settings.NodeId) && Identity.Accepts(packet, self)
                && (IsSealedElsewhere(packet, place) || IsVoterAt(from.Node, place, packet.IsSealed)),
        };
        if (isThere)
            Gates.Open(place);
        if (isThere && packet.HasRelay)
            Participants.AddRelay(place);
        return (isThere, from.Role) switch
        {
            (false, _) => Origin.Elsewhere,
            (_, Role.Participant) => Origin.ItsParticipant,
            (_, Role.Client) => Origin.AMember,
            _ => Origin.ItsVoter,
        };
    }

    /// <summary>Whether a refused message is that of a second process with a node's id.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="place">Where it came from.</param>
    /// <param name="notice">What to tell that process; null if nothing is due.</param>
    public bool IsOfCopy(Packet packet, NodeAddress place, out RunsElsewhere? notice)
    {
        var isCopy = packet is { Stamp: not null, Message: not ClientMessage } && _presence.IsElsewhere(packet.From.Node, place)
            && (!settings.HasGroupKey || (packet.IsSealed && packet.SealedAt == Packet.FingerprintOf(place)));
        notice = isCopy ? _presence.Refused(packet.From.Node, place) : null;
        return isCopy;
    }

    /// <summary>Records whether a voter is a member of the cluster.</summary>
    public void SetMembership(NodeId node, bool isMember)
    {
        if (isMember)
            _members.TryAdd(node, false);
        else
            _members.TryRemove(node, out _);
    }

    /// <summary>Adds a voter's address and membership, which the core does not know.</summary>
    /// <remarks>Clients send their secrets to this address. So with a group key it is one that the voter has proven.</remarks>
    public VoterStatus Describe(VoterStatus voter)
    {
        var address = settings.HasGroupKey && voter.Node != settings.NodeId ? _proven.GetValueOrDefault(voter.Node) : Find(voter.Node);
        return voter with { Location = address?.ToString(), IsMember = IsMember(voter.Node) };
    }

    /// <summary>The address of a voter; null if unknown.</summary>
    public NodeAddress? Find(NodeId node) => _places.TryGetValue(node, out var place) ? place.Address : null;

    /// <summary>The <see cref="Inlet"/> of a voter's role; null if the voter's address is unknown.</summary>
    public IActorRef? Find(NodeId node, Role role)
    {
        return Find(node) is { } address ? At(address, role) : null;
    }

    /// <summary>The inlet of a role at an address, whichever node runs there.</summary>
    /// <remarks>
    /// References to remote actors are cached. A reference to an actor of this system is not, because it is valid only if that actor had
    /// already started.
    /// </remarks>
    public IActorRef At(NodeAddress address, Role role)
    {
        if (address == system.Provider.DefaultAddress)
            return Resolve((address, role));
        if (_isSilent || !Gates.TryPass(address))
            return ActorRefs.Nobody;
        if (_references.TryGetValue((address, role), out var known))
            return known;
        if (_references.Count >= MaxReferences)
            _references.Clear();
        return _references.GetOrAdd((address, role), Resolve);
    }

    /// <summary>The voters whose addresses are known, ordered by id.</summary>
    public ImmutableArray<NodeId> Known => [.. _places.Keys.Order()];

    /// <summary>The addresses of the cluster's members, as this node currently sees them.</summary>
    public IEnumerable<NodeAddress> Members => State.Members.Select(m => m.Address);

    /// <summary>The known addresses of voters.</summary>
    public IEnumerable<NodeAddress> Places => _places.Values.Select(p => p.Address);

    /// <summary>The connection to an address was closed. <see cref="Any"/> avoids its voter for an election timeout.</summary>
    /// <returns>The voter at that address; null if none is known.</returns>
    public NodeId? Disconnected(NodeAddress address)
    {
        _presence.Disconnected(address);
        foreach (var node in NodesAt(address))
            _avoidedUntil[node] = Clock.Now + settings.Limits.ElectionTimeout;
        return VoterAt(address);
    }

    /// <summary>The voter at an address; null if none is known.</summary>
    public NodeId? VoterAt(NodeAddress address) =>
        Prefer(Prefer(NodesAt(address), Identity.Membership.IsVoter), IsPresent) is [var found, ..] ? found : null;

    /// <summary>The role on some voter, a different one with each call; null if no voter's address is known.</summary>
    public IActorRef? Any(Role role)
    {
        // Some messages still go to other nodes: the cluster may have removed most voters, or this node's log may have stopped.
        var turn = Interlocked.Increment(ref _next) & int.MaxValue;
        var nodes = Prefer([.. Known], n => !Identity.Membership.Retired.Contains(n));
        if (turn % AbsentEvery == 0)
            turn /= AbsentEvery;
        else
            (nodes, turn) = (Prefer(Prefer(nodes, Current.IsVoter), IsPresent), turn - turn / AbsentEvery);
        nodes = Prefer(nodes, n => _avoidedUntil.GetValueOrDefault(n) <= Clock.Now);
        return nodes.Count == 0 ? null : Find(nodes[turn % nodes.Count], role);
    }

    /// <summary>False for a node that has left the cluster and was not heard since. It may have been replaced.</summary>
    public bool IsPresent(NodeId node) => _places.TryGetValue(node, out var place)
        && (place.IsMembers || Current.IsVoter(node) || Clock.Now - place.HeardAt < settings.Limits.ElectionTimeout);

    /// <summary>The path of a role's <see cref="Inlet"/>, without the node's address.</summary>
    public static string PathOf(string group, Role role) => $"/system/consensus/{group}/{NameOf(role)}/{RoleActor.Name}";

    /// <summary>The path of the inlet of the <see cref="ClientGateway"/>, without the node's address.</summary>
    public static string GatewayOf(string group) => $"/system/consensus/{group}/{ClientGateway.Name}";

    /// <summary>The path of a second inlet of the gateway, for clients that do not know the name of the group.</summary>
    public const string AnyGateway = "/system/consensus/" + AnyGatewayName;

    /// <summary>The name of that inlet. Only a group with another name than the default has it.</summary>
    public const string AnyGatewayName = "any-group-gateway";

    /// <summary>The name of the supervisor of a role's actor.</summary>
    public static string NameOf(Role role) => role switch
    {
        Role.Acceptor => "acceptor",
        Role.Proposer => "proposer",
        Role.Learner => "learner",
        Role.RegisterAcceptor => "register-acceptor",
        Role.RegisterProposer => "register-proposer",
        Role.RegisterLearner => "register-learner",
        Role.CommitAcceptor => "commit-acceptor",
        Role.Coordinator => "coordinator",
        _ => throw new ArgumentOutOfRangeException(nameof(role)),
    };

    // A replaced voter keeps its last address, which its successor may have now.
    private List<NodeId> NodesAt(NodeAddress address) => [.. _places.Where(p => p.Value.Address == address).Select(p => p.Key)];

    private static List<NodeId> Prefer(List<NodeId> nodes, Predicate<NodeId> better) =>
        nodes.FindAll(better) is { Count: > 0 } preferred ? preferred : nodes;

    // A removed node follows the log no longer, so it finds the voters as a client does.
    private Membership Current =>
        Identity.Membership is var known && known.Retired.Contains(settings.NodeId) ? Membership.Unknown : known;

    // Read for each question. It may lag behind the cluster events, which does no harm.
#pragma warning disable RS0030
    private Akka.Cluster.ClusterEvent.CurrentClusterState State => Akka.Cluster.Cluster.Get(system).State;
#pragma warning restore RS0030

    /// <summary>
    /// Whether a voter is a member of the cluster and has itself seen the gossip that says so. Before that, the loss of the member that
    /// admitted it could leave the voter, and its clients, outside for a while.
    /// </summary>
    private bool IsMember(NodeId node)
    {
        if (!_members.TryGetValue(node, out var knows))
            return false;
        if (knows || Find(node) is not { } address || !State.SeenBy.Contains(address))
            return knows;
        _members.TryUpdate(node, newValue: true, comparisonValue: false);
        return true;
    }

    /// <summary>
    /// Whether a message is its voter's, but was passed on by another process. Version 1 does not seal its address: then this holds for
    /// answers, of which any client can get one.
    /// </summary>
    private bool IsSealedElsewhere(Packet packet, NodeAddress place) => packet.IsSealed && (packet.SealedAt == 0
        ? packet.To is { Role: Role.Client or Role.Participant } && _places.ContainsKey(packet.From.Node)
        : packet.SealedAt != Packet.FingerprintOf(place));

    /// <summary>
    /// Whether a voter runs at this address. A sealed message proves it, unless the voter is heard elsewhere. Without a group key,
    /// a message is accepted from a voter whose address is unknown, because there may be no cluster yet, and from one that has been silent
    /// at its known address for a few election timeouts.
    /// </summary>
    private bool IsVoterAt(NodeId node, NodeAddress address, bool isSealed)
    {
        if (!address.HasGlobalScope || !(isSealed || _places.ContainsKey(node) || settings.MayVote(node) || Identity.Knows(node)))
            return false;
        var now = Clock.Now;
        var isHere = _places.TryGetValue(node, out var place) && place.Address == address;
        var isClaimed = !isHere && _claimed.GetValueOrDefault(node) == address;
        if (place.Address is not null && !isHere && !isSealed && !isClaimed
            && (place.IsMembers || now - place.HeardAt < SilenceBeforeMoving * settings.Limits.ElectionTimeout))
            return false;
        if (!_presence.TryHear(node, address))
            return false;
        if (isSealed && _proven.GetValueOrDefault(node) != address)
            _proven[node] = address;
        if (isClaimed && _claimed.TryRemove(node, out _))
            Add(node, address);
        else if (!(isHere && place.IsMembers))
            _places[node] = new Place(address, IsMembers: false, now);
        return true;
    }

    /// <summary>
    /// Whether a member of the cluster runs at this address, or a voter, which may not have joined yet or may have been removed.
    /// </summary>
    private bool IsMembers(NodeAddress address) => address.HasGlobalScope
        && (Members.Contains(address) || Places.Contains(address));

    /// <summary>Whether the sender is the actor with this path.</summary>
    private static bool IsAt(string path, IActorRef sender) =>
        ActorPath.TryParse(path, out var parsed) && parsed.Address == sender.Path.Address
            && parsed.ToStringWithoutAddress() == sender.Path.ToStringWithoutAddress();

    private IActorRef Resolve((NodeAddress Address, Role Role) key) =>
        system.Provider.ResolveActorRef(ActorPath.Parse(PathOf(key.Address, key.Role)));

    private string PathOf(NodeAddress address, Role role) =>
        address + (role == Gateway ? GatewayOf(settings.Group) : PathOf(settings.Group, role));
}

/// <summary>The result of asking the hosts of <c>akka.consensus.peers</c>.</summary>
/// <param name="Addresses">The addresses by which the nodes there call themselves.</param>
/// <param name="Search">Whether a name has resolved, and whether a node has answered at every address of every name.</param>
internal sealed record FoundPeers(ImmutableArray<NodeAddress> Addresses, Search Search);
