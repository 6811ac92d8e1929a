using Akka.Actor;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;
using Akka.Serialization;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>
/// Compares the bytes that map copies send and store with the checked-in bytes. After adding a sample, run this spec with
/// AKKA_CONSENSUS_REWRITE_FORMATS=1, which appends its bytes. It never changes a line: released bytes stay.
/// </summary>
public sealed class MapFormatsSpec : IDisposable
{
    private static readonly ByteString Value = ByteString.CopyFrom(0, 1, 255);
    private static readonly Entry Entry = new() { Key = "\u00e4", Value = Value, Version = 3 };
    private static readonly Epoch Epoch = new() { Number = 65, Server = "node-2", After = 7 };
    private static readonly Discarded Discarded = new() { Entry = Entry, Node = "node-1" };
    private static readonly LogEntry Log = new() { Version = 4, Writes = { new MapWrite { Key = "b", Value = Value } } };

    private static readonly MapCommand Command = new()
    {
        Reads = { new MapRead { Key = "a", Version = 2 } },
        Writes = { new MapWrite { Key = "b", Value = Value } },
        Version = 5,
    };

    private static readonly Piece Piece = new()
    {
        Epochs = { Epoch },
        Position = 8,
        Index = 1,
        IsLast = true,
        Entries = { Entry },
        Discarded = { Discarded },
        Digest = Value,
    };

    private static readonly MergedEntry Merged = new()
    {
        Key = "a",
        Values = { new ConcurrentValue { Version = 9, Value = Value, Seen = { 1, 2 } } },
        Discarded = { Entry },
    };

    private static readonly object[] Samples =
    [
        new MapMessage { From = "node-1", Number = 2, Ship = new Ship { Epochs = { Epoch }, Previous = 1, Entries = { Log } } },
        new MapMessage { Piece = Piece },
        new MapMessage { Have = new Have { Position = 1, IsFormed = true, Latest = Epoch, Incoming = 2, Pieces = 3 } },
        new MapMessage { Get = new GetRequest { Key = "a", IsLatest = true, Floor = 1 } },
        new MapMessage { Run = Command },
        new MapMessage { Status = new StatusRequest() },
        new MapMessage { Promote = new PromoteRequest() },
        new MapMessage { Promote = new PromoteRequest(), To = "node-1/a" },
        new MapMessage { ListDiscarded = new DiscardedRequest { AfterKey = "a", AfterVersion = 1 } },
        new MapMessage { Answer = new MapAnswer { Value = Value, Version = 1, Position = 2 } },
        new MapMessage { Result = new MapResult { IsWritten = true, Version = 1, Conflict = "a" } },
        new MapMessage { Copy = new CopyStatus { Serves = true, Position = 1 } },
        new MapMessage { Refusal = new Refusal { Reason = Refusal.Types.Reason.Held } },
        new MapMessage { Discarded = new DiscardedPage { Discarded = { Discarded }, IsLast = true } },
        new MapMessage { Merge = new MergedEntries { Entries = { Merged } } },
        new MapMessage { Merged = new Merged() },
        new MapMessage { Configured = new Configured { Maps = { new MapStrategy { Map = "a", Strategy = "paxos" } } } },
        new MapEvent { Written = Log },
        new MapEvent { Lineage = new Lineage { Epochs = { Epoch } } },
        new MapEvent { Seen = Epoch },
        new MapEvent { Piece = Piece },
        new MapEvent { Merged = Merged },
        Command,
        MapState.Of([Entry], 6),
        new MergedValue(Merged),
        new MapEvent { Written = new LogEntry { Version = 4, Writes = { MapMachine.Remove("b") } } },
        new MapMessage { Answer = new MapAnswer { RemovedAt = 1, Position = 2 } },
        new MapMessage { Result = new MapResult { IsWritten = true, Version = 1, Removed = 1 } },
        new MapCommand { Writes = { MapMachine.Increment("a", -2) }, KnowsFailures = true },
        MapState.Of([new Entry { Key = "a", Version = 3, IsRemoved = true }], 6),
        new MergedValue(new MergedEntry { Key = "a", Values = { new ConcurrentValue { Version = 9, IsRemoved = true } } }),
    ];

    private readonly ActorSystem _system = ActorSystem.Create("formats", OtherStrategies.DefaultConfig());

    public void Dispose() => _system.Dispose();

    [Fact(DisplayName = "The messages and events of map copies should match the checked-in bytes and round-trip")]
    public void Formats_should_be_the_bytes_that_are_written_down()
    {
        var serializer = (SerializerWithStringManifest)_system.Serialization.FindSerializerForType(typeof(MapMessage));
        string Describe(object sample) =>
            $"{serializer.Manifest(sample)} {sample.GetType().Name} {Convert.ToHexStringLower(serializer.ToBinary(sample))}";
        var now = Samples.Select(Describe).ToList();
        var file = Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "testdata", "map-formats.txt");
        if (Environment.GetEnvironmentVariable("AKKA_CONSENSUS_REWRITE_FORMATS") == "1")
            File.AppendAllLines(file, [.. now.Except(File.ReadAllLines(file))]);

        Assert.Equal(File.ReadAllLines(file).Order(), now.Order());
        foreach (var sample in Samples)
        {
            Assert.Same(serializer, _system.Serialization.FindSerializerFor(sample));
            var bytes = serializer.ToBinary(sample);
            Assert.Equal(bytes, serializer.ToBinary(serializer.FromBinary(bytes, serializer.Manifest(sample))));
        }
    }

    [Fact(DisplayName = "Every kind of message and event should be among the samples")]
    public void Every_kind_should_be_among_the_samples()
    {
        Assert.Equal(Enum.GetValues<MapMessage.ContentOneofCase>().Where(c => c != default),
            Samples.OfType<MapMessage>().Select(l => l.ContentCase).Distinct().Order());
        Assert.Equal(Enum.GetValues<MapEvent.ContentOneofCase>().Where(c => c != default),
            Samples.OfType<MapEvent>().Select(l => l.ContentCase).Distinct().Order());
    }
}
