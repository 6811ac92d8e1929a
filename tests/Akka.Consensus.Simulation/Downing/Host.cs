using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Downing;

/// <summary>A machine that runs one member of the Akka cluster after another.</summary>
/// <param name="number">Its number. The voters come first.</param>
/// <param name="node">The consensus node in its process; null if it does not vote.</param>
internal sealed class Host(int number, Node? node)
{
    public int Number => number;

    public Node? Node => node;

    /// <summary>The latest process.</summary>
    public SimulatedMember Member { get; set; } = null!;

    /// <summary>Changes when the process restarts at another address.</summary>
    public int Port { get; set; }

    public string Address => $"{AkkaCluster.SystemName}@h{Number}:{Port}";

    public bool IsRunning => Member.Client is { IsUp: true, IsPaused: false };
}
