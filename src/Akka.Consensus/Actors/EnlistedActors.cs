using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Internals;
using Akka.Pattern;
using Akka.Persistence;

namespace Akka.Consensus.Actors;

/// <summary>Marks the actors that vote in transactions.</summary>
internal interface IParticipant;

/// <summary>Finds the local actors that a transaction has enlisted.</summary>
internal static class EnlistedActors
{
    /// <summary>Whether an actor with this name runs in this process, and cannot vote.</summary>
    public static bool CannotVote(ExtendedActorSystem system, string name) =>
        Find(system, name).OfType<ActorRefWithCell>().Any(actor => !MayVote(actor, MovableParticipants.IsName(name)));

    private static IEnumerable<IActorRef> Find(ExtendedActorSystem system, string name)
    {
        var (root, self) = (system.Provider.RootGuardian, system.Provider.DefaultAddress);
        if (!MovableParticipants.IsName(name))
            return ActorPath.TryParse(name, out var path) && path.Address == self ? [root.GetChild(path.Elements)] : [];
        var parts = name.Split(':', 2)[1].Split('/', 2);
        var shards = ChildrenOf(AkkaSharding.FindRegion(system, Uri.UnescapeDataString(parts[0])));
        var entities = shards.Select(shard => shard.GetSingleChild(Uri.EscapeDataString(parts[1])));
        return entities.Concat(ChildrenOf(root.GetChild(parts[1].Split('/')))).Where(actor => MovableParticipants.NameOf(actor) == name);
    }

    private static bool MayVote(ActorRefWithCell actor, bool isMovable)
    {
        // The Props of a factory may name only a base class.
        var type = actor.Underlying.Props.Type;
        if (type.IsAssignableTo(typeof(IParticipant)) || type.IsAssignableFrom(typeof(UntypedPersistentActor)))
            return true;

        // A supervisor has no child during its back-off.
        var (isSupervisor, children) = (type.IsAssignableTo(typeof(BackoffSupervisorBase)), ChildrenOf(actor).ToList());
        return (isSupervisor && children.Count == 0) || children.Exists(child => HasParentsName(child) && MayVote(child, isMovable));

        bool HasParentsName(IActorRef child) => ParticipantSupervision.IsSupervised(child) || (isSupervisor && isMovable);
    }

    private static IEnumerable<ActorRefWithCell> ChildrenOf(IActorRef? actor) =>
        (actor as ActorRefWithCell)?.Children.OfType<ActorRefWithCell>() ?? [];
}
