using Akka.Actor;

namespace Akka.Consensus.Internals;

/// <summary>The settings of a shard region that matter to leases.</summary>
/// <param name="Role">The role of its members; null or empty for all.</param>
/// <param name="HasLease">Whether its shards acquire leases.</param>
/// <param name="Journal">The coordinator's journal plugin: empty for the default one, and null if it uses Distributed Data.</param>
internal sealed record ShardingSettings(string? Role, bool HasLease, string? Journal);

/// <summary>All that this library knows about Akka.Cluster.Sharding, which it does not reference.</summary>
internal static class AkkaSharding
{
    private const string Package = "Akka.Cluster.Sharding";
    private const string Role = "Role";
    private const string Lease = "LeaseSettings";
    private const string Mode = "StateStoreMode";
    private const string Journal = "JournalPluginId";

    private static readonly Type? SettingsType = TypeOf("ClusterShardingSettings");
    private static readonly Type? ShardType = TypeOf("Shard");
    private static readonly Type? RegionType = TypeOf("ShardRegion");

    /// <summary>False if the application has a version of the package whose shards and regions are not recognized.</summary>
    public static bool IsKnown { get; } = TypeOf("ClusterSharding") is null || (HostsEntities(ShardType) && HostsEntities(RegionType)
        && Array.TrueForAll([Role, Lease, Mode, Journal], name => SettingsType!.GetField(name) is not null));

    /// <summary>Null unless the actor is a shard.</summary>
    public static ShardingSettings? OfShard(Props props) => props.Type == ShardType ? SettingsIn(props) : null;

    /// <summary>Null unless the actor is a shard region. A proxy has no entity Props, and does not count.</summary>
    public static ShardingSettings? OfRegion(Props props) =>
        props.Type == RegionType && props.Arguments.OfType<Func<string, Props>>().Any() ? SettingsIn(props) : null;

    /// <summary>The role of a shard region or its proxy; null for other actors.</summary>
    public static string? RoleOf(Props props) => props.Type == RegionType ? SettingsIn(props)?.Role : null;

    /// <summary>The singleton manager of a region's coordinator.</summary>
    public static ActorPath CoordinatorOf(ActorPath region) => region.Parent / $"{region.Name}Coordinator";

    private static Type? TypeOf(string name) => Type.GetType($"{Package}.{name}, {Package}");

    private static bool HostsEntities(Type? actor) => actor is not null && actor.GetConstructors().Any(constructor =>
        constructor.GetParameters().Count(p => p.ParameterType == SettingsType || p.ParameterType == typeof(Func<string, Props>)) == 2);

    private static ShardingSettings? SettingsIn(Props props)
    {
        if (!IsKnown || SettingsType is null || Array.Find(props.Arguments, SettingsType.IsInstanceOfType) is not { } settings)
            return null;
        return new ShardingSettings(Read(Role), Read(Lease) is not null, Read(Mode) == "Persistence" ? Read(Journal) ?? "" : null);

        string? Read(string field) => settings.GetType().GetField(field)!.GetValue(settings)?.ToString();
    }
}
