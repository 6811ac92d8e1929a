namespace Akka.Consensus;

/// <summary>How a state machine, or a map with the strategy <c>paxos</c>, is on one node. Locks work in every condition.</summary>
public enum StateMachineCondition
{
    /// <summary>It applies commands and answers.</summary>
    Running,

    /// <summary>It answers, but its state could not be saved. The node keeps its commands since the last save instead.</summary>
    NotSaved,

    /// <summary>It answers, but the voters have different states, and no majority has the same.</summary>
    Disputed,

    /// <summary>
    /// Its state differs from that of a majority of the voters, or it has used a culture or a time zone that the host lacks. So it is
    /// unavailable on this node.
    /// </summary>
    Differs,

    /// <summary>One call has not returned for a long time.</summary>
    Stalled,

    /// <summary>It cannot be created, load its state, or apply a command in this process.</summary>
    Failed,

    /// <summary>A version is in effect that the node's code does not have.</summary>
    Outdated,

    /// <summary>The node has not registered it, or has another kind under its name.</summary>
    Missing,

    /// <summary>An operator has retired it. Its state is gone.</summary>
    Retired,
}
