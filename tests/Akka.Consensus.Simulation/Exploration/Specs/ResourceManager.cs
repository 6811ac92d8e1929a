namespace Akka.Consensus.Simulation.Exploration.Specs;

/// <summary>The state of a resource manager in a transaction.</summary>
internal enum ResourceManager
{
    Working,
    Prepared,
    Committed,
    Aborted,
}
