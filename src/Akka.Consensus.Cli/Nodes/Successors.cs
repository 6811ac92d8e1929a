using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;

namespace Akka.Consensus.Cli;

/// <summary>
/// Removes the former address of a voter from the Akka cluster when the voter has come back at another address. (At the same address, Akka
/// does this itself.) Nothing else would remove it, because there is no downing provider, and while a member is unreachable, new members
/// cannot fully join. The former process has certainly ended: a voter needs its folder, which only one process at a time can use. (Akka
/// creates this class by its type.)
/// </summary>
internal sealed class Successors : ReceiveActor
{
    private const string RolePrefix = "consensus-node.";

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly VoterAddresses _places = new(VoterOf);
    private readonly HashSet<UniqueAddress> _removed = [];

    public Successors()
    {
        Receive<ClusterEvent.IClusterDomainEvent>(happened =>
        {
            _places.Observe(happened);
            foreach (var place in _places.Replaced.Where(_removed.Add))
                Remove(place);
            SetReceiveTimeout(_places.Unreachable.Count > 0 ? TimeSpan.FromSeconds(1) : null);
        });
        Receive<ReceiveTimeout>(_ => RemoveRetired());
    }

    protected override void PreStart() => _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
        typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));

    protected override void PostStop() => _cluster.Unsubscribe(Self);

    private static NodeId? VoterOf(Member member) =>
        member.Roles.FirstOrDefault(r => r.StartsWith(RolePrefix, StringComparison.Ordinal)) is { } role
            ? new NodeId(role[RolePrefix.Length..])
            : null;

    private void Remove(UniqueAddress place)
    {
        Terminal.Out.Line($"{_places.VoterAt(place)} is no longer at {place.Address}, because it has restarted at another address.");
        _cluster.Down(place.Address);
    }

    /// <summary>A dead node that the group has removed will not come back, and would keep new nodes from becoming members.</summary>
    private void RemoveRetired()
    {
        var retired = Consensus.Get(Context.System).Peers.Identity.Membership.Retired;
        foreach (var place in _places.Unreachable.Where(p => _places.VoterAt(p) is { } node && retired.Contains(node)).Where(_removed.Add))
            _cluster.Down(place.Address);
    }
}
