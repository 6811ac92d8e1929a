using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// Gives a shard coordinator Akka's removal margin while members without leases host its shards, as in a rollout that adds or removes our
/// downing provider. Such a member may run for that long after its removal, and another one would start its shards without asking for a
/// lease. Thread-safe.
/// </summary>
/// <remarks>A coordinator reads the margin when it is created. So one that lacks it is stopped, and Akka creates it again.</remarks>
internal sealed class CoordinatorMargins(ExtendedActorSystem system) : IExtension
{
    // By the path of each coordinator's singleton manager: its latest coordinator here, and whether that has read a margin.
    private readonly ConcurrentDictionary<ActorPath, (IActorRef Actor, bool HasMargin)> _created = new();

    // The members that lacked a region when they last responded, such as a seed node.
    private volatile HashSet<(UniqueAddress Member, ActorPath Region)> _withoutRegion = [];
    private volatile HashSet<ActorPath> _needed = [];

    public static CoordinatorMargins Of(ActorSystem system) => SystemExtension<CoordinatorMargins>.Of(system, s => new(s));

    /// <summary>Whether the actor that runs on this thread is a coordinator that needs the margin.</summary>
    public bool IsNeededByCaller()
    {
        if (LocalActors.Current is not { Self: var caller } || AkkaSharding.ManagerOf(caller.Path) is not { } manager)
            return false;
        var isNeeded = _needed.Contains(manager);
        _created[manager] = (caller, isNeeded);
        return isNeeded;
    }

    /// <summary>Asks the members without leases for their regions, and restarts the coordinators that lack their margin.</summary>
    public async Task RefreshAsync(IEnumerable<Member> members)
    {
        var regions = AkkaSharding.Regions(system).Select(region => region.Path).ToList();
        var unleased = members.Where(member => !member.HasRole(LeaseCheck.Role) && member.Address != system.Provider.DefaultAddress);
        var found = await Task.WhenAll(unleased.SelectMany(_ => regions, AskAsync)).ConfigureAwait(false);
        _withoutRegion = [.. found.Where(one => !one.IsHosted).Select(one => (one.Member, one.Region))];
        _needed = [.. found.Where(one => one.IsHosted).Select(one => AkkaSharding.CoordinatorOf(one.Region))];

        foreach (var (manager, coordinator) in _created)
        {
            if (coordinator.HasMargin || !_needed.Contains(manager) || !_created.TryRemove(new(manager, coordinator)))
                continue;
            system.ConsensusLog().Info("A member without WithConsensusClustering hosts shards, so the coordinator {0} restarts with Akka's "
                + "removal margin.", manager.ToStringWithoutAddress());
            coordinator.Actor.StopTree();
        }
    }

    /// <summary>A member that has never responded may have been cut off just after it got shards.</summary>
    private async Task<(UniqueAddress Member, ActorPath Region, bool IsHosted)> AskAsync(Member member, ActorPath region)
    {
        var theirs = new RootActorPath(member.Address) / region.Elements;
        var response = await AffiliationActor.IdentifyAsync(system, theirs).ConfigureAwait(false);
        var isHosted = response is null ? !_withoutRegion.Contains((member.UniqueAddress, region)) : response.Subject is not null;
        return (member.UniqueAddress, region, isHosted);
    }
}
