using Akka.Consensus.Core.Seats;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Tests.Journal;

/// <summary>
/// Disturbs chosen statements of a node with a seat or with the store <c>plugin</c>. Each fault strikes the next statement that it
/// matches, and the returned task then completes with that statement. Thread-safe.
/// </summary>
internal sealed class StatementFaults
{
    private readonly List<(Predicate<Statement> Matches, Action<Statement, Action> Strike)> _armed = [];

    public StatementFaults() => Setup = new StatementInterceptor(Intercept);

    /// <summary>Add this to the node's ActorSystem.</summary>
    public StatementInterceptor Setup { get; }

    /// <summary>While this is set, all statements fail.</summary>
    public bool IsAway { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Gets each statement before any fault does.</summary>
    public Action<Statement>? Observer { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>The statement does not reach the database.</summary>
    public Task<T> FailAsync<T>(Predicate<T> isChosen)
        where T : Statement => Arm(isChosen, before: _ => { }, after: _ => throw Failure());

    /// <summary>The database executes the statement, but the node sees a failure.</summary>
    public Task<T> LoseAnswerAsync<T>(Predicate<T> isChosen)
        where T : Statement => Arm(isChosen, before: execute => execute(), after: _ => throw Failure());

    /// <summary>The statement reaches the database when a task has completed.</summary>
    public Task<T> DelayAsync<T>(Predicate<T> isChosen, Task until)
        where T : Statement => Arm(isChosen, before: _ => { }, after: execute =>
        {
            until.Wait(Patience);
            execute();
        });

    /// <summary>The database executes the statement, and its answer arrives when a task has completed.</summary>
    public Task<T> DelayAnswerAsync<T>(Predicate<T> isChosen, Task until)
        where T : Statement => Arm(isChosen, before: execute => execute(), after: _ => until.Wait(Patience));

    private static IOException Failure() => new("The connection was reset.");

    /// <summary>The spec learns of the statement between the two actions, each of which may execute it.</summary>
    private Task<T> Arm<T>(Predicate<T> isChosen, Action<Action> before, Action<Action> after)
        where T : Statement
    {
        var struck = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_armed)
            _armed.Add((statement => statement is T typed && isChosen(typed), Strike));
        return struck.Task.WaitAsync(Patience);

        void Strike(Statement statement, Action execute)
        {
            before(execute);
            struck.SetResult((T)statement);
            after(execute);
        }
    }

    private void Intercept(Statement statement, Action<Statement> execute)
    {
        Observer?.Invoke(statement);
        if (IsAway)
            throw Failure();
        if (TakeFault(statement) is { } strike)
            strike(statement, () => execute(statement));
        else
            execute(statement);
    }

    private Action<Statement, Action>? TakeFault(Statement statement)
    {
        lock (_armed)
        {
            var fault = _armed.Find(armed => armed.Matches(statement));
            return _armed.Remove(fault) ? fault.Strike : null;
        }
    }
}
