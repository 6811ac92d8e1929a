using Akka.Actor;
using Akka.Cluster.Tools.Singleton;
using Akka.Remote;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Reads actor selections as Akka does, and lets those of Cluster Singleton and Cluster Sharding pass untrusted mode. Thread-safe.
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

    private static readonly string Manager = typeof(ClusterSingletonManager).FullName!;
    private static readonly Lock Gate = new();

    private readonly MessageContainerSerializer _akkas = new(actors);

    public override int Identifier => 6;

    public override bool IncludeManifest => _akkas.IncludeManifest;

    public override byte[] ToBinary(object obj) => _akkas.ToBinary(obj);

    public override object FromBinary(byte[] bytes, Type type)
    {
        var read = _akkas.FromBinary(bytes, type);
        if (read is ActorSelectionMessage selection && system.Provider is IRemoteActorRefProvider provider)
            Admit(selection.Elements, provider.RemoteSettings);
        return read;
    }

    private void Admit(SelectionPathElement[] elements, RemoteSettings settings)
    {
        if (!elements.All(element => element is SelectChildName))
            return;
        var path = "/" + string.Join<SelectionPathElement>('/', elements);
        if (settings.TrustedSelectionPaths.Contains(path) || !IsNeeded(elements))
            return;

        // A copy, because other connections read the set without a lock.
        lock (Gate)
            settings.TrustedSelectionPaths = [.. settings.TrustedSelectionPaths, path];
    }

    private bool IsNeeded(SelectionPathElement[] elements)
    {
        var types = new List<string?>();
        IActorRef actor = system.Provider.RootGuardian;
        foreach (var name in elements.Cast<SelectChildName>().Select(element => element.Name))
        {
            // Comparing the name rules out other spellings of the same actor, such as one with its uid.
            if (((IInternalActorRef)actor).GetChild([name]) is not ActorRefWithCell child || child.Path.Name != name)
                return false;
            types.Add(child.Underlying.Props.Type?.FullName);
            actor = child;
        }

        return types switch
        {
            [.., ShardingGuardian, Replicator] => true,
            [.., ShardingGuardian, var manager, _, _] => manager == Manager && actor.Path.Name == "coordinator",
            [.., var parent, var self] => self == Manager || parent == Manager,
            _ => false,
        };
    }
}
