using Akka.Consensus.Serialization;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>
/// The form of a voter's payloads in the plugins. Plain bytes can be read by every process that shares the tables. Release 0.3 reads only
/// whole <see cref="StoredRow"/>s, so its journals keep that form while the node may go back. Thread-safe.
/// </summary>
internal sealed class PluginFormat
{
    /// <summary>Whether new payloads are plain bytes. <see cref="PluginOwner"/> decides.</summary>
    public bool IsPlain { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The bytes of a payload in either form; none if it is neither, which the reader then reports as damage.</summary>
    public static byte[] BytesOf(object payload) => payload as byte[] ?? (payload as StoredRow)?.Bytes ?? [];

    public object PayloadOf(byte[] bytes) => IsPlain ? bytes : new StoredRow(bytes);

    public bool NeedsPieces(byte[] bytes) => IsPlain && bytes.Length > PieceRange.PieceBytes;
}
