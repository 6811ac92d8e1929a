using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Requests;

/// <summary>Receipts in the order of their arrival. Not thread-safe.</summary>
internal sealed class ReceiptQueue : PackedQueue<UInt128, Receipt>
{
    /// <summary>The sum of their <see cref="Receipt.Size"/>.</summary>
    public long Bytes { get; private set; }

    public Receipt? Find(UInt128 key) => FindAll(key) is [var newest, ..] ? newest : null;

    public override void Enqueue(Receipt item)
    {
        base.Enqueue(item);
        Bytes += item.Size;
    }

    public override Receipt Dequeue()
    {
        Bytes -= Oldest!.Size;
        return base.Dequeue();
    }

    public override void Clear()
    {
        base.Clear();
        Bytes = 0;
    }

    protected override UInt128 KeyOf(Receipt item) => item.Key;

    protected override void Write(Receipt item, BinaryWriter writer)
    {
        writer.Write((ulong)(item.Key >> 64));
        writer.Write((ulong)(item.Key & ulong.MaxValue));
        writer.Write(item.Digest);
        writer.Write(item.IsRepeatable);
        writer.Write(item.At.Ticks);
        writer.WriteOptional(item.Result?.Manifest);
        if (item.Result is { } result)
        {
            writer.Write(result.Serializer);
            writer.Write(result.Content.Length);
            writer.Write(result.Content.Bytes.Span);
        }

        writer.WriteOptional(item.Refusal);
        writer.Write(item.HasShortLivedResult);
    }

    protected override Receipt Read(BinaryReader reader) => new(new UInt128(reader.ReadUInt64(), reader.ReadUInt64()), reader.ReadUInt64(),
        reader.ReadBoolean(), new TimeSpan(reader.ReadInt64()), ReadResult(reader), reader.ReadOptional())
    {
        HasShortLivedResult = reader.ReadBoolean(),
    };

    // A result has no hashes of its members.
    private static Operation? ReadResult(BinaryReader reader) => reader.ReadOptional() is { } manifest
        ? new(reader.ReadInt32(), manifest, Value.Wrap(reader.ReadBytes(reader.ReadInt32())))
        : null;
}
