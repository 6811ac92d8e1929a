using System.Runtime.Serialization;
using System.Text;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Serialization;
using Akka.Serialization;

namespace Akka.Consensus.Tests.Journal;

/// <summary>A test event.</summary>
internal sealed record Happened(string Text) : IEvent;

/// <summary>A test checkpoint, which replaces all earlier events.</summary>
internal sealed record Replaced(string Text) : ICheckpoint;

/// <summary>An event that the serializer cannot deserialize.</summary>
internal sealed record Unheard : IEvent;

/// <summary>Serializes the events above.</summary>
internal sealed class RowsSerializer() : SerializerWithStringManifest(null!)
{
    public static RowsSerializer Instance { get; } = new();

    public override int Identifier => 1;

    public override string Manifest(object o) => o.GetType().Name;

    public override byte[] ToBinary(object obj) => Encoding.UTF8.GetBytes(obj switch
    {
        Happened happened => happened.Text,
        Replaced replaced => replaced.Text,
        _ => "",
    });

    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        nameof(Happened) => new Happened(Encoding.UTF8.GetString(bytes)),
        nameof(Replaced) => new Replaced(Encoding.UTF8.GetString(bytes)),
        _ => throw new SerializationException($"{manifest} is unknown"),
    };

    /// <summary>Creates the row chain of a role.</summary>
    public static RowChain Chain(string persistenceId = "some-role") => new("/data/journal.db", persistenceId, Instance);
}

/// <summary>A journal without its snapshots. The spec disposes it.</summary>
internal sealed class RowsOf(JournalLog journal) : IJournalStore
{
    public JournalHold Hold { get; } = new();

    public string Name => journal.Name;

    public HighWaterMark Mark => journal.Mark;

    public bool IsDamage(Exception failure) => false;

    public IJournalTable OpenTable(Actor.ExtendedActorSystem system) => journal;

    public ISnapshotTable OpenSnapshotTable(Actor.ExtendedActorSystem system) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}

/// <summary>A row that no role of the library has written.</summary>
internal static class ForeignRow
{
    /// <summary>Writes the first row of the persistence id "role".</summary>
    public static Task<Done> WriteAsync(IJournalTable journal) => journal.Thread.RunAsync(() =>
    {
        journal.Write([new Persistence.Persistent(new StoredRow([1]), 1, "role")]);
        return Done.Instance;
    });
}
