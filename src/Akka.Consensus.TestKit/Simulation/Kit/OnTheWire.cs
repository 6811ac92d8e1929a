using System.Reflection;
using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// Passes messages between processes, and events read at a restart, through the product's serializer. Messages within a process are not
/// serialized. So any difference between the two paths also shows in the simulation.
/// </summary>
internal static class OnTheWire
{
    /// <summary>The size of an Akka.Remote frame, less the envelope. A larger message never arrives, however often it is sent.</summary>
    public const int Frame = 128_000 - 1024;

    // The size of a message apart from its items.
    private const int BesideItems = 128;

    private static readonly Assembly Cores = typeof(IMessage).Assembly;

    /// <summary>Returns a message as the receiving process deserializes it; null if that process refuses it.</summary>
    /// <param name="origin">The sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="limits">The limits for messages with several items, such as batches.</param>
    public static IMessage? Pass(RoleAddress origin, IMessage message, ItemLimits limits)
    {
        // Messages that are defined only in tests have no serialized form.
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

    /// <summary>The byte limit for the items of a message that has more than one.</summary>
    private static int MostItemBytes(IMessage message, ItemLimits limits) => message switch
    {
        Accept { Entries.Count: > 1 } or Fetched { Entries.Count: > 1 } or Chosen { Entries.Count: > 1 } => limits.Batch,
        SessionAnswers { Items.Count: > 1 } => limits.Answers,
        _ => Frame,
    };
}

/// <summary>The byte limits for the items of a message that has more than one.</summary>
/// <param name="Batch">The limit for log entries.</param>
/// <param name="Answers">The limit for answers to requests.</param>
internal readonly record struct ItemLimits(int Batch, int Answers)
{
    /// <summary>No limit other than the frame size.</summary>
    public static ItemLimits Frame { get; } = new(OnTheWire.Frame, OnTheWire.Frame);
}
