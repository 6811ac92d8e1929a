using System.Reflection;
using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// What goes from one process to another, and what a restart reads, goes through the bytes of the product's serializer; what stays within a
/// process does not. So whatever would differ between the two does differ here.
/// </summary>
internal static class OnTheWire
{
    /// <summary>
    /// A frame of Akka.Remote, less what it puts around a message. What is larger never arrives, however often it is sent.
    /// </summary>
    public const int Frame = 128_000 - 1024;

    // What stands in a message beside its items.
    private const int BesideItems = 128;

    private static readonly Assembly Cores = typeof(IMessage).Assembly;

    /// <summary>A message as the other process reads it; null if it refuses it.</summary>
    /// <param name="origin">Who sends it.</param>
    /// <param name="message">The message.</param>
    /// <param name="limits">What messages of several items may have, such as batches.</param>
    public static IMessage? Pass(RoleAddress origin, IMessage message, ItemLimits limits)
    {
        // Messages that only a spec knows have no form as bytes.
        if (message.GetType().Assembly != Cores)
            return message;
        var bytes = MessageCodec.Write(new Packet(origin, message));
        var most = Math.Min(Frame, MostItemBytes(message, limits) + BesideItems);
        if (bytes.Length > most)
            throw new ViolationException("B3",
                $"{message.GetType().Name} has {bytes.Length} bytes, and may have {most}: it would be dropped, and so would every repeat");
        try
        {
            return MessageCodec.ReadPacket(bytes).Message;
        }
        catch (SerializationException)
        {
            return null;
        }
    }

    /// <summary>An event as a restart reads it.</summary>
    public static IEvent Restore(IEvent stored) =>
        stored.GetType().Assembly == Cores ? MessageCodec.ReadEvent(MessageCodec.Write(stored)) : stored;

    /// <summary>How many bytes of items it may have, if they are more than one.</summary>
    private static int MostItemBytes(IMessage message, ItemLimits limits) => message switch
    {
        Accept { Entries.Count: > 1 } or Fetched { Entries.Count: > 1 } or Chosen { Entries.Count: > 1 } => limits.Batch,
        SessionAnswers { Items.Count: > 1 } => limits.Answers,
        _ => Frame,
    };
}

/// <summary>How many bytes of items a message may have, if they are more than one.</summary>
/// <param name="Batch">Of entries of the log.</param>
/// <param name="Answers">Of answers to requests.</param>
internal readonly record struct ItemLimits(int Batch, int Answers)
{
    /// <summary>No other limit than that of a frame.</summary>
    public static ItemLimits Frame { get; } = new(OnTheWire.Frame, OnTheWire.Frame);
}
