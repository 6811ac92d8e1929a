using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Core.Downing;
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
        var state = new TaskCompletionSource<ClusterEvent.CurrentClusterState>(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.SendCurrentClusterState(cluster.System.Provider.CreateFutureRef(state));
        return (await state.Task.ConfigureAwait(false)).Members;
    }

    public string IdOf(UniqueAddress member) => ClusterName.OfMember(_name, member);

    public bool IsReachable(Member member) => !_unreachable.Contains(IdOf(member.UniqueAddress));

    public ClusterMember Describe(Member member, ConsensusSettings settings) =>
        new(IdOf(member.UniqueAddress), settings.VoterWith(member.Roles));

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

    /// <summary>
    /// The events that subscribers lack to arrive at the gossip's state. Akka never announces that a quarantined member is reachable
    /// again, although it is once the member that quarantined it is removed. Routers would leave it out permanently.
    /// </summary>
    public IEnumerable<ClusterEvent.IReachabilityEvent> MissingEvents(ClusterEvent.CurrentClusterState state)
    {
        foreach (var member in state.Members.Where(m => m.UniqueAddress != cluster.SelfUniqueAddress))
        {
            var isUnreachable = state.Unreachable.Contains(member);
            if (isUnreachable != _unreachable.Contains(IdOf(member.UniqueAddress)))
                yield return isUnreachable ? new ClusterEvent.UnreachableMember(member) : new ClusterEvent.ReachableMember(member);
        }
    }

    public List<ClusterMember> Others(ConsensusSettings settings) =>
    [
        .. _members.Where(m => m.Value.UniqueAddress != cluster.SelfUniqueAddress).Select(m => Describe(m.Value, settings) with
        {
            IsUnreachable = _unreachable.Contains(m.Key),
            IsSuspectedHere = !cluster.FailureDetector.IsAvailable(m.Value.Address),
            IsGoing = m.Value.Status is MemberStatus.Exiting or MemberStatus.Down,
        }),
    ];
}
