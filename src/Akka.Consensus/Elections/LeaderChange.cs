using Akka.Consensus.Core.Locks;

namespace Akka.Consensus;

/// <summary>An elected leader.</summary>
/// <param name="Term">A fencing token, higher than that of every earlier leader.</param>
/// <param name="Value">The value with which it campaigned.</param>
public sealed record ElectedLeader(FencingToken Term, string Value);

/// <summary>A change that an observer of an election receives.</summary>
/// <param name="Kind">What happened.</param>
/// <param name="Leader">The leader after the change; null if there is none.</param>
public sealed record LeaderChange(LeaderChangeKind Kind, ElectedLeader? Leader);

/// <summary>The kinds of change in an election.</summary>
public enum LeaderChangeKind
{
    /// <summary>No change: the state when the observer began.</summary>
    Present,

    /// <summary>A candidate was elected.</summary>
    Elected,

    /// <summary>The leader resigned, or its process closed its session.</summary>
    Resigned,

    /// <summary>The leader's session expired.</summary>
    Lost,

    /// <summary>An operator revoked the leadership.</summary>
    Removed,

    /// <summary>
    /// Changes were missed: the nodes no longer remember all events since the last one. <see cref="LeaderChange.Leader"/> is the leader
    /// after them.
    /// </summary>
    Missed,
}
