using Akka.Actor.Setup;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;

namespace Akka.Consensus.Seats.Database;

/// <summary>Executes the statements of the core's procedures, and blocks the calling thread. Thread-safe.</summary>
/// <param name="journal">The journal table.</param>
/// <param name="snapshots">The snapshot table.</param>
internal sealed class StatementRunner(SeatRows journal, SeatRows snapshots)
{
    /// <summary>Guards the core, which the runners of one process share. It is never held during a statement.</summary>
    public Lock Gate { get; init; } = new();

    /// <summary>Called under the gate whenever the core may have changed.</summary>
    public Action Changed { get; init; } = () => { };

    /// <summary>Executes the statements about the journal table as a whole.</summary>
    public required Action<Statement> Inspect { get; init; }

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

    private IOException? Send(Statement statement)
    {
        try
        {
            if (Interceptor is null)
                Execute(statement);
            else
                Interceptor.Intercept(statement, Execute);
            return null;
        }
        catch (IOException failure)
        {
            statement.Failure = failure.Message.ReplaceLineEndings(" ").TrimEnd('.', ' ') + ".";
            return failure;
        }
    }

    private void Execute(Statement statement)
    {
        switch (statement)
        {
            case InsertRows insert:
                journal.Insert(insert);
                break;
            case CheckRows check:
                (check is CheckSnapshots ? snapshots : journal).Check(check);
                break;
            case ReadHighest highest:
                highest.Number = journal.Highest(highest.Stream);
                break;
            case ReadRow read:
                read.Row = journal.Read(read.Stream, read.Number);
                break;
            case ReadRows read:
                read.Rows = journal.Read(read.Stream, read.First, long.MaxValue);
                break;
            case DeleteRows delete:
                journal.Trim(delete);
                break;
            case StoreSnapshot store:
                snapshots.Store(store);
                break;
            case DeleteOlderSnapshots older:
                snapshots.Delete(older);
                break;
            case RenewKey renew:
                snapshots.Renew(renew);
                break;
            case DeleteKeys keys:
                snapshots.Delete(keys);
                break;
            default:
                Inspect(statement);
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
