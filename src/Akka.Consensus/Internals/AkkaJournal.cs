using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;

namespace Akka.Consensus.Internals;

/// <summary>Replaces the reference to which a persistent actor sends the requests for its journal.</summary>
/// <remarks>Another <c>JournalPluginId</c> would add a mailbox to each write, and hide the application's id and event adapters.</remarks>
internal static class AkkaJournal
{
    private static readonly FieldInfo? Journal = typeof(Eventsourced).GetField("_journal", BindingFlags.Instance | BindingFlags.NonPublic);

    public static bool IsKnown => Journal?.FieldType == typeof(IActorRef);

    public static void Replace(Eventsourced actor, IActorRef journal) => Journal!.SetValue(actor, journal);

    /// <summary>The settings that a plugin really uses. The system's configuration may have gained defaults since it started.</summary>
    /// <returns>Null if the plugin has another class.</returns>
    public static Config? SectionOf(IActorRef plugin, string type) =>
        plugin is ActorRefWithCell { Underlying.Props: { Arguments: [Config section] } props } && props.Type.FullName == type
            ? section : null;
}

/// <summary>A reference without a mailbox, which runs on its sender's thread.</summary>
/// <param name="namesake">The actor whose path it shows.</param>
internal abstract class InlineRef(IActorRef namesake) : MinimalActorRef
{
    public override ActorPath Path => namesake.Path;

    public override IActorRefProvider Provider => ((IInternalActorRef)namesake).Provider;
}
