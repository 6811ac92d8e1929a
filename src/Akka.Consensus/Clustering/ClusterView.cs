using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Internals;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering;

/// <summary>
/// The members of the Akka cluster, built from its events, in the terms of the <see cref="DowningRule"/>. Not thread-safe.
/// </summary>
internal sealed class ClusterView(Cluster.Cluster cluster)
{
    private readonly string _name = ClusterName.Of(cluster.System);
    private readonly Dictionary<string, Member> _members = [];
    private readonly HashSet<string> _unreachable = [];

    /// <summary>This member; null before it has joined, and after its removal.</summary>
    public Member? Self => Find(IdOf(cluster.SelfUniqueAddress));

    public IEnumerable<Member> Members => _members.Values;

    /// <summary>The present members, for a caller that does not follow the events. Thread-safe.</summary>
    public static async Task<IReadOnlyCollection<Member>> ReadMembersAsync(Cluster.Cluster cluster)
    {
        var state = await cluster.System.ReceiveOneAsync<ClusterEvent.CurrentClusterState>(cluster.SendCurrentClusterState)
            .ConfigureAwait(false);
        return state.Members;
    }

    public string IdOf(UniqueAddress member) => ClusterName.OfMember(_name, member);

    public bool IsReachable(Member member) => !_unreachable.Contains(IdOf(member.UniqueAddress));

    public Member? Find(string id) => _members.GetValueOrDefault(id);

    public string? IdAt(Address address) => _members.FirstOrDefault(m => m.Value.Address == address).Key;

    public void Observe(ClusterEvent.IClusterDomainEvent happened)
    {
        switch (happened)
        {
            case ClusterEvent.MemberRemoved { Member.UniqueAddress: var removed }:
                _members.Remove(IdOf(removed));
                _unreachable.Remove(IdOf(removed));
                break;
            case ClusterEvent.IMemberEvent { Member: var member }:
                _members[IdOf(member.UniqueAddress)] = member;
                break;
            case ClusterEvent.UnreachableMember { Member.UniqueAddress: var unreachable }:
                _unreachable.Add(IdOf(unreachable));
                break;
            case ClusterEvent.ReachableMember { Member.UniqueAddress: var reachable }:
                _unreachable.Remove(IdOf(reachable));
                break;
        }
    }

    public List<ClusterMember> Others(ConsensusSettings settings) =>
    [
        .. _members.Where(m => m.Value.UniqueAddress != cluster.SelfUniqueAddress)
            .Select(m => new ClusterMember(m.Key, settings.VoterWith(m.Value.Roles))
            {
                IsUnreachable = _unreachable.Contains(m.Key),
                IsSuspectedHere = !cluster.FailureDetector.IsAvailable(m.Value.Address),
                IsGoing = m.Value.Status is MemberStatus.Exiting or MemberStatus.Down,
                IsDown = m.Value.Status is MemberStatus.Down,
                HasLeases = m.Value.HasRole(Leases.LeaseCheck.Role),
            }),
    ];
}
