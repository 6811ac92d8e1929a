using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks.Session;

/// <summary>The actors that have acquired leases, such as singleton managers and shards. Thread-safe.</summary>
internal sealed class LeaseOwners : IExtension
{
    private readonly ConditionalWeakTable<IActorRef, Func<FencingToken?>> _tokens = [];

    public static LeaseOwners Of(ActorSystem system) => system.WithExtension<LeaseOwners, Provider>();

    /// <summary>Completes when the present children of an actor have stopped.</summary>
    public static Task WhenChildrenStoppedAsync(IActorRef? owner) =>
        Task.WhenAll((owner as ActorRefWithCell)?.Children.Select(child => child.WatchAsync()) ?? []);

    public void Add(IActorRef owner, Func<FencingToken?> lastToken) => _tokens.AddOrUpdate(owner, lastToken);

    /// <summary>The latest token of an actor, or of its nearest ancestor with a lease; null if there is none.</summary>
    public FencingToken? FindToken(IActorRef actor)
    {
        for (var next = actor as IInternalActorRef; next is { Path.Depth: > 0 }; next = next.Parent)
        {
            if (_tokens.TryGetValue(next, out var lastToken))
                return lastToken();
        }

        return null;
    }

    /// <summary>Completes when no singleton or entity runs any more.</summary>
    public Task WhenAllStoppedAsync() => Task.WhenAll(_tokens.Select(owner => WhenChildrenStoppedAsync(owner.Key)));

    private sealed class Provider : ExtensionIdProvider<LeaseOwners>
    {
        public override LeaseOwners CreateExtension(ExtendedActorSystem system) => new();
    }
}
