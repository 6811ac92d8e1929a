using Akka.Actor.Setup;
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

    /// <summary>Null except in specs.</summary>
    public StatementInterceptor? Interceptor { get; init; }

    /// <param name="procedure">The procedure.</param>
    /// <param name="executeLocal">Executes its statements that are not for the database, if it has any.</param>
    public void Run(IEnumerable<Statement> procedure, Action<LocalStatement>? executeLocal = null)
    {
        using var run = new ProcedureRun(procedure);
        while (Resume(run) is { } statement)
        {
            if (statement is LocalStatement local)
                executeLocal!(local);
            else
                Send(statement);
        }
    }

    private Statement? Resume(ProcedureRun run)
    {
        lock (Gate)
        {
            var next = run.Resume(JournalHold.Now);
            Changed();
            return next;
        }
    }

    private void Send(Statement statement)
    {
        try
        {
            if (Interceptor is null)
                Execute(statement);
            else
                Interceptor.Intercept(statement, Execute);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            statement.Failure = failure.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ') + ".";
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

/// <summary>Stands between a node and its database, so that a spec can delay or fail a statement, or lose its answer.</summary>
/// <param name="intercept">Gets a statement, and the action that executes it. It reports a failure as an <see cref="IOException"/>.</param>
internal sealed class StatementInterceptor(Action<Statement, Action<Statement>> intercept) : Setup
{
    public void Intercept(Statement statement, Action<Statement> execute) => intercept(statement, execute);
}
