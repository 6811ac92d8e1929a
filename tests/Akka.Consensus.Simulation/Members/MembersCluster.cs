using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;
using VoterCores = Akka.Consensus.Actors.VoterCores;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Nodes with all the roles of a member: the founders, and others that wait to be added.</summary>
internal sealed class MembersCluster : Observer
{
    // Without them, tokens begin at 1, as in a group that an earlier release has created.
    private readonly bool _hasWallClocks;

    public MembersCluster(World world, MembersPlan plan, MembersCores cores, bool hasWallClocks)
    {
        (World, Plan, Cores, _hasWallClocks) = (world, plan, cores, hasWallClocks);
        Group = new Group(world);
        Nodes = [.. world.AddNodes(plan.Founders == 0 ? 0 : MembersPlan.Nodes)];
        Deployment = plan.Machines is { } machines ? new Deployment(world, machines, [MapRequests.Registered]) : null;
        var founders = Quorum.Majority([.. Nodes.Take(plan.Founders).Select(n => n.Id)]);
        Log = new ConfigurationChecker(world, Membership.Founded(founders.Members));
        Group.Observers.AddRange([this, Log]);
        foreach (var node in Nodes)
            AddRoles(node, founders.Members.Contains(node.Id) ? founders : Quorum.None);
    }

    /// <summary>Raised before the checker of the log sees the step.</summary>
    public event Action<Node, Acceptor>? AcceptorStepped;

    public World World { get; }

    public MembersPlan Plan { get; }

    public MembersCores Cores { get; }

    public Group Group { get; }

    /// <summary>Null if the applications have no map.</summary>
    public Deployment? Deployment { get; }

    /// <summary>The nodes that are, were, or may become members of the present group.</summary>
    public List<Node> Nodes { get; }

    /// <summary>The configuration of each node that has a name. It is read at the node's start.</summary>
    public Dictionary<Node, Template> Templates { get; } = [];

    /// <summary>The chosen log.</summary>
    public ConfigurationChecker Log { get; }

    public Membership Membership => Log.Membership;

    /// <summary>Finds the node in whose process the clients run. While there is none, they try random nodes.</summary>
    public Func<NodeId?>? Gateway { get; set; }

    public Node? Leader => Nodes.Find(n => RoleOf(n, Role.Proposer).Core is AdministeredLeader { Leader.IsServing: true });

    public Node NodeOf(NodeId id) => Group.Role(RoleAddress.Acceptor(id)).Node;

    public RoleHost RoleOf(Node node, Role role) =>
        Group.Route is null ? Group.Role(new RoleAddress(role, node.Name)) : node.Roles.First(own => own.Address.Role == role);

    /// <summary>A node for a client to ask: mostly a member.</summary>
    public NodeId AnyNode() => Gateway?.Invoke()
        ?? (World.Random.Percent(85) ? World.Random.Pick(Membership.Members).Id : World.Random.Pick(Nodes).Id);

    /// <summary>Adds a stopped node with an empty disk. Its links and its disk have faults for as long as the others do.</summary>
    /// <param name="id">The node's id.</param>
    /// <param name="process">The name of the process, if others may run the same id.</param>
    public Node AddNode(NodeId? id = null, string? process = null)
    {
        var node = World.AddNode(process ?? id?.Value ?? $"n{World.Nodes.Count + 1}", id);
        if (World.Faults.IsOver)
            World.Conditions.Heal([node.Number]);
        AddRoles(node, Quorum.None);
        Nodes.Add(node);
        return node;
    }

    /// <summary>Adds a stopped client.</summary>
    public Node AddClient(Func<Node, IRole> create)
    {
        var node = World.AddClient($"c{World.Clients.Count}");
        node.NewKnownGroup = Cores.NewKnownGroup;
        Group.Add(node, new RoleAddress(Role.Client, node.Name), () => create(node), hasJournal: false);
        return node;
    }

    /// <summary>Adds a participant of transactions that always votes yes.</summary>
    public string AddParticipant(Observations seen)
    {
        var node = World.AddNode($"p{World.Nodes.Count + 1}");
        AddParticipant(node, node.Name, seen);
        return node.Name;
    }

    public void AddParticipant(Node node, string name, Observations seen)
    {
        var address = new RoleAddress(Role.Participant, name);
        Group.Add(node, address, () => new ParticipantRole(name, new CommitSettings(), isOneJournal: true), outcome =>
        {
            if (outcome is FinishBranch finish)
                seen.Decide(World, finish.Transaction.Id, finish.Decision);
            else if (outcome is PrepareBranch { Transaction.Id: var id })
                Group.Role(address).Call<ParticipantRole>((core, now, effects) => core.Answer(now, id, Vote.Yes, null, effects));
        });
    }

    /// <summary>Asks a role to hand over its transactions, and returns whether it has.</summary>
    public bool TryLeave(Node node, Role role) =>
        !node.IsPaused && RoleOf(node, role).Core is ITransactionHolder holder && Cores.TryLeave(holder, node.Now);

    /// <summary>Whether every member but the leaving ones has applied the log up to an index.</summary>
    public bool HaveAllApplied(long index) => Membership.Members.Where(m => m.Role != MemberRole.Leaving)
        .All(m => ((ReplicaRole?)Group.Role(RoleAddress.Learner(m.Id)).Core)?.Applied.Value >= index);

    public override void Recovered(RoleHost role) => Stepped(role);

    public override void Stepped(RoleHost role)
    {
        if (role.Core is not Acceptor acceptor)
            return;
        role.Node.Stamp = Stamp.Of(acceptor.Membership, Plan.Group.HasSeats);
        AcceptorStepped?.Invoke(role.Node, acceptor);
    }

    private void AddRoles(Node node, Quorum quorum)
    {
        var cores = new VoterCores(node.Id, quorum, Plan.Group, new CommitSettings(), () => Deployment?.RegisteredOn(node) ?? [],
            () => NewRoster(node), () => (long)World.Random.Next(), () => Deployment is null ? 0 : World.Random.Between(1, int.MaxValue),
            _hasWallClocks ? Cores.WallClockOf(node.Id, World) : null)
        {
            // The operator has restarted a sole founder with --join, as the refusal to grow its group demands.
            IsSoleFounder = false,
            Parts = Cores,
            RegisterPageSize = Plan.PageSize,
            Observe = table => new ObservedStateMachine(table, (index, entry) => Group.Delivered(RoleOf(node, Role.Learner), index, entry)),
        };
        foreach (var role in VoterCores.Roles)
            Group.Add(node, new RoleAddress(role, node.Id.Value), () => cores.New(role));
    }

    private Roster NewRoster(Node node)
    {
        var timeout = Plan.Group.ElectionTimeout;
        if (!Templates.TryGetValue(node, out var template))
            return Roster.OfFixedIds(node.Id, timeout);
        var roster = new Roster(node.Id, Cores.NewBootstrap(node.Id, template, timeout), timeout)
        {
            ExtraVoters = template.ExtraVoters,
            Zone = template.Zone,
            Times = new VoterTimes(timeout) { Probation = Template.Probation },
        };
        roster.Bootstrap.Search = Search.Complete;
        return roster;
    }
}
