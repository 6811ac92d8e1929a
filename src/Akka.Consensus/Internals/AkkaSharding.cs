using Akka.Actor;

namespace Akka.Consensus.Internals;

/// <summary>The settings of a shard region that matter to leases and transactions.</summary>
/// <param name="Role">The role of its members; null or empty for all.</param>
/// <param name="HasLease">Whether its shards acquire leases.</param>
/// <param name="Journal">The coordinator's journal plugin: empty for the default one, and null if it uses Distributed Data.</param>
/// <param name="RemembersEntities">Whether a shard restarts its entities without a message.</param>
internal sealed record ShardingSettings(string? Role, bool HasLease, string? Journal, bool RemembersEntities);

/// <summary>A shard's hand-off that is in progress.</summary>
/// <param name="Worker">The coordinator's child that conducts it.</param>
/// <param name="From">The region that the shard leaves.</param>
/// <param name="RegionTerminated">The message that tells the worker that this region has terminated.</param>
internal sealed record ShardHandOff(IActorRef Worker, IActorRef From, object RegionTerminated);

/// <summary>All that this library knows about Akka.Cluster.Sharding, which it does not reference.</summary>
internal static class AkkaSharding
{
    private const string Package = "Akka.Cluster.Sharding";
    private const string Role = "Role";
    private const string Lease = "LeaseSettings";
    private const string Mode = "StateStoreMode";
    private const string Journal = "JournalPluginId";
    private const string Remember = "RememberEntities";

    private static readonly Type? SettingsType = TypeOf("ClusterShardingSettings");
    private static readonly Type? ShardType = TypeOf("Shard");
    private static readonly Type? RegionType = TypeOf("ShardRegion");
    private static readonly Type? EnvelopeType = TypeOf("ShardingEnvelope");
    private static readonly Type? ExtractorType = TypeOf("IMessageExtractor");
    private static readonly Type? WorkerType = TypeOf("ShardCoordinator+RebalanceWorker");
    private static readonly Type? RegionTerminatedType = TypeOf("ShardCoordinator+RebalanceWorker+ShardRegionTerminated");
    private static readonly Type? HandOffType = TypeOf("ShardCoordinator+HandOff");
    private static readonly Type? ShardStoppedType = TypeOf("ShardCoordinator+ShardStopped");
    private static readonly Type? BeginHandOffType = TypeOf("ShardCoordinator+BeginHandOff");
    private static readonly Type? GetHomeType = TypeOf("ShardCoordinator+GetShardHome");
    private static readonly Type? HomeType = TypeOf("ShardCoordinator+ShardHome");
    private static readonly Type? StopperType = TypeOf("ShardRegion+HandOffStopper");

    /// <summary>False if the application has a version of the package whose shards and regions are not recognized.</summary>
    public static bool IsKnown { get; } = TypeOf("ClusterSharding") is null || (HostsEntities(ShardType) && HostsEntities(RegionType)
        && Array.TrueForAll([Role, Lease, Mode, Journal, Remember], name => SettingsType!.GetField(name) is not null));

    /// <summary>Null unless the actor is a shard.</summary>
    public static ShardingSettings? OfShard(Props props) => props.Type == ShardType ? SettingsIn(props) : null;

    /// <summary>Null unless the actor is a shard region. A proxy has no entity Props, and does not count.</summary>
    public static ShardingSettings? OfRegion(Props props) =>
        props.Type == RegionType && props.Arguments.OfType<Func<string, Props>>().Any() ? SettingsIn(props) : null;

    /// <summary>The role of a shard region or its proxy; null for other actors.</summary>
    public static string? RoleOf(Props props) => props.Type == RegionType ? SettingsIn(props)?.Role : null;

    /// <summary>Whether the coordinator of a shard or a region loses its state in a failover.</summary>
    public static bool UsesInMemoryJournal(ActorRefWithCell actor)
    {
        const string InMemory = "akka.persistence.journal.inmem";
        var config = actor.Underlying.System.Settings.Config;
        var plugin = SettingsIn(actor.Underlying.Props)?.Journal;
        return (plugin == "" ? config.GetString("akka.persistence.journal.plugin", InMemory) : plugin) == InMemory;
    }

    /// <summary>The id of a shard, which its actor's name encodes.</summary>
    public static string IdOf(IActorRef shard) => Uri.UnescapeDataString(shard.Path.Name);

    /// <summary>The singleton manager of a region's coordinator.</summary>
    public static ActorPath CoordinatorOf(ActorPath region) => region.Parent / $"{region.Name}Coordinator";

    /// <summary>Empty unless the singleton is a shard coordinator that runs in this process.</summary>
    public static IEnumerable<ShardHandOff> HandOffsOf(ExtendedActorSystem system, ActorPath singleton)
    {
        if (system.Provider.RootGuardian.GetChild([.. singleton.Elements, "coordinator"]) is not ActorRefWithCell coordinator
            || RegionTerminatedType?.GetConstructor([typeof(IActorRef)]) is not { } terminated)
            yield break;
        foreach (var child in coordinator.Children.OfType<ActorRefWithCell>())
        {
            var props = child.Underlying.Props;
            if (props.Type == WorkerType && props.Arguments?.OfType<IActorRef>().ToList() is [var region])
                yield return new ShardHandOff(child, region, terminated.Invoke([region]));
        }
    }

