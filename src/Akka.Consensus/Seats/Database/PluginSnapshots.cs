using Akka.Consensus.Journal;
using Akka.Persistence;

namespace Akka.Consensus.Seats.Database;

/// <summary>Blocking requests to a snapshot plugin. Thread-safe.</summary>
/// <param name="thread">Talks to the plugin.</param>
/// <param name="prefix">Precedes each persistence id in the plugin, which other voters may share.</param>
internal sealed class PluginSnapshots(PluginThread thread, string prefix)
{
    /// <inheritdoc cref="ISnapshotTable.Thread"/>
    public PluginThread Thread => thread;

    /// <summary>The latest snapshot, not yet parsed; null if there is none.</summary>
    public SelectedSnapshot? Latest(string persistenceId, long upTo = long.MaxValue)
    {
        var answer = Ask(new LoadSnapshot(prefix + persistenceId, SnapshotSelectionCriteria.Latest, upTo));
        return answer is LoadSnapshotFailed failed
            ? throw new IOException(thread.NoteFailure(failed.Cause), failed.Cause)
            : ((LoadSnapshotResult)answer).Snapshot;
    }

    /// <summary>A piece of a large snapshot; null if it is missing.</summary>
    public byte[]? Piece(string persistenceId, long number) =>
        Latest(PieceRange.IdOf(persistenceId), number) is { } found && found.Metadata.SequenceNr == number
            ? found.Snapshot as byte[]
            : null;

    public void Write(string persistenceId, long number, object payload)
    {
        var saved = Ask(new SaveSnapshot(new SnapshotMetadata(prefix + persistenceId, number, DateTime.UtcNow), payload));
        if (saved is not SaveSnapshotSuccess)
            throw new IOException(saved is SaveSnapshotFailure failed ? thread.NoteFailure(failed.Cause) : null);
    }

    /// <summary>Ignores a failure.</summary>
    public void TryDelete(string persistenceId, long number) =>
        Ask(new DeleteSnapshot(new SnapshotMetadata(prefix + persistenceId, number, DateTime.MinValue)));

    public void DeleteBelow(string persistenceId, long number)
    {
        if (Ask(new DeleteSnapshots(prefix + persistenceId, new SnapshotSelectionCriteria(number - 1))) is DeleteSnapshotsFailure failed)
            throw new IOException(thread.NoteFailure(failed.Cause), failed.Cause);
    }

    private object Ask(object request) => thread.Ask(_ => request, _ => true)[0];
}
