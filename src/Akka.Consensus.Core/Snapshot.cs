using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core;

/// <summary>The whole state machine after one log entry. A replica starts from it instead of replaying the earlier entries.</summary>
/// <param name="Index">The index of the last entry that it contains.</param>
/// <param name="Log">The fingerprint of the log up to that index.</param>
/// <param name="State">The state, written by <see cref="StateWriter"/>. Its head has the membership. The bytes of the
/// application's state machines differ between replicas.</param>
/// <param name="Checksum">The fingerprint of all that. It covers the index too, because with a wrong index a replica would continue with
/// the wrong entries.</param>
internal sealed record Snapshot(LogIndex Index, Fingerprint Log, Rope State, Fingerprint Checksum) : IEvent
{
    /// <summary>Stands for a snapshot that cannot be read.</summary>
    public static Snapshot Unreadable { get; } = new(LogIndex.Zero, default, [], default);

    /// <summary>Creates a snapshot of a state.</summary>
    public static Snapshot Of(LogIndex index, Fingerprint log, Rope state) => new(index, log, state, ChecksumOf(index, log, state));

    /// <summary>Whether the snapshot is intact.</summary>
    public bool IsWhole => Checksum == ChecksumOf(Index, Log, State);

    /// <summary>The fingerprint of some bytes.</summary>
    public static Fingerprint ChecksumOf(ReadOnlySpan<byte> bytes)
    {
        var checksum = Fingerprint.Empty;
        checksum.Add(bytes);
        return checksum;
    }

    private static Fingerprint ChecksumOf(LogIndex index, Fingerprint log, Rope state)
    {
        var checksum = Fingerprint.Empty;
        checksum.Add(state.Length);
        foreach (var piece in state.Pieces)
            checksum.AddPiece(piece.Span);
        checksum.Add(index.Value);
        checksum.Add(unchecked((long)log.Value));
        return checksum;
    }
}

/// <summary>From the shell to the core: the snapshot is durable, or it could not be stored and the previous one remains.</summary>
internal sealed record SnapshotSaved(LogIndex Index, bool IsDurable) : IMessage;
