using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;

namespace Akka.Consensus;

/// <summary>The members of the group, as its leader knows them.</summary>
/// <param name="Configuration">The number of the configuration. It rises when the voters change.</param>
/// <param name="Leader">The id of the leader.</param>
/// <param name="IsChanging">Whether a change of voters is under way. Another is refused meanwhile.</param>
/// <param name="Members">The members, ordered by id.</param>
/// <param name="Removed">The ids of former members, which cannot be used again.</param>
public sealed record GroupMembers(long Configuration, string Leader, bool IsChanging, IReadOnlyList<GroupMember> Members,
    IReadOnlyList<string> Removed)
{
    /// <summary>How many more voters may fail while a majority stays healthy.</summary>
    public int ToleratedFailures =>
        HealthMonitor.ToleratedFailures([.. Members.Where(m => m.Role == MemberRole.Voter).Select(m => m.Health)]);
}

/// <summary>A member of the group.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Role">What it does.</param>
/// <param name="Since">The index of the log entry that gave it this role; 0 for an initial voter.</param>
/// <param name="Answers">Whether it has answered the leader within the election timeout. False if it has lost its journal.</param>
/// <param name="Behind">How many chosen entries it lacked when it last answered.</param>
public sealed record GroupMember(string Id, MemberRole Role, long Since, bool Answers, long Behind)
{
    /// <summary>Whether the member does its part.</summary>
    public MemberHealth Health { get; init; }

    /// <summary>The version that the member runs; null if it is unreachable.</summary>
    public string? Version { get; init; }

    /// <summary>Whether the node is drained, or is shutting down. It avoids leading until it restarts.</summary>
    public bool IsDrained { get; init; }
}
