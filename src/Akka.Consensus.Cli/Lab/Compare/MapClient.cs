using System.Buffers.Binary;
using Akka.Actor;
using Akka.Consensus.Cli.Wire;
using Google.Protobuf;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>A client of a strategy's map at one copy. Thread-safe.</summary>
internal sealed class MapClient(ActorSystem system, LocalNode node, Strategy strategy)
{
    // How much longer than the node an ask may take.
    private static readonly TimeSpan Further = TimeSpan.FromMilliseconds(200);

    private readonly IActorRef _callActor =
        ((ExtendedActorSystem)system).Provider.ResolveActorRef($"{node.Address}/user/{MapCallActor.NameOf(strategy)}");

    /// <summary>The node with the copy.</summary>
    public LocalNode Node => node;

    /// <summary>Calls the map. A call that gets no answer has an unknown outcome.</summary>
    public async Task<MapReply> CallAsync(MapCall call, TimeSpan timeout, CancellationToken stop = default)
    {
        call.Milliseconds = (long)timeout.TotalMilliseconds;
        try
        {
            return await _callActor.Ask<MapReply>(call, timeout + Further, stop);
        }
        catch (AskTimeoutException)
        {
            return new MapReply { Outcome = MapOutcome.Unknown, Text = $"{node.Id} did not answer" };
        }
    }

    public Task<MapReply> ReadAsync(string key, TimeSpan timeout, CancellationToken stop = default) =>
        CallAsync(new MapCall { Operation = MapOperation.Read, Key = key }, timeout, stop);

    public Task<MapReply> WriteAsync(string key, long value, TimeSpan timeout, CancellationToken stop = default) =>
        CallAsync(new MapCall { Operation = MapOperation.Write, Key = key, Value = Bytes(value) }, timeout, stop);

    /// <summary>A number as the value of a key.</summary>
    public static ByteString Bytes(long value)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        return UnsafeByteOperations.UnsafeWrap(bytes);
    }

    /// <summary>The number that a value is; 0 for a key that was never written.</summary>
    public static long Number(ByteString value) => value.IsEmpty ? 0 : BinaryPrimitives.ReadInt64LittleEndian(value.Span);
}
