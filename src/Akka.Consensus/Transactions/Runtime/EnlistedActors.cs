using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Internals;
using Akka.Consensus.Serialization;
using Akka.Pattern;
using Akka.Persistence;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>Marks the actors that vote in transactions.</summary>
internal interface IParticipant;

/// <summary>Finds the local actors that a transaction has enlisted.</summary>
internal static class EnlistedActors
{
    /// <summary>Why the actor with this name cannot vote; null if it can, or if this process does not know.</summary>
    public static ParticipantFault? FindFault(ExtendedActorSystem system, string name)
    {
        var actors = Find(system, name).ToList();
        if (actors.Exists(actor => !MayVote(actor, MovableParticipants.IsName(name))))
            return new ParticipantFault(name, Cause: null);
        var cause = ParticipantConditions.Of(system).FindLasting(name) ?? (actors.Count == 0 ? TryFactory(system, name) : null);
        return cause is null ? null : new ParticipantFault(name, cause);
    }

    /// <summary>Akka does not say for which entity a shard has failed. Only the process with that shard calls the application.</summary>
    private static string? TryFactory(ExtendedActorSystem system, string name)
    {
        if (MovableParticipants.EntityIdIn(name) is not { Length: > 0 } id
            || AkkaSharding.FindRegion(system, Uri.UnescapeDataString(MovableParticipants.RouteOf(name).Split(':', 2)[1])) is not { } region
            || AkkaSharding.ShardFor(region, id, AkkaSharding.Wrap(id, Unreadable.Packet)) is not { } shard
            || region.Child(Uri.EscapeDataString(shard)).IsNobody())
            return null;
        return AkkaSharding.TryFactory(region, id) is { } thrown ? ParticipantFailures.Describe("cannot be created", thrown) : null;
    }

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
