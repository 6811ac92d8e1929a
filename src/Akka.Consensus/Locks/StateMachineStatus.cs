namespace Akka.Consensus;

/// <summary>How a state machine, or a map with the strategy <c>paxos</c>, is on one node.</summary>
/// <param name="Name">Its name. That of a map is <c>akka.consensus.maps/NAME</c>.</param>
/// <param name="Node">The node's id.</param>
/// <param name="Condition">Its condition on that node.</param>
public sealed record StateMachineStatus(string Name, string Node, StateMachineCondition Condition)
{
    /// <summary>What is wrong, and what to do; null if nothing is. A missing state machine is no problem until it is used.</summary>
    public string? Problem { get; init; }

    /// <summary>The size of its last saved state.</summary>
    public long Bytes { get; init; }

    /// <summary>How many bytes its saved state may take; 0 before the group has format 3.</summary>
    public long Limit { get; init; }

    /// <summary>The highest version that the node's code has; 0 if the node has not registered it.</summary>
    public int Version { get; init; }

    /// <summary>The version in effect; 0 before the group has format 3.</summary>
    public int VersionInEffect { get; init; }
}
