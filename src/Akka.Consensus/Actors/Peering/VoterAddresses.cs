using Akka.Cluster;
using Akka.Consensus.Core;

namespace Akka.Consensus.Actors.Peering;

/// <summary>
/// The present and former addresses of each voter according to cluster membership. Built from the events that an actor receives, because
/// <c>Cluster.State</c> is updated independently: when an event arrives the state may still be old, and no further event follows. Not
/// thread-safe.
/// </summary>
internal sealed class VoterAddresses(Func<Member, NodeId?> voter)
{
    private readonly Dictionary<UniqueAddress, NodeId> _voters = [];
    private readonly HashSet<UniqueAddress> _unreachable = [];

    /// <summary>The unreachable members.</summary>
    public IReadOnlyCollection<UniqueAddress> Unreachable => _unreachable;

    /// <summary>The unreachable members whose voters are reachable at another address.</summary>
    public IReadOnlyList<UniqueAddress> Replaced => [.. _unreachable.Where(IsReplaced)];

    /// <summary>The voter that runs, or ran, at an address; null if none is known.</summary>
    public NodeId? VoterAt(UniqueAddress place) => _voters.TryGetValue(place, out var node) ? node : null;

    /// <summary>A reachable member that runs a voter; null if there is none.</summary>
    public UniqueAddress? Find(NodeId node) => _voters.FirstOrDefault(v => v.Value == node && !_unreachable.Contains(v.Key)).Key;

    /// <summary>Handles a cluster event.</summary>
    public void Observe(ClusterEvent.IClusterDomainEvent happened)
    {
        switch (happened)
        {
            case ClusterEvent.UnreachableMember gone:
                Seen(gone.Member);
                Missed(gone.Member.UniqueAddress);
                break;
            case ClusterEvent.ReachableMember back:
                Heard(back.Member.UniqueAddress);
                break;
            case ClusterEvent.IMemberEvent { Member.Status: MemberStatus.Down or MemberStatus.Exiting or MemberStatus.Removed } end:
                Gone(end.Member.UniqueAddress);
                break;
            case ClusterEvent.IMemberEvent seen:
                Seen(seen.Member);
                break;
        }
    }

    /// <summary>A voter is a member at this address.</summary>
    public void Seen(NodeId node, UniqueAddress place) => _voters[place] = node;

    /// <summary>The member at this address is unreachable.</summary>
    public void Missed(UniqueAddress place) => _unreachable.Add(place);

    /// <summary>The member at this address is reachable again.</summary>
    public void Heard(UniqueAddress place) => _unreachable.Remove(place);

    /// <summary>The member at this address is leaving, or was removed.</summary>
    public void Gone(UniqueAddress place)
    {
        _voters.Remove(place);
        _unreachable.Remove(place);
    }

    /// <summary>Whether the voter at this address is unreachable there and reachable elsewhere.</summary>
    public bool IsReplaced(UniqueAddress place) => SuccessorOf(place) is not null;

    /// <summary>The new address of a voter that is unreachable at this one; null if there is none.</summary>
    public UniqueAddress? SuccessorOf(UniqueAddress place) => _unreachable.Contains(place) && _voters.TryGetValue(place, out var node)
        ? _voters.Where(other => other.Value == node && other.Key.Address != place.Address && !_unreachable.Contains(other.Key))
            .Select(other => other.Key).FirstOrDefault()
        : null;

    private void Seen(Member member)
    {
        if (voter(member) is { } node)
            Seen(node, member.UniqueAddress);
    }
}
