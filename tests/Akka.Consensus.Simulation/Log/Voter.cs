using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>The three roles of a replicated log on one node.</summary>
internal sealed class Voter
{
    public Voter(LogCluster cluster, Node node)
    {
        Node = node;
        var (quorum, settings, cores) = (cluster.Quorum, cluster.Plan.Group, cluster.Cores);
        Acceptor = cluster.Group.Add(node, RoleAddress.Acceptor(Id),
            () => cores.NewAcceptor(Id, quorum, settings, (long)cluster.World.Random.Next()));
        Proposer = cluster.Group.Add(node, RoleAddress.Proposer(Id), () =>
        {
            var leader = cores.NewLeaderRole(Id, quorum, settings, cores.NewProposer(Id, quorum, settings),
            [
                new StateMachineInstaller(cluster.Deployment?.RegisteredOn(node) ?? []),
                new Format2Supervisor(Id, settings, isOver: () => cluster.World.Schedule.Now >= cluster.Plan.ThirdFormatFrom),
            ]);
            leader.FixedFormat = Versions.Current;
            return leader;
        });
        Learner = cluster.Group.Add(node, RoleAddress.Learner(Id), () =>
        {
            var table = cores.NewTable(cluster.Plan.Limits, new NodeMachines(cluster.Deployment?.RegisteredOn(node) ?? [], settings));
            table.Locks.Queries = settings;
            var observed = new ObservedStateMachine(table, (index, command) => cluster.Group.Delivered(Learner!, index, command));
            var learner = cores.NewLearner(Id, quorum, settings, observed);
            return new ReplicaRole(Id, settings, learner, table, cores.NewKeeper(Id, settings, learner, table.Machines));
        });
    }

    public Node Node { get; }

    public NodeId Id => Node.Id;

    public int Number => Node.Number;

    public RoleHost Acceptor { get; }

    public RoleHost Proposer { get; }

    public RoleHost Learner { get; }

    public LeaderRole? ProposerCore => (LeaderRole?)Proposer.Core;

    public ReplicaRole? LearnerCore => (ReplicaRole?)Learner.Core;

    public Acceptor? AcceptorCore => (Acceptor?)Acceptor.Core;

    /// <summary>Asks the node to stop. It hands over its leadership first.</summary>
    public void Leave() => Node.Run(() => Proposer.Call<LeaderRole>((core, now, effects) => core.Leave(now, effects)));
}
