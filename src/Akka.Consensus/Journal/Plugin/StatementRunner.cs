using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>Executes the statements of the core's procedures on the plugins, and blocks the calling thread. Thread-safe.</summary>
/// <param name="events">The journal plugin.</param>
/// <param name="snapshots">The snapshot plugin.</param>
/// <param name="format">The form of new payloads.</param>
internal sealed class StatementRunner(PluginEvents events, PluginSnapshots snapshots, PluginFormat format)
{
    /// <summary>Guards the core, which the runners of one process share. It is never held during a statement.</summary>
    public Lock Gate { get; init; } = new();

    /// <summary>Called under the gate whenever the core may have changed.</summary>
    public Action Changed { get; init; } = () => { };

    /// <param name="procedure">The procedure.</param>
    /// <param name="pausing">Called before a failed write is repeated.</param>
    /// <exception cref="IOException">The plugin's thread was closed during a pause.</exception>
    public void Run(IEnumerable<Statement> procedure, Action? pausing = null)
    {
        using var steps = procedure.GetEnumerator();
        while (Resume(steps))
        {
            var statement = steps.Current;
            if (statement is Pause pause)
            {
                pausing?.Invoke();
                if (!events.Thread.TrySleep(pause.Length))
                    throw new IOException("The journal is closed.");
                continue;
            }

            statement.SentAt = JournalHold.Now;
            try
            {
                Execute(statement);
            }
            catch (Exception failure) when (failure is IOException or TimeoutException)
            {
                statement.Failure = failure.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ') + ".";
            }

            statement.AnsweredAt = JournalHold.Now;
        }
    }

    private bool Resume(IEnumerator<Statement> steps)
    {
        lock (Gate)
        {
            var hasNext = steps.MoveNext();
            Changed();
            return hasNext;
        }
    }

    private void Execute(Statement statement)
    {
        switch (statement)
        {
            case ReadHighest highest:
                highest.Number = events.Highest(highest.Stream);
                break;
            case ReadRow read:
                var rows = events.Read(read.Stream, read.Number, read.Number, max: 1);
                read.Row = rows is [var row] ? PluginFormat.BytesOf(row.Payload) : null;
                break;
            case InsertRows { Batch: var batch }:
                events.Write(batch.Stream, batch.Rows.Select((bytes, i) => (batch.First + i, format.PayloadOf(bytes))));
                break;
            case DeleteRows delete:
                events.Delete(delete.Stream, delete.UpTo);
                break;
            case StoreSnapshot store:
                snapshots.Write(store.Stream, store.Number, store.Content);
                break;
            case DeleteOlderSnapshots older:
                snapshots.DeleteBelow(older.Stream, older.Number);
                break;
        }
    }
}
