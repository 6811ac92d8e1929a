using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Downing;

/// <summary>A member that holds its own lock.</summary>
/// <param name="Node">Its consensus node; null if it has none.</param>
/// <param name="Token">The token of the grant. A higher one was granted later.</param>
/// <param name="RetainsMessages">See <see cref="ClusterLocks.RetainsMessages"/>.</param>
/// <param name="Session">The session that holds the lock, and the member's leases.</param>
internal readonly record struct Registration(NodeId? Node, FencingToken Token, bool RetainsMessages, SessionId Session)
{
    /// <summary>Reads a value of <see cref="ClusterLocks.ValueOf"/>.</summary>
    public static Registration Of(string value, FencingToken token, SessionId session) =>
        new(ClusterLocks.NodeIn(value), token, ClusterLocks.RetainsMessages(value), session);
}

/// <summary>What the log says about the members of one Akka cluster: the held <see cref="ClusterLocks"/>, and the voters.</summary>
internal sealed class Registry
{
    /// <param name="system">The name of the cluster's ActorSystems.</param>
    /// <param name="locks">Held locks, from a linearizable read. Those of other clusters and of applications are ignored.</param>
    /// <param name="voters">The voters, as the leader judges them.</param>
    public Registry(string system, IEnumerable<HeldLock> locks, IReadOnlyList<VoterStatus> voters)
    {
        Voters = voters;
        foreach (var held in locks)
        {
            if (held.Value is not { } value)
                continue;
            if (IdIn(ClusterLocks.MemberPrefix) is { } member)
                Members[member] = Registration.Of(value, held.Token, held.Session);
            else if (IdIn(ClusterLocks.DownedPrefix) is { } downed)
                Downed[downed] = value;
            else if (IdIn(ClusterLocks.LinkPrefix) is { } reporter)
                Reports.Add((reporter.Split('/')[0], value));
            else if (IdIn(ClusterLocks.QuarantinePrefix) is { } by)
                Quarantines.Add((by.Split('/')[0], value));
            else if (IdIn(ClusterLocks.SeedPrefix) is { } finder)
                Seeds.Add((finder.Split('/')[0], value));
            else if (IdIn(ClusterLocks.DownRequestPrefix) is { } unwanted)
                DownRequests[unwanted] = value;
            else if (IdIn(ClusterLocks.LeaveRequestPrefix) is { } leaving)
                LeaveRequests[leaving] = value;

            string? IdIn(string prefix) => ClusterLocks.IdIn(held.Name, prefix, system);
        }
    }

    /// <summary>The members that hold their own locks, by id.</summary>
    public SortedDictionary<string, Registration> Members { get; } = new(StringComparer.Ordinal);

    /// <summary>The reasons of the recent decisions, by the id of the downed member.</summary>
    public SortedDictionary<string, string> Downed { get; } = new(StringComparer.Ordinal);

    /// <summary>The members that an operator wants downed, each with the reason.</summary>
    public SortedDictionary<string, string> DownRequests { get; } = new(StringComparer.Ordinal);

    /// <summary>The members that an operator wants to leave, each with the reason.</summary>
    public SortedDictionary<string, string> LeaveRequests { get; } = new(StringComparer.Ordinal);

    /// <summary>Which members cannot reach which.</summary>
    public List<(string From, string To)> Reports { get; } = [];

    /// <summary>Which members have quarantined which.</summary>
    public List<(string By, string Of)> Quarantines { get; } = [];

    /// <summary>Which members have reached which processes at their seed nodes.</summary>
    public List<(string By, string Process)> Seeds { get; } = [];

    public IReadOnlyList<VoterStatus> Voters { get; }

    /// <summary>Whether a voter may be running at a member's address. It may until a leader has found it silent.</summary>
    public bool MayBeVoting(ClusterMember member) => !IsReplaced(member.Id)
        && Voters.Any(v => v.Node == member.Node && v.Health != MemberHealth.Silent
            && v.Location?.EndsWith($"/{ClusterLocks.AddressOf(member.Id)}", StringComparison.Ordinal) != false);

    public bool HasReported(string id) => Reports.Exists(report => report.From == id);

    public bool IsVoter(NodeId? node) => Voters.Any(v => v.Node == node);

    /// <summary>Whether a node is a voter that the leader cannot reach.</summary>
    public bool IsUnresponsive(NodeId? node) => Voters.Any(v => v.Node == node && v.Health == MemberHealth.Silent);

    /// <summary>Whether a member's node votes. One that the leader cannot hear counts only if it has reported a dead link itself.</summary>
    public bool Works(string id, NodeId? node) => Voters.FirstOrDefault(v => v.Node == node)?.Health switch
    {
        MemberHealth.Healthy or MemberHealth.NotApplying => true,
        MemberHealth.Silent => HasReported(id),
        _ => false,
    };

    /// <summary>Whether another process has registered at its address. Akka notices that only if it joins the same cluster.</summary>
    private bool IsReplaced(string id) =>
        !Members.ContainsKey(id) && Members.Keys.Any(other => ClusterLocks.AddressOf(other) == ClusterLocks.AddressOf(id));
}
