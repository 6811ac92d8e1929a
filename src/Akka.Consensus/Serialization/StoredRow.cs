using Akka.Consensus.Journal;

namespace Akka.Consensus.Serialization;

/// <summary>
/// A row of a role's journal as stored on disk. Only <see cref="RowChain"/> parses it, because only there is it known which row of which
/// journal is unreadable.
/// </summary>
[System.Runtime.Serialization.DataContract] // serialize-messages copies a journal's acknowledgement as JSON, and nobody reads its row
[method: Newtonsoft.Json.JsonConstructor]
internal sealed class StoredRow(Func<byte[]> serialize)
{
    public StoredRow(byte[] bytes)
        : this(() => bytes)
    {
    }

    /// <summary>The serialized protobuf message <c>Row</c>.</summary>
    public byte[] Bytes => serialize();

    /// <summary>Called by the thread that writes the journal, when the row is on disk; null for a row that was read.</summary>
    public Action? OnDurable { get; set; }
}
