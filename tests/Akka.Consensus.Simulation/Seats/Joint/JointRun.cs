using Akka.Consensus.Core;
using Akka.Consensus.Simulation.Faults;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Members;

namespace Akka.Consensus.Simulation.Seats.Joint;

/// <summary>
/// Runs seats and Paxos together: replicas take seats in a faulty database, and their nodes keep their journals there, while clients use a
/// lock, registers and transactions. After the faults, the group must serve again, and then go through some <see cref="Operations"/>.
/// </summary>
internal sealed class JointRun
{
    private readonly World _world;
    private readonly SeatedGroup _group;
    private readonly ReplicaSet _replicas;
    private readonly ReplicaFaults _faults;

    public JointRun(RunRequest request, JointPlan plan, SeatedGroupCores cores, SeatCores seats)
    {
        // Each process that gets a seat is a node of its own.
        var maxNodes = 150 + (int)(plan.Seats.Faults.FaultyTime / Schedule.Second);
        _world = request.NewWorld(plan.Seats.Faults, maxNodes, serializes: plan.Serializes);
        _group = new SeatedGroup(_world, plan, cores, seats);
        _replicas = new ReplicaSet(_world, plan.Seats, seats, () => _group.Membership, (set, name) => new JointProcess(set, name, _group));
        _faults = new ReplicaFaults(_replicas);
    }

    private MembersCluster Cluster => _group.Cluster;

    public RunResult Run(ulong seed) =>
        RunResult.Of(seed, _world, [_replicas.Describe(), .. _group.Plan.Describe()], Play, () => Cluster.Log.Last);

    private void Play()
    {
        // A run lasts for many takeover-waits, so busy clients would make it slow.
        var lockUser = Cluster.AddClient(node => new LockUser(Cluster, node, _group.Seen) { Pace = Pace.Slow });
        Cluster.AddClient(node => new RegisterUser(Cluster, node, _group.Seen) { Pace = Pace.Slow });
        if (_group.Plan.HasTransactions)
            AddTransactions();
        _world.All.ToList().ForEach(node => node.Start());
        _replicas.Begin();
        _faults.Begin();
        BeginLinkFaults();
        _world.PassUntil(_world.Plan.FaultyTime);

        _faults.End();
        _world.Conditions.Heal(_world.Nodes.Select(node => node.Number));
        _world.Network.Reconnect();
        new Operations(_replicas, _group, _faults.Random, lockUser).Play();
    }

    private void AddTransactions()
    {
        foreach (var name in JointPlan.Participants)
            Cluster.AddParticipant(_world.AddNode(name), name, _group.Seen);
        Cluster.AddClient(node => new TransactionUser(Cluster, node, _group.Seen, JointPlan.Participants) { Pace = Pace.Slow });
    }

    /// <summary>Splits and isolations strike the network and the database at the same rate, but independently.</summary>
    private void BeginLinkFaults()
    {
        var model = new RunningNodes(_world);
        var links = new LinkFaults(_world, model, _faults.Random);
        Repeat(Fault.Split, links.Split);
        Repeat(Fault.Isolation, links.Isolate);
        Repeat(Fault.OneWay, links.CutOneWay);
        Repeat(Fault.Partial, links.CutPartially);
        Repeat(Fault.ClientCut, links.CutOffClient);
        Repeat(Fault.Clogging, links.Clog);

        void Repeat(Fault fault, Action strike) => _faults.Repeat(fault, () =>
        {
            if (model.Nodes.Count > 0)
                strike();
        });
    }

    private sealed class RunningNodes(World world) : FaultModel(world)
    {
        public override IReadOnlyList<Node> Nodes => [.. World.Nodes.Where(node => node.IsUp)];
    }
}
