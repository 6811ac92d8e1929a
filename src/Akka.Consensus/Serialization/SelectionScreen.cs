using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Cluster.Tools.Singleton;
using Akka.Consensus.Internals;
using Akka.Remote;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Reads actor selections as Akka does, lets those of Akka's extensions pass untrusted mode, and logs the blocked ones. Thread-safe.
/// </summary>
/// <remarks>
/// Untrusted mode knows only whole paths, and these contain names that the application chooses, possibly long after the start. So a path
/// becomes trusted when a selection arrives for it and such an actor is there. A sender cannot make the list grow beyond those actors.
/// </remarks>
internal sealed class SelectionScreen(ExtendedActorSystem actors) : Serializer(actors)
{
    // By name, because this package does not depend on theirs.
    private const string ShardingGuardian = "Akka.Cluster.Sharding.ClusterShardingGuardian";
    private const string Replicator = "Akka.DistributedData.Replicator";
    private const string MetricsCollector = "Akka.Cluster.Metrics.ClusterMetricsCollector";

    // A sender can invent any number of patterns.
    private const int MaxWarnings = 100;

    // This library selects its guardian to find members that lack it. No response has the right effect.
    private const string Guardian = "/system/consensus";

    private static readonly string Manager = typeof(ClusterSingletonManager).FullName!;
    private static readonly Lock Gate = new();

    private static readonly HashSet<string?> Extensions =
        [Manager, Replicator, MetricsCollector, typeof(DistributedPubSubMediator).FullName, typeof(ClusterReceptionist).FullName];

    private readonly MessageContainerSerializer _akkas = new(actors);
    private readonly HashSet<string> _reported = [];

    public override int Identifier => 6;

    public override bool IncludeManifest => _akkas.IncludeManifest;

    public override byte[] ToBinary(object obj) => _akkas.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type)
    {
        var read = _akkas.FromBinary(bytes, type);
        if (read is ActorSelectionMessage selection
            && system.Provider is IRemoteActorRefProvider { RemoteSettings.UntrustedMode: true } provider)
        {
            Admit(selection.Elements, provider.RemoteSettings);
        }

        return read;
    }

    private static bool IsNeeded(List<string?> types, string path) => types switch
    {
        [.., var self] when Extensions.Contains(self) => true,
        [.., ShardingGuardian, var manager, _, _] => manager == Manager && path.EndsWith("/coordinator", StringComparison.Ordinal),
        [.., var parent, _] => parent == Manager,
        _ => false,
    };

    private void Admit(SelectionPathElement[] elements, RemoteSettings settings)
    {
        var path = "/" + string.Join<SelectionPathElement>('/', elements);
        if (settings.TrustedSelectionPaths.Contains(path) || path == Guardian)
            return;
        if (!elements.All(element => element is SelectChildName))
        {
            ReportBlocked(path);
            return;
        }

        // Without an actor, nothing is blocked. Akka's extensions often select one that has not started yet.
        if (FindTypesAlong(elements) is not { } types)
            return;
        if (!IsNeeded(types, path))
        {
            ReportBlocked(path);
            return;
        }

        // A copy, because other connections read the set without a lock.
        lock (Gate)
            settings.TrustedSelectionPaths = [.. settings.TrustedSelectionPaths, path];
    }

    /// <summary>Akka logs a blocked selection only at the level DEBUG.</summary>
    private void ReportBlocked(string path)
    {
        lock (Gate)
        {
            if (_reported.Count >= MaxWarnings || !_reported.Add(path))
                return;
        }

        system.ConsensusLog().Warning("Untrusted mode has blocked an ActorSelection of \"{0}\" from another process. To allow it, pass "
            + "the path to WithHardenedSerialization(), or without Akka.Hosting add it to akka.remote.trusted-selection-paths.", path);
    }

    /// <summary>The types of the selected actor's ancestors, and then its own; null if there is no such actor.</summary>
    private List<string?>? FindTypesAlong(SelectionPathElement[] elements)
    {
        var types = new List<string?>();
        var actor = system.FindLocal();
        foreach (var name in elements.Cast<SelectChildName>().Select(element => element.Name))
        {
            // Comparing the name rules out other spellings of the same actor, such as one with its uid.
            actor = actor.Child(name);
            if (actor.ActorType() is not { } type || actor.Path.Name != name)
                return null;
            types.Add(type.FullName);
        }

        return types;
    }
}
