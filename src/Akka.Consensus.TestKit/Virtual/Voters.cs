using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Simulation.Kit;
using Group = Akka.Consensus.Simulation.Kit.Group;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>The voters of a simulation, with the same cores as real ones.</summary>
internal sealed class Voters
{
    public Voters(World world, SimulatedSettings settings, Timeline timeline, Random random)
    {
        Group = new Group(world) { AllowsUnknownAddresses = true, SlowTickInterval = settings.Consensus.Limits.ElectionTimeout / 4 };
        Nodes = [.. Enumerable.Range(1, settings.Voters).Select(number => world.AddNode($"node-{number}"))];
        var quorum = Quorum.Majority([.. Nodes.Select(node => node.Id)]);
        foreach (var node in Nodes)
        {
            var cores = VoterCores.Of(node.Id, quorum, settings.Consensus, settings.Machines, random, wallClock: null, settings.Parts);
            var log = timeline.LogOf(node.Name);

            // A simulation has no transactions.
            foreach (var role in VoterCores.Roles.Except([Role.CommitAcceptor, Role.Coordinator]))
                Group.Add(node, new RoleAddress(role, node.Name), role == Role.Learner ? NewLearner : () => cores.New(role));

            IRole NewLearner() => cores.NewLearner(
                (name, thrown) => log.Error("The state machine '{0}' failed: {1}", name, thrown.Message),
                report => Actors.Hooks.ReplicaHooks.Log(report, log)).Role;
        }

        foreach (var node in Nodes)
            node.Start();
    }

    public Group Group { get; }

    public IReadOnlyList<Node> Nodes { get; }

    /// <summary>The voter that serves with the highest ballot; null if none does.</summary>
    public Node? Leader => Nodes.Where(node => ProposerOf(node)?.Leader.IsServing == true).MaxBy(node => ProposerOf(node)!.Leader.Leader);

    /// <summary>Whether a leader serves, and all have the current level. A fault before that could keep the group at the first.</summary>
    public bool AreFounded => Leader is not null && Nodes.All(node => ProposerOf(node)?.Leader.Membership.Level == Versions.Current);

    /// <summary>The leader, and as many others as leave no majority.</summary>
    public IEnumerable<Node> Indispensable => Nodes.OrderBy(node => node != Leader).Take((Nodes.Count + 1) / 2).ToList();

    /// <summary>Whether a leader serves, and has no such session.</summary>
    public bool HaveEnded(SessionId session) => Leader is { } leader
        && Group.Role(RoleAddress.Learner(leader.Id)).Core is ReplicaRole { State: SessionTable sessions }
        && sessions.Find(session) is null;

    private AdministeredLeader? ProposerOf(Node node) => Group.Role(RoleAddress.Proposer(node.Id)).Core as AdministeredLeader;
}
