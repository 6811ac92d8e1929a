using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>The application's events and snapshots in one test cluster. Like a database, they outlive its nodes.</summary>
internal sealed class SharedPersistence : Setup
{
    private const string Journal = "akka.persistence.journal";
    private const string Store = "akka.persistence.snapshot-store";

    /// <summary>Lock it for each use.</summary>
    public Dictionary<(string PersistenceId, long SequenceNr), Serialized> Events { get; } = [];

    /// <summary>Lock it for each use.</summary>
    public List<(SnapshotMetadata Metadata, Serialized State)> Snapshots { get; } = [];

    public static SharedPersistence Of(ActorSystem system) => system.Settings.Setup.Get<SharedPersistence>().Value;

    /// <summary>Call this before the application's set-up, which may start participants.</summary>
    public void AddTo(AkkaConfigurationBuilder akka) => akka.AddSetup(this).AddHocon($"""
        {Journal}.test-cluster.class = "{typeof(SharedJournal).AssemblyQualifiedName}"
        {Store}.test-cluster.class = "{typeof(SharedSnapshotStore).AssemblyQualifiedName}"
        """, HoconAddMode.Append).StartActors((system, _) =>
        {
            // Unlike the system's configuration, this one lacks Akka's defaults.
            var own = akka.Configuration.Value;
#pragma warning disable CS0618 // Akka 1.5 has no other hook between an actor's constructor and its recovery.
            if (!own.HasPath($"{Journal}.plugin") && !own.HasPath($"{Journal}.inmem"))
                ((ExtendedActorSystem)system).ActorPipelineResolver.Register(new JournalOfMovableParticipants());
        });

    /// <summary>These actors lose commits without a shared journal. A test of any other actor may rely on Akka's in-memory one.</summary>
    private sealed class JournalOfMovableParticipants : ActorProducerPluginBase<ParticipantActor>
#pragma warning restore CS0618
    {
        public override void AfterIncarnated(ParticipantActor actor, IActorContext context)
        {
            // The setter is protected.
            if (string.IsNullOrEmpty(actor.JournalPluginId) && MovableParticipants.NameOf(context.Self) is not null)
                typeof(Eventsourced).GetProperty(nameof(Eventsourced.JournalPluginId))!.SetValue(actor, $"{Journal}.test-cluster");
        }
    }
}

/// <summary>An event or a state, as a database would store it.</summary>
internal sealed class Serialized(int serializerId, string manifest, byte[] bytes)
{
    public static Serialized Of(ActorSystem system, object value)
    {
        var serializer = system.Serialization.FindSerializerFor(value);
        var manifest = Akka.Serialization.Serialization.ManifestFor(serializer, value);

        // The serializer of byte arrays returns its argument, so both directions copy.
        return new Serialized(serializer.Identifier, manifest, [.. system.Serialization.Serialize(value)]);
    }

    public object Read(ActorSystem system) => system.Serialization.Deserialize([.. bytes], serializerId, manifest);
}
