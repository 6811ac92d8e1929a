using System.Reflection;
using Akka.Actor;
using Akka.Coordination;

namespace Akka.Consensus.Internals;

/// <summary>The settings of a shard region that matter to leases and transactions.</summary>
/// <param name="Role">The role of its members; null or empty for all.</param>
/// <param name="Lease">The lease that its shards acquire; null for none.</param>
/// <param name="Journal">The coordinator's journal plugin: empty for the default one, and null if it uses Distributed Data.</param>
/// <param name="RemembersEntities">Whether a shard restarts its entities without a message.</param>
internal sealed record ShardingSettings(string? Role, LeaseUsageSettings? Lease, string? Journal, bool RemembersEntities);

/// <summary>
/// The public API of Akka.Cluster.Sharding, which this package does not reference. Only a region's settings, message extractor and factory
/// have no such API. They are found by their types among the arguments of its Props.
/// </summary>
internal static class AkkaSharding
{
    private const string Package = "Akka.Cluster.Sharding";
    private const string ProxySuffix = "Proxy";

    private static readonly Type? ExtensionType = TypeOf("ClusterSharding");
    private static readonly Type? SettingsType = TypeOf("ClusterShardingSettings");
    private static readonly Type? RegionType = TypeOf("ShardRegion");
    private static readonly Type? EnvelopeType = TypeOf("ShardingEnvelope");
    private static readonly Type? ExtractorType = TypeOf("IMessageExtractor");
    private static readonly MethodInvoker? GetRegion = InvokerOf(ExtensionType, "ShardRegion", typeof(string));
    private static readonly MethodInvoker? GetTypeNames = InvokerOf(ExtensionType, "get_ShardTypeNames");
    private static readonly MethodInvoker? GetShardId = InvokerOf(ExtractorType, "ShardId", typeof(string), typeof(object));
    private static readonly MethodInvoker? GetMessage = InvokerOf(ExtractorType, "EntityMessage", typeof(object));
    private static readonly ConstructorInvoker? NewEnvelope =
        EnvelopeType?.GetConstructor([typeof(string), typeof(object)]) is { } constructor ? ConstructorInvoker.Create(constructor) : null;
    private static readonly FieldInfo?[] Fields = Array.ConvertAll(
        ["Role", "LeaseSettings", "StateStoreMode", "JournalPluginId", "RememberEntities"], name => SettingsType?.GetField(name));

    /// <summary>Null if the application does not have the package.</summary>
    public static Assembly? Assembly => ExtensionType?.Assembly;

    /// <summary>False if the application has a version of the package whose regions are not recognized.</summary>
    public static bool IsKnown { get; } = Assembly is null || (Takes(RegionType, SettingsType, ExtractorType)
        && Array.TrueForAll<object?>([NewEnvelope, GetRegion, GetTypeNames, GetShardId, GetMessage, .. Fields], part => part is not null));

    public static Type? TypeOf(string name) => Type.GetType($"{Package}.{name}, {Package}");

    /// <summary>Whether a constructor has exactly one parameter of each of these types, in any position.</summary>
    public static bool Takes(Type? actor, params Type?[] types) => actor is not null
        && actor.GetConstructors().Any(c => Array.TrueForAll(types, type => c.GetParameters().Count(p => p.ParameterType == type) == 1));

    /// <summary>The entity types for which this process has a region, and not only a proxy.</summary>
    public static IEnumerable<string> TypeNames(ActorSystem system) => Call(GetTypeNames, ExtensionOf(system)) as IEnumerable<string> ?? [];

    /// <summary>This process's region or proxy for an entity type; null if it has neither.</summary>
    public static IActorRef? FindRegion(ActorSystem system, string type) => Call(GetRegion, ExtensionOf(system), type) as IActorRef;

    /// <summary>The shard regions of this process, without the proxies.</summary>
    public static IEnumerable<IActorRef> Regions(ActorSystem system) =>
        TypeNames(system).Select(type => FindRegion(system, type)).OfType<IActorRef>();

