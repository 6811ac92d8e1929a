using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors;
using Akka.Consensus.Internals;
using Akka.Event;

namespace Akka.Consensus.Clustering;

/// <summary>
/// Stops those shards of a local region that the coordinator has allocated to another. Distributed Data gossips by address, so a second
/// cluster can overwrite the coordinator's state. A shard that it has forgotten would keep the lease from its new owner for ever.
/// </summary>
/// <remarks>
/// Stopping a shard is always safe: its lease is released after its entities have stopped, and its region asks the coordinator again.
/// The check never ends, because a region restarts a stopped shard on its next message, without asking.
/// </remarks>
internal sealed class StrayShards(Cluster.Cluster cluster, ActorRefWithCell region) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly HashSet<IActorRef> _checked = [];
    private Dictionary<string, IActorRef> _asked = [];

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TimeSpan.Zero, Interval);

    protected override void OnReceive(object message)
    {
        if (message is Tick)
            cluster.SendCurrentClusterState(Self);
        else if (message is ClusterEvent.CurrentClusterState state)
            AskCoordinator(state.Members);
        else if (AkkaSharding.HomeIn(message) is var (id, home) && _asked.Remove(id, out var shard))
            Check(id, shard, home);
    }

    private void AskCoordinator(IEnumerable<Member> members)
    {
        var role = AkkaSharding.RoleOf(region.Underlying.Props);
        var hosts = members.Where(member => member.Status == Cluster.MemberStatus.Up && (role is null or "" || member.HasRole(role)));
        if (hosts.Min(Member.AgeOrdering) is not { } oldest)
            return;
        var path = AkkaSharding.CoordinatorOf(region.Path) / "singleton" / "coordinator";
        var coordinator = Context.ActorSelection(new RootActorPath(oldest.Address) / path.Elements);
        _checked.IntersectWith(region.Children);
        _asked = region.Children.Except(_checked).ToDictionary(shard => Uri.UnescapeDataString(shard.Path.Name));
        foreach (var request in _asked.Keys.Select(AkkaSharding.GetShardHome).OfType<object>())
            coordinator.Tell(request, Self);
    }

    private void Check(string id, IActorRef shard, IActorRef home)
    {
        _checked.Add(shard);
        if (home.Equals(region) || !region.Children.Contains(shard) || AkkaSharding.BeginHandOff(id) is not { } forget)
            return;
        _log.Warning("Stopping {0}, because its coordinator has allocated it to {1}. A second cluster may have overwritten its state.",
            shard.Path.ToStringWithoutAddress(), home.Path.Address);
        region.Tell(forget, Self);

        // A shard that waits for its lease would not process a hand-off.
        Context.Stop(shard);
    }
}
