using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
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

    /// <summary>Call this after the application's set-up, whose plugins have priority.</summary>
    public void AddTo(AkkaConfigurationBuilder akka)
    {
        var own = akka.Configuration.GetOrElse(Config.Empty);
        akka.AddSetup(this).AddHocon($"""
            {Journal}.test-cluster.class = "{typeof(SharedJournal).AssemblyQualifiedName}"
            {Store}.test-cluster.class = "{typeof(SharedSnapshotStore).AssemblyQualifiedName}"
            """, HoconAddMode.Append);

        // The application's journal may outlive the cluster, so its events must not be deleted in exchange for snapshots in memory.
        if (!own.HasPath($"{Journal}.plugin") && !own.HasPath($"{Journal}.inmem"))
            akka.AddHocon($"{Journal}.plugin = {Journal}.test-cluster\n{Store}.plugin = {Store}.test-cluster", HoconAddMode.Append);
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
