using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Names;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>
/// The singletons and shards of this process that do not run, because another holder keeps their lease. Akka only retries. Thread-safe.
/// </summary>
internal sealed class RefusedLeases(ExtendedActorSystem system) : IExtension
{
    // An owner that stops asking does not always release, so a refusal also ends by its age.
    private static readonly TimeSpan Recent = TimeSpan.FromSeconds(30);

    // A single refusal may be a slow hand-over.
    private static readonly TimeSpan FirstRepair = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RepairInterval = TimeSpan.FromSeconds(5);

    private readonly ConditionalWeakTable<LeaseOwner, Refusal> _refusals = [];

    /// <summary>One description for each lease that has been refused for long, and still is.</summary>
    public IEnumerable<string> Problems => _refusals
        .Where(entry => entry.Value.WaitingSince == entry.Key.WaitingSince && Clock.Now - entry.Value.Last < Recent)
        .Select(entry => entry.Value.Problem).OfType<string>();

    public static RefusedLeases Of(ActorSystem system) => SystemExtension<RefusedLeases>.Of(system, s => new(s));

    /// <summary>
    /// Records a refusal, and looks for <see cref="StrayShards"/>. Warns once, when the session of a crashed holder would have expired.
    /// </summary>
    public async Task AddAsync(LeaseOwner owner, Acquire request, TimeSpan timeToLive)
    {
        if (owner.WaitingSince is not { } since)
            return;
        if (!_refusals.TryGetValue(owner, out var refusal) || refusal.WaitingSince != since)
            _refusals.AddOrUpdate(owner, refusal = new Refusal(since));
        refusal.Last = Clock.Now;
        if (owner is { IsShard: true, HasNoMargin: true } && refusal.Last >= refusal.NextRepair && Workaround.Shards.IsOn(system))
        {
            refusal.NextRepair = refusal.Last + RepairInterval;
            _ = RepairAsync(owner, request);
        }

        var lasted = refusal.Last - refusal.First;
        if (refusal.Problem is not null || (lasted < 1.5 * timeToLive && lasted < Recent))
            return;
        if (await FindHolderAsync(request).ConfigureAwait(false) is not { } held)
            return;
        refusal.Problem = $"{owner.Actor.Path.ToStringWithoutAddress()} cannot start, because its lease '{held.Name}' is held by "
            + $"{held.Holder}{(held.Node is null ? "" : $" on {held.Node}")}, in session {held.Session}. Check whether that process is "
            + "stuck, or belongs to another cluster with the same system name.";
        if (LogLimit.Of(system).TryPass("refused lease", held.Name, "singletons and shards"))
            system.ConsensusLog().Warning("{0}", refusal.Problem);
    }

    private async Task RepairAsync(LeaseOwner shard, Acquire request)
    {
        try
        {
            // A holder in shared mode is a shard of another role.
            if (await FindHolderAsync(request).ConfigureAwait(false) is not { Mode: LockMode.Exclusive } held)
                return;
            var (cluster, name) = (Cluster.Cluster.Get(system), ClusterName.Of(system));
            var client = system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;
            var members = await ClusterView.ReadMembersAsync(cluster).ConfigureAwait(false);
            var registry = await RegistryReader.TryReadAsync(client, name).ConfigureAwait(false);
            var id = registry?.Members.FirstOrDefault(member => member.Value.Session == new SessionId(held.Session)).Key;
            var holder = members.FirstOrDefault(member => ClusterName.OfMember(name, member.UniqueAddress) == id)?.Address;
            var strays = new StrayShards(system, shard.Actor);
            if (holder is not null && holder != cluster.SelfAddress)
                await strays.RepairAsync(holder, members, isWaiting: () => shard.WaitingSince is not null).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            system.ConsensusLog().Error(failure, "The allocation of {0} could not be checked.", shard.Actor.Path.ToStringWithoutAddress());
        }
    }

    private async Task<Locks.LockStatus?> FindHolderAsync(Acquire request)
    {
        try
        {
            // The exclusive lock comes last. Other roles may hold the shared one without being in the way.
            foreach (var demand in request.Demands.Reverse())
            {
                if (await ReplicatedLocks.Get(system).ListAsync(demand.Name).ConfigureAwait(false) is [var held])
                    return held;
            }
        }
        catch (Exception failure) when (failure is ConsensusUnavailableException or ConsensusOverloadedException or ObjectDisposedException)
        {
            // The next refusal asks again.
        }

        return null;
    }

    private sealed class Refusal(TimeSpan waitingSince)
    {
        public TimeSpan WaitingSince => waitingSince;

        public TimeSpan First { get; } = Clock.Now;

        public TimeSpan Last { get; set; }

        public TimeSpan NextRepair { get; set; } = Clock.Now + FirstRepair;

        public string? Problem { get; set; }
    }
}
