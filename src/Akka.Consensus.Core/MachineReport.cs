namespace Akka.Consensus.Core;

/// <summary>How a state machine of the application is on one node.</summary>
internal sealed record MachineReport(NodeId Node, string Name, StateMachineCondition Condition)
{
    /// <summary>The largest number of characters in <see cref="Problem"/>.</summary>
    public const int MaxProblemLength = 1024;

    /// <summary>What is wrong, and what to do; empty if nothing is.</summary>
    public string Problem { get; init; } = "";

    /// <summary>What may be wrong. It is only for the node's own log, and empty in a report from another node.</summary>
    public string Warning { get; init; } = "";

    /// <summary>The highest version of the node's code; 0 if the node has not registered the state machine.</summary>
    public int Version { get; init; }

    /// <summary>The version in effect; 0 while the state machine still runs in the learner's own thread, as in format 2.</summary>
    public int VersionInEffect { get; init; }

    /// <summary>The size of the last saved state.</summary>
    public long Bytes { get; init; }

    /// <summary>How many bytes the saved state may take.</summary>
    public long Limit { get; init; }

    /// <summary>How many bytes of commands the node keeps because no saved state includes them.</summary>
    public long Backlog { get; init; }

    /// <summary>The last check that the node has finished.</summary>
    public LogIndex Checked { get; init; }

    /// <summary>The digest of the state at <see cref="Checked"/>; null if it could not be saved.</summary>
    public long? Digest { get; init; }

    /// <summary>How long that took.</summary>
    public TimeSpan SaveTime { get; init; }

    /// <summary>Whether this copy was found to differ, here or on the node that it came from. Its digest is then no vote.</summary>
    public bool IsSuspect { get; init; }

    /// <summary>Whether the node's host lacks a culture or a time zone that the state machine may need.</summary>
    public bool LacksLocale { get; init; }

    /// <summary>The command that the node cannot apply; zero if there is none.</summary>
    public LogIndex StuckAt { get; init; }

    /// <summary>Whether the node has not yet applied the commands from before its start, and is still able to.</summary>
    public bool IsCatchingUp { get; init; }

    /// <summary>The random number of the node's process until the log has enrolled it; then 0.</summary>
    public long NewInstance { get; init; }

    /// <summary>Up to this index, the node cannot rule out that an earlier process or a former member has completed a command.</summary>
    public LogIndex UnknownUpTo { get; init; }

    /// <summary>Whether a hold stops the lane.</summary>
    public bool IsHeld { get; init; }

    /// <summary>The round of the hold whose command the node has not completed, and will not while the hold lasts; zero for none.</summary>
    public LogIndex ConfirmedRound { get; init; }

    /// <summary>What only the node's own proposer needs; default in a report from another node.</summary>
    public MachineLoad Load { get; init; }

    /// <summary>Whether the node answers commands and queries for the state machine.</summary>
    public bool IsServing => Condition <= StateMachineCondition.Disputed;

    /// <summary>Whether the node keeps all commands, for a restart on a host that has the locale.</summary>
    public bool KeepsCommandsForLocale => LacksLocale && Condition != StateMachineCondition.Running;

    /// <summary>Its largest size in a message, in bytes.</summary>
    public int Size => WireSize.Of(17, Node.Value, Name, Problem);
}

/// <summary>The work of a state machine on this node.</summary>
/// <param name="Lag">How long a command that is chosen now would wait.</param>
/// <param name="Cost">How long a command takes.</param>
/// <param name="ResultBytes">The size of the results of all state machines that clients have not acknowledged.</param>
/// <param name="LastCheck">The last check in the log.</param>
/// <param name="HasChanged">Whether the log has commands for it after that check.</param>
/// <param name="Handled">The last request of an operator that the log has carried out for it.</param>
internal readonly record struct MachineLoad(TimeSpan Lag, TimeSpan Cost, long ResultBytes, LogIndex LastCheck, bool HasChanged,
    long Handled)
{
    /// <summary>The version of the first check: see <c>RegisteredStateMachine.FirstVersion</c>.</summary>
    public int FirstVersion { get; init; }

    /// <summary>The revision of the membership that the learner has applied.</summary>
    public long Revision { get; init; }
}
