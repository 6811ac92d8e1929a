namespace Akka.Consensus.Seats.Database;

/// <summary>The size limit of payloads. They are plain bytes, which every process that shares the tables can read. Thread-safe.</summary>
internal sealed class PluginFormat
{
    // Null if a column holds a whole piece.
    private volatile ShortColumn? _journalColumn;
    private volatile ShortColumn? _snapshotColumn;

    public int JournalPieceBytes => _journalColumn?.Capacity ?? PieceRange.PieceBytes;

    public int SnapshotPieceBytes => _snapshotColumn?.Capacity ?? PieceRange.PieceBytes;

    /// <summary>The bytes of a payload; none if it is something else, which the reader then reports as damage.</summary>
    public static byte[] BytesOf(object payload) => payload as byte[] ?? [];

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
    public object PayloadOf(byte[] bytes)
    {
        _journalColumn?.RequireRoomFor(bytes);
        return bytes;
    }
}
