using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>
/// When two regions have started the same shard, stops the instance to which the coordinator has not allocated it. A coordinator forgets
/// running shards if its journal is in memory, or if a second cluster has overwritten its state in Distributed Data. Plain Akka then runs
/// both instances. With leases, the second would wait until the first one's process exits.
/// </summary>
/// <remarks>
/// Only the lease keeps the instances apart, and it is released after the entities have stopped. So an outdated response costs at most a
/// restart of the shard. The stray's region forgets the allocation first, or it would start the shard again without asking.
/// <para>Two effects remain. If a rebalance or a shutdown moves the waiting instance first, Akka drops its buffered messages. Akka also
/// restarts a whole region if the coordinator forgets a shard for which that region is buffering.</para>
/// </remarks>
/// <param name="system">This process's ActorSystem.</param>
/// <param name="shard">A shard of this process.</param>
internal sealed class StrayShards(ExtendedActorSystem system, IActorRef shard)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly IActorRef _region = shard.Parent()!;

    /// <summary>
    /// After a lost lease, the region would restart the shard without asking. If a new coordinator has allocated it elsewhere by then, the
    /// region fails, with all its shards. With a durable coordinator the region keeps the allocation, and recovers without waiting for it.
    /// </summary>
    public void BeforeStop()
    {
        if (AkkaSharding.UsesInMemoryJournal(system, _region))
            _region.Tell(ShardingProtocol.BeginHandOff(shard), ActorRefs.Nobody);
    }

    /// <summary>Does nothing unless the coordinator responds while the shard still waits for the lease that another member holds.</summary>
    public async Task RepairAsync(Address holder, IEnumerable<Member> members, Func<bool> isWaiting)
    {
        if (await AskCoordinatorAsync(members).ConfigureAwait(false) is not { } allocated || !isWaiting())
            return;
        if (allocated.Equals(_region))
            HandOff(holder);
        else
            StopWaiting(allocated.Path.Address);
    }

    /// <returns>The region to which the shard is allocated; null if there is no response.</returns>
    private async Task<IActorRef?> AskCoordinatorAsync(IEnumerable<Member> members)
    {
        var role = AkkaSharding.SettingsOf(_region)?.Role;
        var hosts = members.Where(m => m.Status == Cluster.MemberStatus.Up && (role is null or "" || m.HasRole(role)));
        if (hosts.Min(Member.AgeOrdering) is not { } oldest)
            return null;
        var path = AkkaSharding.CoordinatorOf(_region.Path) / "singleton" / "coordinator";
        var coordinator = system.ActorSelection(new RootActorPath(oldest.Address) / path.Elements);
        var response = coordinator.Ask(ShardingProtocol.GetShardHome(shard), Patience);
        await ((Task)response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return response.IsCompletedSuccessfully ? ShardingProtocol.RegionIn(await response.ConfigureAwait(false)) : null;
    }

    private void HandOff(Address holder)
    {
        system.ConsensusLog().Warning("Handing off {0} on {1}, because its coordinator has allocated it to this node. "
            + "The coordinator may have lost its state.", shard.Path.ToStringWithoutAddress(), holder);

        // Untrusted mode would drop a selection of the region.
        var region = system.Provider.ResolveActorRef(new RootActorPath(holder) / _region.Path.Elements);
        Send(region, ShardingProtocol.BeginHandOff(shard));
        Send(region, ShardingProtocol.HandOff(shard));
    }

    private void StopWaiting(Address allocated)
    {
        system.ConsensusLog().Warning("Stopping {0}, because its coordinator has allocated it to {1}. "
            + "The coordinator may have lost its state.", shard.Path.ToStringWithoutAddress(), allocated);
        Send(_region, ShardingProtocol.BeginHandOff(shard));

        // A shard that waits for its lease has no entities. A hand-off would drop the messages that its region has buffered.
        system.Stop(shard);
    }

    /// <summary>Discards the response. With Akka's <c>IgnoreRef</c> as the sender, a remote receiver would close the connection.</summary>
    private static void Send(IActorRef region, object message) =>
        _ = region.Ask(message, Patience).ContinueWith(static response => response.Exception, TaskScheduler.Default);
}
