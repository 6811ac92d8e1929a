using Akka.Actor;

namespace Akka.Consensus.Names;

/// <summary>How an Akka cluster is told apart from others that use the same group.</summary>
internal static class ClusterName
{
    /// <summary>The system's name, and its environment if it has one. Akka allows no dot in the name of a system.</summary>
    public static string Of(ActorSystem system) => EnvironmentOf(system) is [_, ..] name ? $"{system.Name}.{name}" : system.Name;

    /// <summary>The name under which the group knows a lease of this system.</summary>
    public static string OfLease(ActorSystem system, string lease) => EnvironmentOf(system) is [_, ..] name ? $"{name}/{lease}" : lease;

    /// <summary>The id of one process in the cluster of this name.</summary>
    public static string OfMember(string cluster, Cluster.UniqueAddress member) =>
        $"{cluster}@{member.Address.Host}:{member.Address.Port}#{member.Uid}";

    public static string EnvironmentOf(ActorSystem system) => system.Settings.Config.GetString("akka.consensus.environment", "");
}
