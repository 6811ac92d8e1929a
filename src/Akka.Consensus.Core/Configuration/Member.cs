namespace Akka.Consensus.Core.Configuration;

/// <summary>What a member does in its group.</summary>
public enum MemberRole
{
    /// <summary>It counts towards quorums, and may lead.</summary>
    Voter,

    /// <summary>It has a copy of the log and answers reads, but counts towards no quorum.</summary>
    Learner,

    /// <summary>It has voted before. It serves what it has until the others need it no more.</summary>
    Leaving,
}

/// <summary>A member of a group.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Role">What it does.</param>
/// <param name="Since">The index of the entry that gave it this role; 0 for a founder.</param>
/// <param name="Journal">The incarnation of its journal; null if the log does not record one. It votes with no other journal.</param>
internal sealed record Member(NodeId Id, MemberRole Role, LogIndex Since, long? Journal);
