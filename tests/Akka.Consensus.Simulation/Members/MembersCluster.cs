using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;
using SinglePaxos = Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Simulation.Members;

/// <summary>Nodes with all the roles of a member: the founders, and others that wait to be added.</summary>
internal sealed class MembersCluster : Observer
{
    public MembersCluster(World world, MembersPlan plan, MembersCores cores)
    {
        (World, Plan, Cores) = (world, plan, cores);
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

    /// <summary>Without them, tokens begin at 1, as in a group that an earlier release has created.</summary>
    public bool HasWallClocks { get; set; }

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
        var (id, settings, commit, limits) = (node.Id, Plan.Group, new CommitSettings(), SinglePaxos.RegisterLimits.Standard);
        Add(Role.Acceptor, () => Cores.NewAcceptor(id, quorum, settings, (long)World.Random.Next()));
        Add(Role.Proposer, () =>
        {
            var leader = Cores.NewLeaderRole(id, quorum, settings, Cores.NewProposer(id, quorum, settings),
                [new StateMachineInstaller(Deployment?.RegisteredOn(node) ?? []), Cores.NewSupervisor(id, settings)]);
            if (HasWallClocks)
                leader.WallClock = () => Cores.WallClock(World);
            if (!Templates.TryGetValue(node, out var template))
                return new AdministeredLeader(id, settings, leader, Cores.NewReconfigurer(id, leader, settings));
            var roster = new Roster(id, Cores.NewBootstrap(id, template, settings.ElectionTimeout), settings.ElectionTimeout)
            {
                ExtraVoters = template.ExtraVoters,
                Zone = template.Zone,
                Times = new VoterTimes(settings.ElectionTimeout) { Probation = Template.Probation },
            };
            roster.Bootstrap.Search = Search.Complete;
            var reconfigurer = new Reconfigurer(id, leader, settings) { Autopilot = Cores.NewAutopilot(roster, settings) };
            return new AdministeredLeader(id, settings, leader, reconfigurer) { Roster = roster, Clock = Cores.NewClock(settings) };
        });
        Add(Role.Learner, () =>
        {
            var table = Cores.NewTable(TableLimits.Standard, new NodeMachines(Deployment?.RegisteredOn(node) ?? [], settings));
            table.Machines.Instance = Deployment is null ? 0 : World.Random.Between(1, int.MaxValue);
            var observed = new ObservedStateMachine(table, (index, entry) => Group.Delivered(RoleOf(node, Role.Learner), index, entry));
            var learner = Cores.NewLearner(id, quorum, settings, observed);
            return new ReplicaRole(id, settings, learner, table, Cores.NewKeeper(id, settings, learner, table.Machines));
        });
        Add(Role.RegisterAcceptor, () => Cores.NewRegisterAcceptor(id, Plan.PageSize));
        Add(Role.RegisterProposer, () => new SinglePaxos.Proposer(id, quorum, limits, World.Random.Next()));
        Add(Role.RegisterLearner, () => new SinglePaxos.Learner(id, limits));
        Add(Role.CommitAcceptor, () => new AcceptorRole(id, commit));
        Add(Role.Coordinator, () => Cores.NewCoordinators(id, quorum, commit, World.Random.Next()));

        void Add(Role role, Func<IRole> create) => Group.Add(node, new RoleAddress(role, id.Value), create);
    }
}
