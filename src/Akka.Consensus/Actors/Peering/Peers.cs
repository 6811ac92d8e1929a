using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Transactions.Runtime;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>The voters as this process knows them from the log and from the Akka cluster, and which one to ask. Thread-safe.</summary>
internal sealed class Peers
{
    private const int AbsentEvery = 8;

    private readonly ExtendedActorSystem _system;
    private readonly ConsensusSettings _settings;

    // The voters that are members of the cluster, and whether each is known to have seen its own admission.
    private readonly ConcurrentDictionary<NodeId, bool> _members = new();
    private ImmutableHashSet<NodeId> _joined = [];
    private int _next;

    public Peers(ExtendedActorSystem system, ConsensusSettings settings)
    {
        (_system, _settings) = (system, settings);
        Identity = new GroupIdentity(() => system.ConsensusLog())
        {
            IsSeated = settings.Limits.HasSeats,
            IsDrill = settings.NodeId.Value.Length > 0 && Journal.DrillMark.Exists(settings.DataDirectory),
        };
        Book = new AddressBook(settings.Limits.ElectionTimeout);
        Discovery = new Discovery(system, this, settings);
        Senders = new Senders(this, settings);
        var gates = new Gates(system.Settings.Config.GetTimeSpan("akka.remote.retry-gate-closed-for", TimeSpan.Zero),
            system.ConsensusLog("peers"), 10 * settings.Limits.ElectionTimeout, () => Discovery.IsSeeking)
        {
            Contacts = settings.Setup.NewContacts(() => Members.Concat(Discovery.Seeds).Append(system.Provider.DefaultAddress)),
        };
        Routes = new Routes(system, settings.Group, gates);

        // A voter whose host has not started yet is outside the cluster, and may still coordinate transactions.
        Participants = new ParticipantRoutes(system, Routes.Gates, () => AwaitsMembers ? Places : Members);
        Frames = new ParticipantFrames(this);
    }

    /// <summary>The name of the group.</summary>
    public string Group => _settings.Group;

    /// <summary>The group of this node.</summary>
    public GroupIdentity Identity { get; }

    public AddressBook Book { get; }

    public Discovery Discovery { get; }

    public Senders Senders { get; }

    public BorrowedRouters Borrowed { get; } = new();

    public ReportedProblems TransactionProblems { get; } = new();

    public DatabaseStatus Database { get; } = new();

    /// <summary>The nodes that were last seen in the Akka cluster as Leaving or Exiting.</summary>
    public ConcurrentDictionary<NodeId, Cluster.MemberStatus> Departures { get; } = new();

    /// <summary>Whether this node has left the Akka cluster. One that is downed, or whose leave times out, never is Exiting.</summary>
    public bool HasExited => Departures.GetValueOrDefault(_settings.NodeId) == Cluster.MemberStatus.Exiting
        || Cluster.Cluster.Get(_system).IsTerminated;

    public Routes Routes { get; }

    /// <summary>The way to the participants of transactions.</summary>
    public ParticipantRoutes Participants { get; }

    public ParticipantFrames Frames { get; }

    /// <summary>The voters as far as this process knows, ordered by id. A process that is only a client may include others.</summary>
    public ImmutableArray<NodeId> Voters => Current is { IsKnown: true } membership
        ? membership.Voters
        : [.. _settings.Members.Union(Known).Order()];

