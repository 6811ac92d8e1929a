using Akka.Consensus.Serialization.Proto;
using Akka.Consensus.Simulation.Wire;
using Google.Protobuf;

namespace Akka.Consensus.Simulation.Log.Hostile;

/// <summary>Every kind of packet, with each field at each of its extreme values, as bytes. Created once.</summary>
internal static class ExtremePackets
{
    // Longer packets are refused for their length before any other check, or are as long as a snapshot chunk.
    private const int Longest = 32 * 1024;

    private static readonly Lazy<IReadOnlyList<byte[]>> Made = new(() =>
        [.. Samples.Of(Packet.Descriptor).SelectMany(sample => Extremes.UpTo(Longest, sample)).Select(e => e.Message.ToByteArray())]);

    /// <summary>All packets, in a deterministic order.</summary>
    public static IReadOnlyList<byte[]> All => Made.Value;
}
