using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Actors;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;
using Akka.Pattern;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Names and finds the participants that are sharded entities or singletons. The names are stored in transactions:
/// <c>entity:TYPE/ID</c> with an escaped type, and <c>singleton:ROLE/PATH</c> with an escaped role and the manager's path.
/// </summary>
internal static class MovableParticipants
{
    private const string Entity = "entity:";
    private const string Singleton = "singleton:";

    public static bool IsName(string name) => name.Contains('/', StringComparison.Ordinal)
        && (IsEntity(name) || name.StartsWith(Singleton, StringComparison.Ordinal));

    /// <summary>The part of a name that all entities of one type share. A member that reaches one of them reaches all.</summary>
    public static string RouteOf(string name) => IsEntity(name) ? name.Split('/', 2)[0] : name;

    /// <summary>Null unless the name is that of an entity.</summary>
    public static string? EntityIdIn(string name) => IsEntity(name) ? name.Split('/', 2)[1] : null;

    /// <summary>The name of a local entity or singleton, also below a back-off supervisor; null for other actors.</summary>
    public static string? NameOf(IActorRef actor) => ShardOf(actor)?.Parent() is { } region
        ? NameOf(AkkaSharding.IdOf(region), AkkaSharding.IdOf(Outermost(actor)))
        : SingletonOf(Outermost(actor).Parent());

    /// <summary>Whether a local actor is an entity that only a message starts again.</summary>
    public static bool StartsOnDemand(IActorRef actor) => AkkaSharding.SettingsOf(ShardOf(actor)?.Parent()) is { RemembersEntities: false };

    /// <summary>The shard of a local entity; null for other actors.</summary>
    public static IActorRef? ShardOf(IActorRef actor) =>
        Outermost(actor).Parent() is { } shard && AkkaSharding.IsRegion(shard.Parent()) ? shard : null;

    /// <summary>Whether a message comes from the shard or the singleton manager itself, which only ask an actor to stop.</summary>
    public static bool IsStoppedBy(IActorRef sender, IActorRef actor) => Outermost(actor).Parent() is { } owner
        && (owner.Equals(sender) || (sender.Path.Name == "HandOffStopper" && owner.Equals(sender.Parent())));

    /// <summary>Whether a local entity runs in another shard than the one that gets the messages of its transactions.</summary>
    public static bool IsInOtherShard(IActorRef actor)
    {
        if (ShardOf(actor) is not { } shard)
            return false;
        var id = AkkaSharding.IdOf(Outermost(actor));
        return AkkaSharding.ShardFor(shard.Parent()!, id, AkkaSharding.Wrap(id, Unreadable.Packet)) is { } expected
            && expected != AkkaSharding.IdOf(shard);
    }

    /// <exception cref="ArgumentException">Messages of transactions cannot reach the entity through this actor.</exception>
    public static string EntityOf(ActorSystem system, IActorRef region, string entityId, object operation)
    {
        if (!AkkaSharding.IsKnown)
            throw new NotSupportedException($"The shard regions of {LocalActors.AkkaVersion} are not recognized. Upgrade Akka.Consensus.");
        var type = AkkaSharding.TypeNameOf(system, region);

        // The region may stop at any moment, and then fails both checks. So a stop is ruled out after them.
        var isRegion = AkkaSharding.IsRegion(region);
        var canRoute = isRegion && AkkaSharding.CanRoute(region, entityId, Unreadable.Packet);
        if (region.HasStopped())
            ThrowIfShuttingDown(system, $"The shard region '{type}'");
        if (!isRegion)
            throw new ArgumentException($"{region.Path} is not a running shard region or region proxy of this process.", nameof(region));
        var shard = ShardFor(AkkaSharding.Wrap(entityId, Unreadable.Packet));
        if (shard is not null && (IsElsewhere(AkkaSharding.Wrap(entityId, operation)) || IsElsewhere(operation)))
        {
            throw new ArgumentException($"The message extractor of '{type}' chooses the shard of '{entityId}' by the message, so the "
                + "entity could run twice. Let ShardId depend only on the entity id.", nameof(region));
        }

        return canRoute ? NameOf(type, entityId) : throw new ArgumentException(
            $"The message extractor of '{type}' cannot route a ShardingEnvelope to '{entityId}'. Let EntityMessage return unknown messages "
            + "unchanged, and let ShardId depend only on the entity id.", nameof(region));

        string? ShardFor(object message) => AkkaSharding.ShardFor(region, entityId, message);

        bool IsElsewhere(object message) => ShardFor(message) is { } other && other != shard;
    }

