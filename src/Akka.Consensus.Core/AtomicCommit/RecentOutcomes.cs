using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// The transactions that ended last, up to a fixed number. The oldest one is dropped for a new one; its serial number stays in
/// <see cref="ForgottenSerials"/>. Several transactions may have the same id. Not thread-safe.
/// </summary>
/// <param name="capacity">The number of transactions.</param>
/// <param name="forgotten">Gets the serial numbers of transactions that are dropped.</param>
internal sealed class RecentOutcomes(int capacity, ForgottenSerials forgotten) : PackedQueue<TransactionId, TransactionResult>
{
    /// <summary>The oldest transaction with this id; null if none is remembered.</summary>
    public TransactionResult? Find(TransactionId id) => FindAll(id) is [.., var oldest] ? oldest : null;

    /// <summary>The transaction with this id and nonce; null if it is not remembered.</summary>
    public TransactionResult? Find(TransactionId id, long nonce) => FindAll(id) is [_, ..] found ? WithNonce(found, nonce) : null;

    /// <summary>Adds a transaction that has ended.</summary>
    public void Add(TransactionResult ended)
    {
        if (Find(ended.Id, ended.Nonce) is null)
            Enqueue(ended);
        if (Count > capacity)
            forgotten.Add(Dequeue().Serial);
    }

    /// <summary>Drops the oldest transactions as long as they have expired, but keeps at least the given number.</summary>
    /// <remarks>An outcome from the far future would block all later ones. Dropping it early is safe.</remarks>
    public void Expire(int least, TimeSpan wallClock, TimeSpan retention)
    {
        while (Count > least && (wallClock - Oldest!.At).Duration() > retention)
            forgotten.Add(Dequeue().Serial);
    }

    protected override TransactionId KeyOf(TransactionResult item) => item.Id;

    protected override void Write(TransactionResult item, BinaryWriter writer)
    {
        writer.Write(item.Id.Value);
        writer.Write(item.Nonce);
        writer.Write(item.Serial.Coordinator.Value);
        writer.Write(item.Serial.Value);
        writer.Write((byte)item.Decision);
        writer.WriteOptional(item.Reason);
        writer.Write(item.At.Ticks);
    }

    protected override TransactionResult Read(BinaryReader reader) => new(new TransactionId(reader.ReadString()), reader.ReadInt64(),
        new SerialNumber(new NodeId(reader.ReadString()), reader.ReadInt64()), (Decision)reader.ReadByte(), reader.ReadOptional())
    {
        At = new TimeSpan(reader.ReadInt64()),
    };

    private static TransactionResult? WithNonce(IEnumerable<TransactionResult> found, long nonce) =>
        found.FirstOrDefault(ended => ended.Nonce == nonce);
}
