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
        Find(system, name).Any(actor => !MayVote(actor, MovableParticipants.IsName(name)));

    private static IEnumerable<IActorRef> Find(ExtendedActorSystem system, string name)
    {
        var self = system.Provider.DefaultAddress;
        if (!MovableParticipants.IsName(name))
            return ActorPath.TryParse(name, out var path) && path.Address == self ? [system.FindLocal(path.Elements)] : [];
        var parts = name.Split(':', 2)[1].Split('/', 2);
        var shards = AkkaSharding.FindRegion(system, Uri.UnescapeDataString(parts[0])).Children();
        var entities = shards.Select(shard => shard.Child(Uri.EscapeDataString(parts[1])));

        // A manager has a further child, which is not the singleton.
        var manager = system.FindLocal(parts[1].Split('/'));
        IActorRef[] singleton = manager.SingletonSettings() is { } settings ? [manager.Child(settings.SingletonName)] : [];
        return entities.Concat(singleton).Where(actor => MovableParticipants.NameOf(actor) == name);
    }

    private static bool MayVote(IActorRef actor, bool isMovable)
    {
        // The Props of a factory may name only a base class.
        var type = actor.ActorType();
        if (type is null || type.IsAssignableTo(typeof(IParticipant)) || type.IsAssignableFrom(typeof(UntypedPersistentActor)))
            return true;

        // A supervisor has no child during its back-off.
        var (isSupervisor, children) = (type.IsAssignableTo(typeof(BackoffSupervisorBase)), actor.Children().ToList());
        return (isSupervisor && children.Count == 0) || children.Exists(child => HasParentsName(child) && MayVote(child, isMovable));

        bool HasParentsName(IActorRef child) => ParticipantSupervision.IsSupervised(child) || (isSupervisor && isMovable);
    }
}
