using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks.Session;

/// <summary>The actors that have acquired leases, such as singleton managers and shards. Thread-safe.</summary>
internal sealed class LeaseOwners(ActorSystem system) : IExtension
{
    private readonly ConditionalWeakTable<IActorRef, Func<FencingToken?>> _tokens = [];

    public static LeaseOwners Of(ActorSystem system) => system.WithExtension<LeaseOwners, Provider>();

    /// <summary>This package does not reference Akka.Cluster.Sharding.</summary>
    public static bool IsShard(IActorRef? actor) => TypeOf(actor)?.FullName == "Akka.Cluster.Sharding.Shard";

    /// <summary>
    /// Completes when the singleton or the entities under an owner have stopped. Akka gives up a lease without waiting for that, and relies
    /// on the removal margin. Our downing provider has none.
    /// </summary>
    public Task WhenStoppedAsync(IActorRef? owner) =>
        Admission.Of(system).IsRequired && (IsShard(owner) || TypeOf(owner) == typeof(ClusterSingletonManager))
            ? Task.WhenAll(((ActorRefWithCell)owner!).Children.Select(child => child.WatchAsync()))
            : Task.CompletedTask;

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
    public Task WhenAllStoppedAsync() => Task.WhenAll(_tokens.Select(owner => WhenStoppedAsync(owner.Key)));

    private static Type? TypeOf(IActorRef? actor) => (actor as ActorRefWithCell)?.Underlying.Props?.Type;

    private sealed class Provider : ExtensionIdProvider<LeaseOwners>
    {
        public override LeaseOwners CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
