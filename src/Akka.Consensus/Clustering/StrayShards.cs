using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering;

/// <summary>
/// When two regions have started the same shard, stops the instance to which the coordinator has not allocated it. A coordinator forgets
/// running shards if its journal is in memory, or if a second cluster has overwritten its state in Distributed Data. Plain Akka then runs
/// both instances. With leases, the second would wait until the first one's process exits.
/// </summary>
/// <remarks>
/// Only the lease keeps the instances apart, and it is released after the entities have stopped. So an outdated response costs at most a
/// restart of the shard. The stray's region forgets the allocation first, or it would start the shard again without asking.
/// </remarks>
/// <param name="waiting">A shard of this process whose lease is refused.</param>
internal sealed class StrayShards(LeaseOwner waiting)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(waiting.Actor.Underlying.System);
    private readonly ActorRefWithCell _region = (ActorRefWithCell)waiting.Actor.Parent;
    private readonly string _id = AkkaSharding.IdOf(waiting.Actor);

    /// <summary>Does nothing unless the holder is another member of this cluster, and the coordinator responds.</summary>
    /// <param name="session">The session that holds the shard's lease.</param>
    public async Task RepairAsync(SessionId session)
    {
        var members = await ClusterView.ReadMembersAsync(_cluster).ConfigureAwait(false);
        if (await FindOtherMemberAsync(members, session).ConfigureAwait(false) is not { } holder
            || await AskCoordinatorAsync(members).ConfigureAwait(false) is not { } allocated
            || waiting.WaitingSince is null)
            return;
        if (allocated.Equals(_region))
            HandOff(holder.Address);
        else
            StopWaiting(allocated.Path.Address);
    }

    private async Task<Member?> FindOtherMemberAsync(IEnumerable<Member> members, SessionId session)
    {
        var name = ClusterName.Of(_cluster.System);
        var client = _cluster.System.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;
        if (await RegistryReader.TryReadAsync(client, name).ConfigureAwait(false) is not { } registry)
            return null;
        var holder = registry.Members.FirstOrDefault(member => member.Value.Session == session).Key;
        return members.FirstOrDefault(m => m.Address != _cluster.SelfAddress && ClusterName.OfMember(name, m.UniqueAddress) == holder);
    }

    /// <returns>The region to which the shard is allocated; null if there is no response.</returns>
    private async Task<IActorRef?> AskCoordinatorAsync(IEnumerable<Member> members)
    {
        var role = AkkaSharding.RoleOf(_region.Underlying.Props);
        var hosts = members.Where(m => m.Status == Cluster.MemberStatus.Up && (role is null or "" || m.HasRole(role)));
        if (hosts.Min(Member.AgeOrdering) is not { } oldest || AkkaSharding.GetShardHome(_id) is not { } request)
            return null;
        var path = AkkaSharding.CoordinatorOf(_region.Path) / "singleton" / "coordinator";
        var coordinator = _cluster.System.ActorSelection(new RootActorPath(oldest.Address) / path.Elements);
        try
        {
            return AkkaSharding.RegionIn(await coordinator.Ask(request, Patience).ConfigureAwait(false));
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    private void HandOff(Address holder)
    {
        if (AkkaSharding.BeginHandOff(_id) is not { } forget || AkkaSharding.HandOff(_id) is not { } stop)
            return;
        _cluster.System.ConsensusLog().Warning("Handing off {0} on {1}, because its coordinator has allocated it to this node. "
            + "The coordinator may have lost its state.", waiting.Actor.Path.ToStringWithoutAddress(), holder);

        // Untrusted mode would drop a selection of the region.
        var region = _cluster.System.Provider.ResolveActorRef(new RootActorPath(holder) / _region.Path.Elements);
        Send(region, forget);
        Send(region, stop);
    }

    private void StopWaiting(Address allocated)
    {
        if (AkkaSharding.BeginHandOff(_id) is not { } forget)
            return;
        _cluster.System.ConsensusLog().Warning("Stopping {0}, because its coordinator has allocated it to {1}. "
            + "The coordinator may have lost its state.", waiting.Actor.Path.ToStringWithoutAddress(), allocated);
        Send(_region, forget);

        // A shard that waits for its lease has no entities. A hand-off would drop the messages that its region has buffered.
        waiting.Actor.Stop();
    }

    /// <summary>Discards the response. With Akka's <c>IgnoreRef</c> as the sender, a remote receiver would close the connection.</summary>
    private static void Send(IActorRef region, object message) =>
        _ = region.Ask(message, Patience).ContinueWith(static response => response.Exception, TaskScheduler.Default);
}
