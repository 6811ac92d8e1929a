using System.Collections.Immutable;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Members;

/// <summary>The settings that nodes with names share.</summary>
internal sealed record Template(int Voters, ImmutableArray<string> BootstrapNodes)
{
    /// <summary>Shorter than the product's, so that a run settles soon.</summary>
    public static TimeSpan Probation { get; } = TimeSpan.FromSeconds(8);

    public int ExtraVoters { get; init; }

    public string Zone { get; init; } = "";

    /// <summary>With seats, whether this node is the one that bootstraps the group.</summary>
    public bool IsFounder { get; init; }

    public static ImmutableArray<string> FirstNames(int count) => [.. Enumerable.Range(0, count).Select(index => $"pod-{index}")];
}

/// <summary>Runs nodes with names as a StatefulSet does. A pod that loses its volume, or is removed, comes back with a new id.</summary>
internal sealed class Pods
{
    private readonly MembersCluster _cluster;
    private readonly List<Node> _pods = [];
    private readonly HashSet<Node> _removed = [];

    public Pods(MembersCluster cluster, int voters)
    {
        (_cluster, Voters) = (cluster, voters);
        cluster.AcceptorStepped += RejoinIfRemoved;
    }

    /// <summary>The number of voters in the template.</summary>
    public int Voters { get; set; }

    /// <summary>How many pods the template lists as bootstrap nodes; null for as many as it has voters.</summary>
    public int? Listed { get; set; }

    /// <summary>The present incarnation of each pod.</summary>
    public IReadOnlyList<Node> All => _pods;

    /// <summary>Completes a new pod, given its index.</summary>
    public Action<Node, int>? Created { get; set; }

    private World World => _cluster.World;

    /// <summary>Adds a stopped pod.</summary>
    public Node Add()
    {
        _pods.Add(NewIncarnation(_pods.Count));
        return _pods[^1];
    }

    /// <summary>Takes the last pod away permanently.</summary>
    public void RemoveLast()
    {
        _pods[^1].Lose();
        _pods.RemoveAt(_pods.Count - 1);
    }

    /// <summary>Stops a pod and empties its volume. Returns the stopped successor.</summary>
    public Node Wipe(Node pod)
    {
        var index = _pods.IndexOf(pod);
        pod.Lose();
        World.Faults.Note(Fault.WipedDisk, pod.Name, "comes back with an empty volume");
        return _pods[index] = NewIncarnation(index);
    }

    public void Restart(Node pod, int voters)
    {
        _cluster.Templates[pod] = TemplateOf(voters);
        pod.Crash();
        pod.Start();
    }

    private Template TemplateOf(int voters) => new(voters, Template.FirstNames(Listed ?? voters));

    private Node NewIncarnation(int index)
    {
        var node = _cluster.AddNode(NodeName.Incarnation($"pod-{index}", (uint)World.Random.Next()));
        _cluster.Templates[node] = TemplateOf(Voters);
        Created?.Invoke(node, index);
        return node;
    }

    private void RejoinIfRemoved(Node node, Acceptor acceptor)
    {
        if (!acceptor.IsRemoved || !_pods.Contains(node) || !_removed.Add(node))
            return;
        var isNewcomer = !acceptor.Membership.IsKnown;
        World.Schedule.After(1, Rejoin);

        void Rejoin()
        {
            if (!_pods.Contains(node))
                return;
            if (!_cluster.TryLeave(node, Role.CommitAcceptor) || !_cluster.TryLeave(node, Role.Coordinator))
            {
                World.Schedule.After(50 * Schedule.Millisecond, Rejoin);
                return;
            }

            if (isNewcomer)
                World.Probes.Hit(MembersProbe.NewcomerWasToldOfItsRemoval);
            Wipe(node).Start();
        }
    }
}
