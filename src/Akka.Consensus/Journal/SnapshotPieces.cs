using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Journal;

/// <summary>
/// The table <c>snapshot_piece</c>, which holds the state of a large snapshot. One commit of a hundred megabytes would delay every other
/// sync on the disk, and SQLite would copy it twice in memory. The snapshot's own row is written last, and has the same <c>created</c>.
/// </summary>
internal sealed class SnapshotPieces(DatabaseThread database, string persistenceId)
{
    /// <summary>The manifest of a row whose snapshot has an empty state, because that is here.</summary>
    public const string Manifest = "P1";

    private const int PieceBytes = 2 * 1024 * 1024;

    private const string Create = """
        CREATE TABLE IF NOT EXISTS snapshot_piece (
          persistence_id TEXT NOT NULL,
          created BIGINT NOT NULL,
          start BIGINT NOT NULL,
          piece BYTEA NOT NULL,
          PRIMARY KEY (persistence_id, created, start)
        )
        """;

    private const string OfOne = "FROM snapshot_piece WHERE persistence_id = @p0 AND created = @p1";

    private const string DeleteUnused = """
        DELETE FROM snapshot_piece WHERE persistence_id = @p0 AND created NOT IN (SELECT created FROM snapshot WHERE persistence_id = @p0)
        """;

    public static bool Suit(Snapshot snapshot) => snapshot.State.Length > PieceBytes;

    public void Write(long created, Rope state)
    {
        var buffer = new byte[PieceBytes];
        for (var start = 0; start < state.Length; start += PieceBytes)
        {
            var piece = state.Length - start >= PieceBytes ? buffer : new byte[state.Length - start];
            state.CopyTo(start, piece);
            database.Command("INSERT INTO snapshot_piece VALUES (@p0, @p1, @p2, @p3)", persistenceId, created, start, piece)
                .ExecuteNonQuery();
        }
    }

    /// <exception cref="InvalidDataException">A piece is missing. Only the snapshot's checksum shows that of the last.</exception>
    public byte[] Read(long created)
    {
        var length = database.Command($"SELECT sum(length(piece)) {OfOne}", persistenceId, created).ExecuteScalar() as long?;
        var (state, filled) = (new byte[length ?? throw new InvalidDataException("the snapshot has no pieces")], 0);

        // With the rowid, the driver streams a piece instead of copying it.
        using var reader = database.Command($"SELECT start, piece, rowid {OfOne} ORDER BY start", persistenceId, created).ExecuteReader();
        while (reader.Read())
        {
            using var piece = reader.GetInt64(0) == filled
                ? reader.GetStream(1)
                : throw new InvalidDataException("the snapshot lacks a piece");
            piece.ReadExactly(state, filled, (int)piece.Length);
            filled += (int)piece.Length;
        }

        return state;
    }

    /// <summary>Creates the table, and deletes what a replaced snapshot or a failed write has left.</summary>
    public void Tidy()
    {
        database.Command(Create).ExecuteNonQuery();
        database.Command(DeleteUnused, persistenceId).ExecuteNonQuery();
    }
}
