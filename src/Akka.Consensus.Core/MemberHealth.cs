namespace Akka.Consensus;

/// <summary>Whether a member does its part. The leader judges every member, and a node adds what it knows about itself.</summary>
public enum MemberHealth
{
    /// <summary>No leader is known that has judged it.</summary>
    Unknown,

    /// <summary>A voter is admitted, its votes arrive at the leader, and it applies the log. Any other member has caught up.</summary>
    Healthy,

    /// <summary>The member does not respond. A voter that has lost its journal also appears this way to other nodes.</summary>
    Silent,

    /// <summary>It may not vote: its journal is new or was lost, it waits to be added, or it was removed.</summary>
    NotAdmitted,

    /// <summary>
    /// It answers, but its votes for recent entries do not arrive: its journal fails, it is still catching up, or it is a learner and an
    /// unresponsive voter has yet to be replaced.
    /// </summary>
    NotVoting,

    /// <summary>It does not apply the log, for example because it lacks a state machine; or it is a learner that is behind.</summary>
    NotApplying,
}
