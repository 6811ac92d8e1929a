namespace Akka.Consensus.Core.Seats;

/// <summary>A procedure in progress. It gives each statement the times on which holds and waits are based. Not thread-safe.</summary>
internal sealed class ProcedureRun(IEnumerable<Statement> procedure) : IDisposable
{
    private readonly IEnumerator<Statement> _steps = Subprocedure.Expand(procedure).GetEnumerator();
    private Statement? _pending;

    /// <summary>Begins the procedure, or continues it after the last statement has got its result.</summary>
    /// <param name="now">The monotonic clock, read after that result has arrived, and before the next statement leaves.</param>
    /// <returns>The statement to execute next; null at the end.</returns>
    public Statement? Resume(TimeSpan now)
    {
        _pending?.AnsweredAt = now;
        _pending = _steps.MoveNext() ? _steps.Current : null;
        _pending?.SentAt = now;
        if (_pending is not WriteStatement write || now < write.Deadline)
            return _pending;
        write.Failure = "The database's primary has not confirmed the table of seats lately.";
        return Resume(now);
    }

    public void Dispose() => _steps.Dispose();
}
