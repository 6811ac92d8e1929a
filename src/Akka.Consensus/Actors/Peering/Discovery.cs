using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Where this node looks for other members, and whether it has found them all. Thread-safe.</summary>
internal sealed class Discovery(ExtendedActorSystem system, Peers peers, ConsensusSettings settings)
{
    /// <summary>The addresses of the seed nodes, and those that this node remembers.</summary>
    public ImmutableArray<NodeAddress> Seeds { get; set; } = settings.SeedNodes;

    /// <summary>Where the members ran before this node started.</summary>
    public IReadOnlyDictionary<NodeId, NodeAddress> Remembered { get; set; } = ImmutableDictionary<NodeId, NodeAddress>.Empty;

    /// <summary>The nodes that have answered under <c>akka.consensus.peers</c>, and how far that search has got.</summary>
    public FoundPeers Found { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = new([], Search.NotBegun);

    /// <summary>The addresses at which other members may run.</summary>
    public IEnumerable<NodeAddress> Candidates => Seeds.Concat(Found.Addresses).Except(peers.MembersWithoutNode).Union(peers.Places)
        .Where(address => address != system.Provider.DefaultAddress && address.Protocol == system.Provider.DefaultAddress.Protocol);

    /// <summary>The addresses of nodes that have this group's settings and are not its members. They may be members of another.</summary>
    public IEnumerable<NodeAddress> Outsiders => Found.Addresses
        .Union(peers.Joined.Select(peers.Find).OfType<NodeAddress>().Intersect(peers.Members)).Where(address => !IsOfMember(address));

    /// <summary>Whether a member may run at an address that this node has not reached. Members without the role do not count.</summary>
    public Search Search => Found.Search == Search.NotBegun && Seeds.IsEmpty && !peers.Members.Any() ? Search.NotBegun
        : !settings.PeerNames.IsEmpty && Found.Search != Search.Complete ? Search.Incomplete
        : Candidates.Except(peers.Members.Except(peers.Places)).All(address => peers.Book.IsHeardAt(Clock.Now, address)) ? Search.Complete
        : Search.Incomplete;

    /// <summary>Whether this node is in no group, or does not know where one of its voters is.</summary>
    public bool IsSeeking => peers.StandByFor is not [_, ..]
        && peers.Identity.Membership is var membership && (!membership.IsKnown || membership.Voters.Any(m => peers.Find(m) is null));

    /// <summary>Whether this node or another member of its group runs at an address.</summary>
    public bool IsOfMember(NodeAddress address) =>
        address == system.Provider.DefaultAddress || peers.Identity.Membership.Members.Any(member => peers.Find(member.Id) == address);

    /// <summary>
    /// From where a member has last sent an accepted message, in this process or before. Cluster membership cannot tell that: a recovered
    /// copy of the member has the same id, and may join the cluster from anywhere.
    /// </summary>
    public NodeAddress? LastAddressOf(NodeId member) => peers.Book.LastAddressOf(member) ?? Remembered.GetValueOrDefault(member);
}

/// <summary>The result of asking the hosts of <c>akka.consensus.peers</c>.</summary>
/// <param name="Addresses">The addresses by which the nodes there call themselves.</param>
/// <param name="Search">Whether a name has resolved, and whether a node has answered at every address of every name.</param>
internal sealed record FoundPeers(ImmutableArray<NodeAddress> Addresses, Search Search);