    /// <summary>Null unless the group has enough learners without this node. Then these are the members that it reaches.</summary>
    public List<NodeId>? StandByFor { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>This node's id if it is a learner; otherwise null.</summary>
    public NodeId? OwnLearner => Identity.Membership.Find(_settings.NodeId) is { Role: MemberRole.Learner } own ? own.Id : null;

    /// <summary>The founders as far as this process knows, ordered by id.</summary>
    public IEnumerable<NodeId> Founders => _settings.Members.IsEmpty ? Known.Except(Joined) : _settings.Members.Order();

    /// <summary>The nodes that are not founders.</summary>
    public IEnumerable<NodeId> Joined => Volatile.Read(ref _joined);

    /// <summary>The voters whose addresses are known, ordered by id.</summary>
    public ImmutableArray<NodeId> Known => Book.Nodes;

    /// <summary>The addresses of the cluster's members, as this node currently sees them.</summary>
    public IEnumerable<NodeAddress> Members => State.Members.Select(m => m.Address);

    /// <summary>Those of them that Akka considers unreachable.</summary>
    public IEnumerable<NodeAddress> Unreachable => State.Unreachable.Select(m => m.Address);

    /// <summary>Whether this process has yet to learn the members of its cluster.</summary>
    public bool AwaitsMembers => _system.Settings.HasCluster && State.Members.IsEmpty;

    /// <summary>The reachable members that run no node. They may lack this library, and would log each of its messages.</summary>
    public IEnumerable<NodeAddress> MembersWithoutNode =>
        State.Members.Where(m => !m.HasRole(_settings.Role)).Except(State.Unreachable).Select(m => m.Address);

    /// <summary>The reachable members that run a node.</summary>
    public IEnumerable<NodeAddress> MembersWithNode =>
        State.Members.Where(m => m.HasRole(_settings.Role)).Except(State.Unreachable).Select(m => m.Address);

    /// <summary>The known addresses of voters.</summary>
    public IEnumerable<NodeAddress> Places => Book.Addresses;

    /// <summary>Records that a node is not a founder.</summary>
    public void AddJoined(NodeId node) => ImmutableInterlocked.Update(ref _joined, joined => joined.Add(node));

    /// <inheritdoc cref="AddressBook.Add"/>
    public void Add(NodeId node, NodeAddress address)
    {
        if (address.HasGlobalScope)
            Book.Add(Clock.Now, node, address);
    }

    /// <inheritdoc cref="AddressBook.Remove"/>
    public void Remove(NodeId node, NodeAddress address) => Book.Remove(Clock.Now, node, address);

    /// <summary>Records whether a voter is a member of the cluster.</summary>
    public void SetMembership(NodeId node, bool isMember)
    {
        if (isMember)
            _members.TryAdd(node, false);
        else
            _members.TryRemove(node, out _);
    }

    /// <summary>Whether this process is in an Akka cluster, and has not begun to leave it.</summary>
    public bool HasJoined => Akka.Cluster.Cluster.Get(_system) is
    {
        IsTerminated: false,
        SelfMember.Status: Akka.Cluster.MemberStatus.Joining or Akka.Cluster.MemberStatus.WeaklyUp or Akka.Cluster.MemberStatus.Up,
    };

    /// <summary>False once a voter begins to leave the cluster. One that has crashed is up until it is downed.</summary>
    public bool IsUp(NodeId node) => _members.ContainsKey(node);

    /// <summary>Adds a voter's address and membership, which the core does not know.</summary>
    /// <remarks>Clients send their secrets to this address. So with a group key it is one that the voter has proven.</remarks>
    public VoterStatus Describe(VoterStatus voter)
    {
        var address = _settings.HasGroupKey && voter.Node != _settings.NodeId ? Book.ProvenAddressOf(voter.Node) : Find(voter.Node);
        return voter with { Location = address?.ToString(), IsMember = IsMember(voter.Node) };
    }

    /// <summary>The address of a voter; null if unknown.</summary>
    public NodeAddress? Find(NodeId node) => Book.Find(node);

    /// <summary>The <see cref="Inlet"/> of a voter's role; null if the voter's address is unknown.</summary>
    public IActorRef? Find(NodeId node, Role role) =>
        Borrowed.Find(node)?.Local(role) ?? (Find(node) is { } address ? Routes.At(address, role) : null);

    /// <summary>The same for an address, which may stand for the coordinators of any voter.</summary>
    public IActorRef? Find(Core.RoleAddress to) => to == Core.AtomicCommit.CoordinatorRole.AnyVoter ? Any(to.Role) : Find(to.Node, to.Role);

    /// <summary>The connection to an address was closed. <see cref="Any"/> avoids its voter for an election timeout.</summary>
    /// <returns>The voter at that address; null if none is known.</returns>
    public NodeId? Disconnected(NodeAddress address)
    {
        Book.Disconnected(Clock.Now, address);
        return VoterAt(address);
    }

    /// <summary>The voter at an address; null if none is known.</summary>
    public NodeId? VoterAt(NodeAddress address) =>
        Prefer(Prefer(Book.NodesAt(address), Identity.Membership.IsVoter), IsPresent) is [var found, ..] ? found : null;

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
        if (StandByFor is { } members)
            nodes = Prefer(nodes, members.Contains);
        nodes = Prefer(nodes, n => !Book.IsAvoided(Clock.Now, n));
        return nodes.Count == 0 ? null : Find(nodes[turn % nodes.Count], role);
    }

    /// <summary>False for a node that has left the cluster and was not heard since. It may have been replaced.</summary>
    public bool IsPresent(NodeId node) => Book.IsPresent(Clock.Now, node) || (Current.IsVoter(node) && Find(node) is not null);

    private static List<NodeId> Prefer(List<NodeId> nodes, Predicate<NodeId> better) =>
        nodes.FindAll(better) is { Count: > 0 } preferred ? preferred : nodes;

    // A removed node follows the log no longer, so it finds the voters as a client does.
    private Membership Current =>
        Identity.Membership is var known && known.Retired.Contains(_settings.NodeId) ? Membership.Unknown : known;

    // Read for each question. It may lag behind the cluster events, which does no harm.
#pragma warning disable RS0030
    private Akka.Cluster.ClusterEvent.CurrentClusterState State => Akka.Cluster.Cluster.Get(_system).State;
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
}
