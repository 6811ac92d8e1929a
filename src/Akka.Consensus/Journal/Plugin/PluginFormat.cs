using Akka.Consensus.Serialization;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>
/// The form of a voter's payloads in the plugins. Plain bytes can be read by every process that shares the tables. Release 0.3 reads only
/// whole <see cref="StoredRow"/>s, so its journals keep that form while the node may go back. Thread-safe.
/// </summary>
internal sealed class PluginFormat
{
    // Null if a column holds a whole piece.
    private volatile ShortColumn? _journalColumn;
    private volatile ShortColumn? _snapshotColumn;

    /// <summary>Whether new payloads are plain bytes. <see cref="PluginOwner"/> decides.</summary>
    public bool IsPlain { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public int JournalPieceBytes => _journalColumn?.Capacity ?? PieceRange.PieceBytes;

    public int SnapshotPieceBytes => _snapshotColumn?.Capacity ?? PieceRange.PieceBytes;

    /// <summary>The bytes of a payload in either form; none if it is neither, which the reader then reports as damage.</summary>
    public static byte[] BytesOf(object payload) => payload as byte[] ?? (payload as StoredRow)?.Bytes ?? [];

    /// <summary>Learns how much the two tables hold. Call it when they exist, and before the first write.</summary>
    /// <returns>The warnings for the node's log.</returns>
    /// <exception cref="IOException">A database cannot be reached.</exception>
    public IEnumerable<string> FitTo(PluginDatabase journal, PluginDatabase snapshots)
    {
        (_journalColumn, _snapshotColumn) = (journal.FindShortColumn(), snapshots.FindShortColumn());
        return new[] { _journalColumn?.Warning, _snapshotColumn?.Warning }.OfType<string>();
    }

    /// <summary>The payload of a row of the journal.</summary>
    /// <exception cref="IOException">The bytes do not fit into their column.</exception>
    public object PayloadOf(byte[] bytes) => PayloadOf(bytes, _journalColumn);

    /// <summary>The same for a snapshot.</summary>
    public object SnapshotPayloadOf(byte[] bytes) => PayloadOf(bytes, _snapshotColumn);

    public bool NeedsPieces(byte[] bytes, int pieceBytes) => IsPlain && bytes.Length > pieceBytes;

    private object PayloadOf(byte[] bytes, ShortColumn? column)
    {
        column?.RequireRoomFor(bytes);
        return IsPlain ? bytes : new StoredRow(bytes);
    }
}
