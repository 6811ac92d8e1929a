using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>
/// One instance of an application's state machine, with the rules for its exceptions. Used by one thread at a time, but not always by the
/// same.
/// </summary>
/// <remarks>
/// If a command throws an exception, its client gets an error, the same from every replica: a deterministic state machine throws on all
/// replicas or on none. But a lack of memory, or of a library, may concern one process only: see <see cref="ProcessFailure"/>.
/// </remarks>
/// <param name="registered">The state machine.</param>
/// <param name="report">Called with the name of the state machine and an exception that it threw. Thread-safe.</param>
internal sealed class MachineRunner(RegisteredStateMachine registered, Action<string, Exception> report)
{
    private IApplicationStateMachine? _machine;

    /// <summary>Whether <see cref="Start"/> has succeeded. The other members need that.</summary>
    public bool IsStarted => _machine is not null;

    /// <summary>The <see cref="IApplicationStateMachine.CompletedAtMost"/> at the start of this instance.</summary>
    public LogIndex? CompletedBefore { get; private set; }

    /// <inheritdoc cref="IApplicationStateMachine.UsesSubstituteLocale"/>
    public bool UsesSubstituteLocale => _machine is { UsesSubstituteLocale: true };

    private IApplicationStateMachine Machine => _machine ?? throw new InvalidOperationException("The state machine is not started.");

    /// <summary>Creates the state machine, and restores a saved state if there is one.</summary>
    /// <exception cref="CannotApplyException">It threw.</exception>
    public void Start(MachineTerms terms, ReadOnlyMemory<byte>? saved)
    {
        var failure = "cannot be created";
        try
        {
            var created = registered.Create();
            failure = "cannot load its own snapshot";
            if (saved is { } bytes)
                Call(created, new CallContext(terms), () => created.Restore(bytes));
            (_machine, CompletedBefore) = (created, created.CompletedAtMost);
        }
        catch (Exception thrown)
        {
            report(registered.Name, thrown);
            throw new CannotApplyException($"The state machine '{registered.Name}' {failure}: {thrown.Message}");
        }
    }

    /// <summary>Carries out a command.</summary>
    /// <exception cref="ProcessFailure">The command may succeed in another process. This instance may be half changed.</exception>
    public Answer Apply(CallContext context, Value command)
    {
        try
        {
            return Try(context, () => Machine.Apply(command.Bytes), mustAgree: true);
        }
        catch (Exception failure) when (ProcessFailure.Is(failure))
        {
            throw new ProcessFailure(context.Index, registered.Name, failure);
        }
    }

    /// <summary>Answers a query.</summary>
    public Answer Query(MachineTerms terms, Value question) =>
        Try(new CallContext(terms), () => Machine.Query(question.Bytes), mustAgree: false);

    /// <inheritdoc cref="IApplicationStateMachine.FindNext"/>
    public StateMachineQuery? FindNext(StateMachineQuery query, Answer answer) =>
        query.MayWait && answer is CommandResult result && Machine.FindNext(query.Question.Bytes, result.Result.Bytes) is { } next
            ? query with { Question = new Value(next) }
            : null;

    /// <inheritdoc cref="IApplicationStateMachine.SessionEnded"/>
    public void SessionEnded(MachineTerms terms, SessionId session) =>
        Call(Machine, new CallContext(terms), () => Machine.SessionEnded(session));

    /// <summary>Saves the state now, as format 2 does.</summary>
    /// <exception cref="NotSavedException">It threw, or is larger than the room.</exception>
    public ReadOnlyMemory<byte> Save(long room) => Saving(() =>
        Machine.Within(new CallContext(MachineTerms.None), Machine.Save) is var saved && saved.Length <= room
            ? saved
            : throw TooLarge(saved.Length, $"all state machines together are limited to {StateMachineLimits.MaxSavedBytes}"));

    /// <summary>Captures the state. The result saves it on any thread, or throws a <see cref="NotSavedException"/>.</summary>
    public Func<SavedState> Freeze(MachineTerms terms, long room)
    {
        try
        {
            var save = Saving(() => Machine.Within(new CallContext(terms), Machine.Freeze));
            return () => Saving(() => save() is var saved && saved.Bytes.Length <= room
                ? saved
                : throw TooLarge(saved.Bytes.Length, $"the limit is {terms.Limit}"));
        }
        catch (NotSavedException failure)
        {
            return () => throw failure;
        }
    }

    private static InvalidOperationException TooLarge(int bytes, string limit) => new($"Its snapshot has {bytes} bytes, but {limit}.");

    private static void Call(IApplicationStateMachine machine, CallContext context, Action call) => machine.Within(context, () =>
    {
        call();
        return true;
    });

    private T Saving<T>(Func<T> save)
    {
        try
        {
            return save();
        }
        catch (Exception thrown)
        {
            report(registered.Name, thrown);
            throw new NotSavedException($"The state machine '{registered.Name}' could not be saved: {thrown.Message}");
        }
    }

    private Answer Try(CallContext context, Func<ReadOnlyMemory<byte>> ask, bool mustAgree)
    {
        try
        {
            var answer = Machine.Within(context, ask);
            if (answer.Length <= StateMachineLimits.MaxBytes)
                return new CommandResult(new Value(answer.Span));
            report(registered.Name, new InvalidOperationException(
                $"The result has {answer.Length} bytes, but the limit is {StateMachineLimits.MaxBytes}."));
        }
        catch (Exception thrown) when (!mustAgree || !ProcessFailure.Is(thrown))
        {
            report(registered.Name, thrown);
        }

        return new CommandFailed();
    }
}
