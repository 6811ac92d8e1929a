namespace Akka.Consensus.Core.Seats;

/// <summary>
/// A request to the application's database. A procedure is an iterator that yields statements. The shell executes each one and fills in
/// its result before it resumes the <see cref="ProcedureRun"/>. Procedures may interleave, but only one is resumed at a time.
/// </summary>
internal abstract class Statement
{
    /// <summary>A time on the process's monotonic clock before the statement left.</summary>
    public TimeSpan SentAt { get; set; }

    /// <summary>A time after its result arrived.</summary>
    public TimeSpan AnsweredAt { get; set; }

    /// <summary>Null if it succeeded. A failed statement may have been executed, or may be executed at any later time.</summary>
    public string? Failure { get; set; }

    public TimeSpan Duration => AnsweredAt - SentAt;
}

/// <summary>Lets a procedure yield another one, which runs to its end first. It never reaches the shell, and has no result.</summary>
internal sealed class Subprocedure(IEnumerable<Statement> steps) : Statement
{
    private IEnumerable<Statement> Steps => steps;

    /// <summary>Lazily replaces each subprocedure with its statements. Code that looks at the statements must call this.</summary>
    public static IEnumerable<Statement> Expand(IEnumerable<Statement> procedure) =>
        procedure.SelectMany(statement => statement is Subprocedure nested ? Expand(nested.Steps) : [statement]);
}

/// <summary>Changes rows, without a condition on what else the database has.</summary>
internal abstract class WriteStatement : Statement
{
    /// <summary>From this time on it fails without being sent, because the database may have been replaced since the last check.</summary>
    public TimeSpan Deadline { get; set; } = TimeSpan.MaxValue;

    /// <summary>Gives each write of a procedure the deadline that applies when it is due.</summary>
    public static IEnumerable<Statement> Limit(IEnumerable<Statement> procedure, Func<TimeSpan> deadline)
    {
        foreach (var statement in Subprocedure.Expand(procedure))
        {
            (statement as WriteStatement)?.Deadline = deadline();
            yield return statement;
        }
    }
}

/// <summary>Asks for the highest number that a stream has ever had. Deleting rows does not lower it.</summary>
internal sealed class ReadHighest(string stream) : Statement
{
    public string Stream => stream;

    public long Number { get; set; }
}

internal sealed class ReadRow(string stream, long number) : Statement
{
    public string Stream => stream;

    public long Number => number;

    /// <summary>Null if there is no such row.</summary>
    public byte[]? Row { get; set; }
}

/// <summary>Reads all rows of a stream from a number on.</summary>
internal sealed class ReadRows(string stream, long first) : Statement
{
    public string Stream => stream;

    public long First => first;

    /// <summary>In the order of their numbers.</summary>
    public IReadOnlyList<Row> Rows { get; set; } = [];
}

/// <summary>Asks whether the journal of any seat has a row.</summary>
internal sealed class FindSeatRows : Statement
{
    public bool IsFound { get; set; }
}

/// <summary>Fails unless the journal table has its unique index.</summary>
internal sealed class RequireIndex : Statement;

/// <summary>Inserts consecutive rows atomically. The unique index refuses a number that is in use, but not that of a deleted row.</summary>
internal sealed class InsertRows(RowBatch batch) : WriteStatement
{
    public RowBatch Batch => batch;

    /// <summary>A read that travels with the insert, and begins after its commit; null for none. Its failure is the insert's.</summary>
    public CheckSeats? Check { get; init; }
}

internal sealed class DeleteRows(string stream, long upTo) : WriteStatement
{
    public string Stream => stream;

    public long UpTo => upTo;
}

/// <summary>The snapshot with the highest number is the latest.</summary>
internal sealed class StoreSnapshot(string stream, long number, byte[] content) : WriteStatement
{
    public string Stream => stream;

    public long Number => number;

    public byte[] Content => content;
}

internal sealed class DeleteOlderSnapshots(string stream, long number) : WriteStatement
{
    public string Stream => stream;

    /// <summary>The lowest number that stays.</summary>
    public long Number => number;
}

/// <summary>A row of the journal, or a snapshot.</summary>
internal readonly record struct Row(string Stream, long Number, byte[] Content);

/// <summary>Consecutive rows of one stream.</summary>
internal sealed record RowBatch(string Stream, long First, IReadOnlyList<byte[]> Rows)
{
    public long Last => First + Rows.Count - 1;

    public IEnumerable<Row> Numbered => Rows.Select((content, i) => new Row(Stream, First + i, content));
}

/// <summary>The result of a procedure, which an iterator cannot return.</summary>
internal sealed class Outcome
{
    /// <summary>Null if the procedure succeeded.</summary>
    public string? Failure { get; set; }

    public bool HasFailed => Failure is not null;

    /// <summary>Takes over the result of a statement, and returns whether it has failed.</summary>
    public bool Fails(Statement statement) => (Failure = statement.Failure) is not null;

    /// <summary>Runs procedures one after another, and ends with the first that fails.</summary>
    public IEnumerable<Statement> Sequence(params Func<Outcome, IEnumerable<Statement>>[] procedures)
    {
        foreach (var procedure in procedures)
        {
            yield return new Subprocedure(procedure(this));
            if (HasFailed)
                yield break;
        }
    }
}
