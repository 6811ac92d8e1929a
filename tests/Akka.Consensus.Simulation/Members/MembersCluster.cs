using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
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
        Nodes = [.. world.AddNodes(MembersPlan.Nodes)];
        Deployment = plan.Machines is { } machines ? new Deployment(world, machines, [MapRequests.Registered]) : null;
        var founders = Quorum.Majority([.. Nodes.Take(plan.Founders).Select(n => n.Id)]);
        Log = new ConfigurationChecker(world, Membership.Founded(founders.Members));
        Group.Observers.AddRange([this, Log]);
        foreach (var node in Nodes)
            AddRoles(node, founders.Members.Contains(node.Id) ? founders : Quorum.None);
    }

    public World World { get; }

    public MembersPlan Plan { get; }

    public MembersCores Cores { get; }

    public Group Group { get; }

    /// <summary>Null if the applications have no map.</summary>
    public Deployment? Deployment { get; }

    /// <summary>The nodes that are, were, or may become members of the present group.</summary>
    public List<Node> Nodes { get; }

    /// <summary>The chosen log.</summary>
    public ConfigurationChecker Log { get; }

    public Membership Membership => Log.Membership;

    public Node? Leader => Nodes.Find(n => RoleOf(n, Role.Proposer).Core is AdministeredLeader { Leader.IsServing: true });

    public Node NodeOf(NodeId id) => Group.Role(RoleAddress.Acceptor(id)).Node;

    public RoleHost RoleOf(Node node, Role role) => Group.Role(new RoleAddress(role, node.Name));

    /// <summary>A node for a client to ask: mostly a member.</summary>
    public NodeId AnyNode() => World.Random.Percent(85) ? World.Random.Pick(Membership.Members).Id : World.Random.Pick(Nodes).Id;

    /// <summary>Adds a stopped node with an empty disk, after the faults have ended.</summary>
    public Node AddNode()
    {
        var node = World.AddNode($"n{World.Nodes.Count + 1}");
        World.Conditions.Heal([node.Number]);
        AddRoles(node, Quorum.None);
        Nodes.Add(node);
        return node;
    }

    public override void Recovered(RoleHost role) => Stepped(role);

    public override void Stepped(RoleHost role)
    {
        if (role.Core is Acceptor acceptor)
            role.Node.Stamp = Stamp.Of(acceptor.Membership);
    }

    private void AddRoles(Node node, Quorum quorum)
    {
        var (id, settings, commit, limits) = (node.Id, Plan.Group, new CommitSettings(), SinglePaxos.RegisterLimits.Standard);
        Add(Role.Acceptor, () => Cores.NewAcceptor(id, quorum, settings, (long)World.Random.Next()));
        Add(Role.Proposer, () =>
        {
            var leader = Cores.NewLeaderRole(id, quorum, settings, Cores.NewProposer(id, quorum, settings),
                [new StateMachineInstaller(Deployment?.RegisteredOn(node) ?? []), Cores.NewSupervisor(id, settings)]);
            return new AdministeredLeader(id, settings, leader, Cores.NewReconfigurer(id, leader, settings));
        });
        Add(Role.Learner, () =>
        {
            var table = Cores.NewTable(TableLimits.Standard, new NodeMachines(Deployment?.RegisteredOn(node) ?? [], settings));
            var observed = new ObservedStateMachine(table, (index, entry) => Group.Delivered(RoleOf(node, Role.Learner), index, entry));
            var learner = Cores.NewLearner(id, quorum, settings, observed);
            return new ReplicaRole(id, settings, learner, table, Cores.NewKeeper(id, settings, learner, table.Machines));
        });
        Add(Role.RegisterAcceptor, () => Cores.NewRegisterAcceptor(id, Plan.PageSize));
        Add(Role.RegisterProposer, () => new SinglePaxos.Proposer(id, quorum, limits, World.Random.Next()));
        Add(Role.RegisterLearner, () => new SinglePaxos.Learner(id, limits));
        Add(Role.CommitAcceptor, () => new AcceptorRole(id, commit));
        Add(Role.Coordinator, () => new CoordinatorRole(id, quorum.Members, commit, new CoordinatorState(id, commit), World.Random.Next()));

        void Add(Role role, Func<IRole> create) => Group.Add(node, new RoleAddress(role, node.Name), create);
    }
}
