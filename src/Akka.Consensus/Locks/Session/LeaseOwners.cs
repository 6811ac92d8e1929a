using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks.Session;

/// <summary>The actors that have acquired leases, such as singleton managers and shards. Thread-safe.</summary>
internal sealed class LeaseOwners(ActorSystem system) : IExtension
{
    private readonly ConditionalWeakTable<IActorRef, LeaseOwner> _owners = [];

    public IEnumerable<LeaseOwner> All => _owners.Select(entry => entry.Value);

    /// <summary>The actor that runs on this thread; null outside an actor.</summary>
    public LeaseOwner? Caller => ActorCell.GetCurrentSelfOrNoSender() is ActorRefWithCell actor
        ? _owners.GetValue(actor, _ => new LeaseOwner(actor, Admission.Of(system)))
        : null;

    public static LeaseOwners Of(ActorSystem system) => system.WithExtension<LeaseOwners, Provider>();

    /// <summary>The latest token of an actor, or of its nearest ancestor with a lease; null if there is none.</summary>
    public FencingToken? FindToken(IActorRef actor)
    {
        for (var next = actor as IInternalActorRef; next is { Path.Depth: > 0 }; next = next.Parent)
        {
            if (_owners.TryGetValue(next, out var owner) && owner.LastGrant is { } grant)
                return grant.Token;
        }

        return null;
    }

    /// <summary>Completes when no singleton or entity runs any more.</summary>
    public Task WhenAllStoppedAsync() => Task.WhenAll(All.Select(owner => owner.WhenStoppedAsync()));

    private sealed class Provider : ExtensionIdProvider<LeaseOwners>
    {
        public override LeaseOwners CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
