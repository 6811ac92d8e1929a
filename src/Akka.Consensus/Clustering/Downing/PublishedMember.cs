using Akka.Cluster;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Clustering.Downing;

/// <summary>A member of an Akka cluster, as another member describes it in the value of a lock.</summary>
/// <param name="Id">See <see cref="Core.Downing.ClusterLocks"/>.</param>
/// <param name="NodeId">The id of its consensus node; empty if it has none.</param>
/// <param name="Status">Akka's status, in lower case.</param>
/// <param name="IsReachable">Whether no failure detector reports it.</param>
/// <param name="IsOldest">Whether it has been up for the longest.</param>
/// <param name="Version">Its <c>akka.cluster.app-version</c>.</param>
/// <param name="Roles">Its roles, without those that only identify its consensus node.</param>
internal sealed record PublishedMember(string Id, string NodeId, string Status, bool IsReachable, bool IsOldest, string Version,
    IReadOnlyList<string> Roles)
{
    /// <summary>Its host and port.</summary>
    public string Address => Core.Downing.ClusterLocks.AddressOf(Id).Split('@')[^1];

    /// <summary>The name of its node, or else its address.</summary>
    public string Name => NodeId.Length > 0 ? Core.Members.NodeName.Of(new Core.NodeId(NodeId)) : Address;

    public static List<PublishedMember> In(ClusterView view, ConsensusSettings settings)
    {
        var oldest = view.Members.Where(m => m.Status is MemberStatus.Up or MemberStatus.Leaving)
            .Aggregate(default(Member), (older, next) => older?.IsOlderThan(next) == true ? older : next);
        return
        [
            .. from member in view.Members
               let node = settings.VoterWith(member.Roles) ?? new Core.NodeId("")
               let roles = member.Roles
                   .Except([ConsensusSettings.RoleOf(node), ConsensusSettings.RoleOfGroup(settings.Group), Leases.LeaseCheck.Role])
               select new PublishedMember(view.IdOf(member.UniqueAddress), node.Value, $"{member.Status}".ToLowerInvariant(),
                   view.IsReachable(member), member.Equals(oldest), $"{member.AppVersion}", [.. roles.Order(StringComparer.Ordinal)]),
        ];
    }

    /// <returns>Null if the value has another format.</returns>
    public static PublishedMember? Parse(string id, string? value) =>
        value?.Split('|') is [var node, var status, var reachable, var oldest, var version, .. var roles]
            ? new PublishedMember(id, node, status, reachable == "reachable", oldest == "oldest", version, roles)
            : null;

    public string ToValue() => PlainText.Shorten(
        string.Join('|', [NodeId, Status, IsReachable ? "reachable" : "unreachable", IsOldest ? "oldest" : "", Version, .. Roles]),
        Request.MaxTextLength);
}
