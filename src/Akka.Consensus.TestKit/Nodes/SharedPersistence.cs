using Akka.Actor;
using Akka.Actor.Setup;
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

    /// <summary>Only movable participants use it by default. A test of any other actor may rely on Akka's in-memory journal.</summary>
    public void AddTo(AkkaConfigurationBuilder akka) => akka.AddSetup(this).AddHocon($"""
        {Journal}.test-cluster.class = "{typeof(SharedJournal).AssemblyQualifiedName}"
        {Store}.test-cluster.class = "{typeof(SharedSnapshotStore).AssemblyQualifiedName}"
        """, HoconAddMode.Append).AddSetup(new TestKitSetup(() =>
        {
            // Unlike the system's configuration, this one lacks Akka's defaults.
            var own = akka.Configuration.Value;
            return own.HasPath($"{Journal}.plugin") || own.HasPath($"{Journal}.inmem") ? null : $"{Journal}.test-cluster";
        }));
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
