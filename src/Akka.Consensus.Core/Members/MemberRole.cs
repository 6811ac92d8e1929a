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
