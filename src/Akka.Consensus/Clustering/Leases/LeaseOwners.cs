using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Internals;
using Akka.Coordination;

namespace Akka.Consensus.Clustering.Leases;

/// <summary>The actors that have acquired leases, such as singleton managers and shards. Thread-safe.</summary>
internal sealed class LeaseOwners(ExtendedActorSystem system) : IExtension
{
    private readonly ConditionalWeakTable<IActorRef, LeaseOwner> _owners = [];

    public IEnumerable<LeaseOwner> All => _owners.Select(entry => entry.Value);

    /// <summary>The actor that runs on this thread; null outside an actor.</summary>
    public LeaseOwner? Caller => LocalActors.Current is { } context ? _owners.GetValue(context.Self, actor => new(system, actor)) : null;

    /// <summary>The last result of <see cref="FindRefusal"/> that was not null.</summary>
    public string? Problem { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    public static LeaseOwners Of(ActorSystem system) => SystemExtension<LeaseOwners>.Of(system, s => new(s));

    /// <summary>
    /// Why a lease must not be granted; null if it may. With our provider, the actors under a lost lease must be stopped. So a lease that
    /// belongs to a singleton or a shard, by its creator, its caller or its name, is granted only to a caller that is recognized as one.
    /// </summary>
    public string? FindRefusal(LeaseOwner? caller, LeaseSettings lease, bool isCreatedByAkka)
    {
        if (caller is { HasNoMargin: true } || !DowningCheck.HasOurProvider(system))
            return null;
        if (!isCreatedByAkka && caller is not { IsAkkas: true } && !HasAkkasName(lease))
            return null;
        return Problem = $"The lease '{lease.LeaseName}' is refused, because its singleton or shard is not recognized in "
            + $"{LocalActors.AkkaVersion}, and could not be stopped if the lease were lost. Upgrade Akka.Consensus, or use an earlier "
            + "Akka.NET. If a lease of your own wraps ConsensusLease, call Acquire before its first await.";
    }

    /// <summary>The latest token of an actor, or of its nearest ancestor with a lease; null if there is none.</summary>
    public FencingToken? FindToken(IActorRef actor) => FindOwner(actor)?.LastGrant?.Token;

    /// <summary>The grant whose loss stops a singleton or an entity; null for other actors.</summary>
    public LockHandle? FindGrant(IActorRef actor) => FindOwner(actor) is { HasNoMargin: true } owner ? owner.LastGrant : null;

    /// <summary>Completes when no singleton or entity runs any more.</summary>
    public Task WhenAllStoppedAsync() => Task.WhenAll(All.Select(owner => owner.WhenStoppedAsync()));

    private LeaseOwner? FindOwner(IActorRef actor)
    {
        for (var next = actor; next is not null; next = next.Parent())
        {
            if (_owners.TryGetValue(next, out var owner) && owner.LastGrant is not null)
                return owner;
        }

        return null;
    }

    private bool HasAkkasName(LeaseSettings lease) => lease.OwnerName == system.Provider.DefaultAddress.HostPort()
        && (lease.LeaseName.StartsWith($"{system.Name}-singleton-akka://", StringComparison.Ordinal)
            || AkkaSharding.Regions(system).Any(region => IsOfShardIn(region, lease.LeaseName)));

    private bool IsOfShardIn(IActorRef region, string lease) => lease.Split($"{system.Name}-shard-{AkkaSharding.IdOf(region)}-", 2)
        is ["", var id] && !region.Child(Uri.EscapeDataString(id)).IsNobody();
}