    /// <summary>The response of a shard that has stopped; null unless the message requests its hand-off.</summary>
    public static object? ConfirmationOf(object message) =>
        message.GetType() == HandOffType && Field(message, "Shard") is string id ? ShardStopped(id) : null;

    /// <summary>The response that a shard owes while it stops its entities for a hand-off; null at other times.</summary>
    public static (IActorRef Worker, object Message)? PendingConfirmationOf(ActorRefWithCell shard) =>
        (shard.GetSingleChild("HandOffStopper") as ActorRefWithCell)?.Underlying.Props is
        { Arguments: [_, string id, IActorRef worker, ..] } props && props.Type == StopperType && ShardStopped(id) is { } message
            ? (worker, message)
            : null;

    /// <summary>The message that makes a region forget where a shard runs.</summary>
    public static object? BeginHandOff(string shardId) => Create(BeginHandOffType, shardId);

    /// <summary>The message that makes a region stop a shard gracefully.</summary>
    public static object? HandOff(string shardId) => Create(HandOffType, shardId);

    /// <summary>The message that asks a coordinator for a shard's region. It allocates a shard that has none.</summary>
    public static object? GetShardHome(string shardId) => Create(GetHomeType, shardId);

    /// <summary>Null unless the message is the response to <see cref="GetShardHome"/>.</summary>
    public static IActorRef? RegionIn(object message) => message.GetType() == HomeType ? Field(message, "Ref") as IActorRef : null;

    /// <summary>The entity type of a shard, a region or a proxy; null for other actors.</summary>
    public static string? TypeNameOf(Props props) =>
        props.Type == RegionType || props.Type == ShardType ? props.Arguments?.FirstOrDefault() as string : null;

    /// <summary>This process's region or proxy for an entity type; null if it has neither.</summary>
    public static ActorRefWithCell? FindRegion(ExtendedActorSystem system, string typeName)
    {
        var guardian = system.Settings.Config.GetString("akka.cluster.sharding.guardian-name", "sharding");
        return new[] { typeName, $"{typeName}Proxy" }.Select(name => system.SystemGuardian.GetChild([guardian, Uri.EscapeDataString(name)]))
            .OfType<ActorRefWithCell>().FirstOrDefault(region => TypeNameOf(region.Underlying.Props) == typeName);
    }

    /// <summary>Addresses a message to an entity. Null if the region's extractor cannot handle it, which would restart the shard.</summary>
    public static object? TryWrap(Props region, string entityId, object message)
    {
        var envelope = Wrap(entityId, message);
        var isDelivered = ReferenceEquals(Extract(region, "EntityMessage", [typeof(object)], [message]), message);
        return isDelivered && ShardFor(region, entityId, envelope) is not null ? envelope : null;
    }

    /// <summary>Puts a message into a ShardingEnvelope.</summary>
    public static object Wrap(string entityId, object message) => Activator.CreateInstance(EnvelopeType!, entityId, message)!;

    /// <summary>The shard that a region's extractor chooses; null if it cannot handle the message.</summary>
    public static string? ShardFor(Props region, string entityId, object message) =>
        Extract(region, "ShardId", [typeof(string), typeof(object)], [entityId, message]) is string { Length: > 0 } shard ? shard : null;

    private static object? Extract(Props region, string method, Type[] parameters, object[] arguments)
    {
        if (region.Arguments?.FirstOrDefault(ExtractorType!.IsInstanceOfType) is not { } extractor)
            return null;
        try
        {
            return ExtractorType.GetMethod(method, parameters)!.Invoke(extractor, arguments);
        }
        catch (System.Reflection.TargetInvocationException)
        {
            return null;
        }
    }

    private static Type? TypeOf(string name) => Type.GetType($"{Package}.{name}, {Package}");

    private static object? ShardStopped(string id) => Create(ShardStoppedType, id);

    private static object? Create(Type? message, string shardId) => message?.GetConstructor([typeof(string)])?.Invoke([shardId]);

    private static object? Field(object message, string name) => message.GetType().GetField(name)?.GetValue(message);

    private static bool HostsEntities(Type? actor) => actor is not null && actor.GetConstructors().Any(constructor =>
        constructor.GetParameters().Count(p => p.ParameterType == SettingsType || p.ParameterType == typeof(Func<string, Props>)) == 2);

    private static ShardingSettings? SettingsIn(Props props)
    {
        if (!IsKnown || SettingsType is null || Array.Find(props.Arguments, SettingsType.IsInstanceOfType) is not { } settings)
            return null;
        return new ShardingSettings(Read(Role), Read(Lease) is not null, Read(Mode) == "Persistence" ? Read(Journal) ?? "" : null,
            Read(Remember) == bool.TrueString);

        string? Read(string field) => settings.GetType().GetField(field)!.GetValue(settings)?.ToString();
    }
}
