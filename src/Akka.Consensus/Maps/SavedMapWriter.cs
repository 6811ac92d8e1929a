using Akka.Consensus.Core.Support;
using Google.Protobuf;

namespace Akka.Consensus.Maps;

/// <summary>
/// Writes a <see cref="SavedMap"/> without copying its large values. The bytes must be exactly those that Protobuf writes, because voters
/// of different releases compare their hashes.
/// </summary>
internal static class SavedMapWriter
{
    public static Rope Write(long position, IEnumerable<Entry> entries, IEnumerable<Entry> history)
    {
        var writer = new StateWriter();
        Append(writer, new SavedMap { Position = position });
        foreach (var entry in entries)
            Write(writer, SavedMap.EntriesFieldNumber, entry);
        foreach (var change in history)
            Write(writer, SavedMap.HistoryFieldNumber, change);
        return writer.ToRope();
    }

    private static void Write(StateWriter writer, int field, Entry entry)
    {
        BeginField(writer, field, entry.CalculateSize());
        if (entry.Value.Length < StateWriter.MinShared)
        {
            Append(writer, entry);
            return;
        }

        // A message is its fields in the order of their numbers, and empty ones are left out.
        var rest = new Entry(entry) { Key = "", Value = ByteString.Empty };
        Append(writer, new Entry { Key = entry.Key });
        BeginField(writer, Entry.ValueFieldNumber, entry.Value.Length);
        writer.Append(entry.Value.Memory);
        Append(writer, rest);
    }

    private static void BeginField(StateWriter writer, int field, int length)
    {
        writer.WriteUnsigned(WireFormat.MakeTag(field, WireFormat.WireType.LengthDelimited));
        writer.WriteUnsigned((ulong)length);
    }

    private static void Append(StateWriter writer, IMessage message) => message.WriteTo(writer.Reserve(message.CalculateSize()));
}