    /// <summary>Whether an actor is a running region or proxy of this process.</summary>
    public static bool IsRegion(IActorRef? actor) => RegionType is not null && actor.ActorType() == RegionType;

    /// <summary>The id of an entity or a shard, or the entity type of a region that is not a proxy.</summary>
    public static string IdOf(IActorRef actor) => Uri.UnescapeDataString(actor.Path.Name);

    /// <summary>The entity type of a region or a proxy.</summary>
    public static string TypeNameOf(ActorSystem system, IActorRef region) =>
        IdOf(region) is var name && name.EndsWith(ProxySuffix, StringComparison.Ordinal) && !TypeNames(system).Contains(name)
            ? name[..^ProxySuffix.Length]
            : name;

    /// <summary>Null unless the actor is a running region or proxy.</summary>
    public static ShardingSettings? SettingsOf(IActorRef? region) =>
        IsKnown && IsRegion(region) && region.Argument(SettingsType!) is { } settings
        && Array.ConvertAll(Fields, f => f!.GetValue(settings)) is [var role, var lease, var mode, var journal, var remembers]
            ? new(role as string, lease as LeaseUsageSettings, $"{mode}" == "Persistence" ? $"{journal}" : null, remembers is true)
            : null;

    /// <summary>Whether the coordinator of a region loses its state in a failover.</summary>
    public static bool UsesInMemoryJournal(ActorSystem system, IActorRef region)
    {
        const string InMemory = "akka.persistence.journal.inmem";
        var plugin = SettingsOf(region)?.Journal;
        return (plugin == "" ? system.Settings.Config.GetString("akka.persistence.journal.plugin", InMemory) : plugin) == InMemory;
    }

    /// <summary>The singleton manager of a region's coordinator.</summary>
    public static ActorPath CoordinatorOf(ActorPath region) => region.Parent / $"{region.Name}Coordinator";

    /// <summary>The singleton manager above a shard coordinator; null if the path is not a coordinator's.</summary>
    public static ActorPath? ManagerOf(ActorPath actor) =>
        actor.Elements is ["system", _, _, "singleton", "coordinator"] ? actor.Parent.Parent : null;

    /// <summary>Puts a message into a ShardingEnvelope.</summary>
    public static object Wrap(string entityId, object message) => NewEnvelope!.Invoke(entityId, message);

    /// <summary>Whether a region's extractor passes this message on in a ShardingEnvelope. A failure would restart the shard.</summary>
    public static bool CanRoute(IActorRef region, string entityId, object message) =>
        ReferenceEquals(Call(GetMessage, region.Argument(ExtractorType!), message), message)
        && ShardFor(region, entityId, Wrap(entityId, message)) is not null;

    /// <summary>The shard that a region's extractor chooses; null if it cannot handle the message.</summary>
    public static string? ShardFor(IActorRef region, string entityId, object message) =>
        Call(GetShardId, region.Argument(ExtractorType!), entityId, message) is string { Length: > 0 } shard ? shard : null;

    /// <summary>What a region's factory throws for an id; null if nothing. In a shard, that restarts all its entities.</summary>
    public static Exception? TryFactory(IActorRef region, string entityId)
    {
        try
        {
            region.Argument<Func<string, Props>>()?.Invoke(entityId);
            return null;
        }
        catch (Exception thrown)
        {
            return thrown;
        }
    }

    // ClusterSharding.Get would start the extension in an application that does not use it.
    private static object? ExtensionOf(ActorSystem system) =>
        ExtensionType is not null && system.TryGetExtension(ExtensionType, out var extension) ? extension : null;

    private static MethodInvoker? InvokerOf(Type? type, string name, params Type[] parameters) =>
        type?.GetMethod(name, parameters) is { } method ? MethodInvoker.Create(method) : null;

    /// <returns>Null if there is no target, or if the method throws.</returns>
    private static object? Call(MethodInvoker? method, object? target, params Span<object?> arguments)
    {
        try
        {
            return target is null ? null : method?.Invoke(target, arguments);
        }
        catch (Exception)
        {
            return null;
        }
    }
}
