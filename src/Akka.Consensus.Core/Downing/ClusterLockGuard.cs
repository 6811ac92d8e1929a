using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Downing;

/// <summary>Checks, on the leader, who takes the <see cref="ClusterLocks"/> that can remove a member. Not thread-safe.</summary>
/// <remarks>
/// Operators may take them all. Otherwise a decision needs the session of a member of the same cluster, and a report needs that
/// of the reporting member. A witness is no member. It first closes the exited process's session, which needs that session's secret.
/// Naming the session of another client gains nothing, because a request with a wrong secret has no effect.
/// </remarks>
internal sealed class ClusterLockGuard
{
    private IReadOnlyList<MemberLock> _members = [];
    private LogIndex _upTo;

    /// <summary>Whether a client must show the operator secret with this request.</summary>
    public static bool IsRemovalRequest(Request request) =>
        request is Acquire acquire && NamesMember(acquire) && acquire.Demands.Any(demand => IsRemovalRequest(demand.Name));

    /// <inheritdoc cref="ILeaderWatch.Observe"/>
    public void Observe(Applied applied)
    {
        if (applied.UpTo < _upTo)
            return;
        _upTo = applied.UpTo;
        if (applied.IsWhole)
            _members = [];
        foreach (var change in applied.Watched)
        {
            if (change is MemberLocks members)
                _members = members.All;
        }
    }

    /// <returns>
    /// Whether the command may be proposed. If not, this node may only be behind. Call <see cref="Refuse"/> after a quorum round then.
    /// </returns>
    public bool Admit(Command command, bool isOperators) => isOperators || command is not SessionRequest request || Permits(request);

    /// <summary>Refuses the commands that are still not permitted. The client sends the others again.</summary>
    public void Refuse(ClientCommands doubted, Effects effects)
    {
        foreach (var request in doubted.Commands.OfType<SessionRequest>().Where(request => !Permits(request)))
            effects.Send(RoleAddress.Client(doubted.Client), new NotPermitted(request.Session, request.Sequence));
    }

    private static bool NamesMember(Acquire acquire) =>
        ClusterLocks.NamesMember(acquire.Name) || acquire.Others.Any(demand => ClusterLocks.NamesMember(demand.Name));

    private static bool IsRemovalRequest(string name) =>
        (After(ClusterLocks.DownRequestPrefix, name) ?? After(ClusterLocks.LeaveRequestPrefix, name)) is not null;

    private static string? After(string prefix, string name) =>
        name.StartsWith(prefix, StringComparison.Ordinal) ? name[prefix.Length..] : null;

    private bool Permits(SessionRequest request) =>
        request.Body is not Acquire acquire || !NamesMember(acquire) || PermitsAll(request.Session, acquire);

    private bool PermitsAll(SessionId session, Acquire acquire) =>
        acquire.Demands.All(demand => Permits(session, demand.Name, acquire.Value));

    private bool Permits(SessionId session, string name, string? value)
    {
        var report = After(ClusterLocks.LinkPrefix, name) ?? After(ClusterLocks.QuarantinePrefix, name)
            ?? After(ClusterLocks.SeedPrefix, name);
        if (report is not null)
            return _members.Contains(new MemberLock(report.Split('/')[0], session));
        if (After(ClusterLocks.DownedPrefix, name) is not { } downed)
            return !IsRemovalRequest(name);
        var cluster = ClusterLocks.SystemOf(downed);
        var isPeer = _members.Any(member => member.Session == session && ClusterLocks.SystemOf(member.Id) == cluster);
        return isPeer || (value == ClusterLocks.Exited && !_members.Any(member => member.Id == downed));
    }
}
