using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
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
    /// Why a lease must not be granted; null if it may. With our provider, the actors under a lost lease must be stopped. So if either the
    /// name or the caller shows that Akka asks for a singleton or a shard, both must be as expected.
    /// </summary>
    public string? FindRefusal(LeaseOwner? caller, LeaseSettings lease)
    {
        if (!DowningCheck.HasOurProvider(system) || lease.LeaseName == ExpectedName(caller) || !(HasAkkasName(lease) || IsAkkas(caller)))
            return null;
        return Problem = $"The lease '{lease.LeaseName}' is refused, because its singleton or shard is not recognized in "
            + $"{LocalActors.AkkaVersion}, and could not be stopped if the lease were lost. Upgrade Akka.Consensus, or use an earlier "
            + "Akka.NET. If a lease of your own wraps ConsensusLease, call Acquire before its first await.";
    }

    /// <summary>The latest token of an actor, or of its nearest ancestor with a lease; null if there is none.</summary>
    public FencingToken? FindToken(IActorRef actor)
    {
        for (var next = actor; next is not null; next = next.Parent())
        {
            if (_owners.TryGetValue(next, out var owner) && owner.LastGrant is { } grant)
                return grant.Token;
        }

        return null;
    }

    /// <summary>Completes when no singleton or entity runs any more.</summary>
    public Task WhenAllStoppedAsync() => Task.WhenAll(All.Select(owner => owner.WhenStoppedAsync()));

    private static bool IsAkkas(LeaseOwner? caller) => caller?.Actor.ActorType()?.Assembly is { } assembly
        && (assembly == AkkaSharding.Assembly || assembly == typeof(ClusterSingletonManager).Assembly);

    private bool HasAkkasName(LeaseSettings lease) => lease.OwnerName == system.Provider.DefaultAddress.HostPort()
        && AkkaSharding.TypeNames(system).Select(type => $"shard-{type}-").Append("singleton-akka://")
            .Any(kind => lease.LeaseName.StartsWith($"{system.Name}-{kind}", StringComparison.Ordinal));

    private string? ExpectedName(LeaseOwner? caller) => caller switch
    {
        { IsShard: true, Actor: var shard } => $"{system.Name}-shard-{AkkaSharding.IdOf(shard.Parent()!)}-{AkkaSharding.IdOf(shard)}",
        { IsSingletonManager: true } => $"{system.Name}-singleton-{caller.Actor.Path}",
        _ => null,
    };
}
