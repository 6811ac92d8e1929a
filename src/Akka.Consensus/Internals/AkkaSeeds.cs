using System.Collections.Immutable;
using System.Reflection;
using Akka.Actor;

namespace Akka.Consensus.Internals;

/// <summary>Keeps Akka.Cluster from asking its seed nodes at its start. Their setting stays, because applications read it.</summary>
internal static class AkkaSeeds
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly PropertyInfo? Instance = typeof(ActorCell).GetProperty("Actor", Private);
    private static readonly FieldInfo? Seeds =
        typeof(Cluster.Cluster).Assembly.GetType("Akka.Cluster.ClusterCoreDaemon")?.GetField("_seedNodes", Private);

    public static bool AreKnown => Instance is not null && Seeds?.FieldType == typeof(ImmutableList<Address>);

    /// <summary>Works only while the cluster's daemon asks for the downing actor, which it does just before it would join.</summary>
    public static bool TryDefer()
    {
        if (LocalActors.Current is not { } cell || Instance!.GetValue(cell) is not { } daemon || daemon.GetType() != Seeds!.DeclaringType)
            return false;
        Seeds.SetValue(daemon, ImmutableList<Address>.Empty);
        return true;
    }
}