    /// <summary>Call it if a local actor is gone. In a shutdown, that is not the caller's mistake.</summary>
    public static void ThrowIfShuttingDown(ActorSystem system, string subject)
    {
        if (system.WhenTerminated.IsCompleted)
            throw new ObjectDisposedException(system.Name, $"{subject} is unavailable, because the ActorSystem has terminated.");

        // A member that is downed or told to leave may stop these actors before its shutdown begins.
        var isLeaving = Cluster.Cluster.Get(system).SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting or MemberStatus.Down;
        if (isLeaving || Watchdog.IsShuttingDown(system))
            throw new ConsensusUnavailableException($"{subject} is unavailable, because this process is shutting down. Try another node.");
    }

    /// <summary>The name of the singleton of a local manager or proxy; null for other actors.</summary>
    public static string? SingletonOf(IActorRef? actor)
    {
        if (TargetOf(actor) is ({ } proxy, { } manager))
            return SingletonOf(proxy.Role, manager);
        return actor.SingletonSettings() is { } settings ? SingletonOf(settings.Role, actor!.Path.ToStringWithoutAddress()) : null;
    }

    /// <summary>Like <see cref="SingletonOf(IActorRef)"/>. A proxy needs no role if every member has the manager's.</summary>
    public static string? SingletonOf(ExtendedActorSystem system, IActorRef actor) =>
        TargetOf(actor) is ({ Role: null or "" }, { } path)
            ? SingletonOf(system.FindLocal(path.Trim('/').Split('/'))) ?? SingletonOf(actor)
            : SingletonOf(actor);

    /// <summary>The name of the singleton whose manager is <c>/user/NAME</c>; null without a local manager or top-level proxy.</summary>
    public static string? FindSingleton(ExtendedActorSystem system, string name)
    {
        if (SingletonOf(system.FindLocal(["user", .. name.Split('/')])) is { } own)
            return own;
        var found = system.FindLocal("user").Children().Select(SingletonOf).Distinct();
        return found.Where(singleton => singleton?.Split('/', 2)[1] == $"user/{name}").ToList() is [var only] ? only : null;
    }

    /// <summary>Passes a message to this process's region, or to the singleton if it runs here.</summary>
    public static bool TryDeliver(ExtendedActorSystem system, string name, Packet packet, IActorRef sender)
    {
        var parts = name.Split('/', 2);
        if (IsEntity(name))
        {
            // Transactions from before an upgrade of Akka.NET still need their decisions, even if the extractor cannot be tried.
            if (AkkaSharding.FindRegion(system, Uri.UnescapeDataString(parts[0][Entity.Length..])) is not { } region
                || parts[1].Length == 0 || (AkkaSharding.IsKnown && !AkkaSharding.CanRoute(region, parts[1], packet)))
                return false;
            region.Tell(AkkaSharding.Wrap(parts[1], packet), sender);
            return true;
        }

        var manager = system.FindLocal(parts[1].Split('/'));
        if (manager.SingletonSettings() is not { } settings || SingletonOf(manager) != name)
            return false;
        var singleton = manager.Child(settings.SingletonName);
        singleton.Tell(packet, sender);
        return !singleton.IsNobody();
    }

    private static bool IsEntity(string name) => name.StartsWith(Entity, StringComparison.Ordinal);

    private static string NameOf(string type, string id) => $"{Entity}{Uri.EscapeDataString(type)}/{id}";

    private static string SingletonOf(string? role, string manager) => $"{Singleton}{Uri.EscapeDataString(role ?? "")}/{manager.Trim('/')}";

    private static (ClusterSingletonProxySettings?, string? Manager) TargetOf(IActorRef? proxy) =>
        proxy.ActorType() == typeof(ClusterSingletonProxy)
            ? (proxy.Argument<ClusterSingletonProxySettings>(), proxy.Argument<string>())
            : default;

    private static IActorRef Outermost(IActorRef actor) =>
        actor.Parent() is { } parent && typeof(BackoffSupervisorBase).IsAssignableFrom(parent.ActorType()) ? Outermost(parent) : actor;
}
