using Akka.Actor.Setup;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>Executes the statements of the core's procedures on the plugins, and blocks the calling thread. Thread-safe.</summary>
/// <param name="events">The journal plugin.</param>
/// <param name="snapshots">The snapshot plugin.</param>
/// <param name="format">Limits new payloads.</param>
internal sealed class StatementRunner(PluginEvents events, PluginSnapshots snapshots, PluginFormat format)
{
    private const int PageSize = 256;

    /// <summary>Guards the core, which the runners of one process share. It is never held during a statement.</summary>
    public Lock Gate { get; init; } = new();

    /// <summary>Called under the gate whenever the core may have changed.</summary>
    public Action Changed { get; init; } = () => { };

    /// <summary>Executes the statements that the plugins cannot express.</summary>
    public required Action<Statement> ExecuteDirectly { get; init; }

    /// <summary>Is guarded by the gate. Null unless a single thread uses this runner.</summary>
    public StallWatch? Stalls { get; init; }

    /// <summary>Null except in specs.</summary>
    public StatementInterceptor? Interceptor { get; init; }

    /// <param name="procedure">The procedure.</param>
    /// <param name="executeLocal">Executes its statements that are not for the database, if it has any.</param>
    /// <returns>The failure of its last statement for the database; null if that has succeeded.</returns>
    public Exception? Run(IEnumerable<Statement> procedure, Action<LocalStatement>? executeLocal = null)
    {
        using var run = new ProcedureRun(procedure);
        Exception? failure = null;
        try
        {
            while (Resume(run) is { } statement)
            {
                if (statement is LocalStatement local)
                    executeLocal!(local);
                else
                    failure = Send(statement);
            }
        }
        catch when (Stalls is not null)
        {
            lock (Gate)
                Stalls.Advance(next: null);
            throw;
        }

        return failure;
    }

    /// <inheritdoc cref="Run"/>
    /// <exception cref="IOException">The procedure has failed. The cause tells whether the database reports damage.</exception>
    public void Require(Func<Outcome, IEnumerable<Statement>> procedure, Action<LocalStatement>? executeLocal = null)
    {
        var outcome = new Outcome();
        var cause = Run(procedure(outcome), executeLocal);
        if (outcome.HasFailed)
            throw new IOException(outcome.Failure, cause);
        lock (Gate)
            Stalls?.NoteProgress();
    }

    private Statement? Resume(ProcedureRun run)
    {
        lock (Gate)
        {
            var next = run.Resume(JournalHold.Now);
            Stalls?.Advance(next);
            Changed();
            return next;
        }
    }

    private Exception? Send(Statement statement)
    {
        try
        {
            if (Interceptor is null)
                Execute(statement);
            else
                Interceptor.Intercept(statement, Execute);
            return null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            statement.Failure = failure.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ') + ".";
            return failure;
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
            case ReadRows page:
                page.Rows = events.Read(page.Stream, page.First, long.MaxValue, PageSize)
                    .ConvertAll(found => new Row(page.Stream, found.SequenceNr, PluginFormat.BytesOf(found.Payload)));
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
            default:
                ExecuteDirectly(statement);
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
