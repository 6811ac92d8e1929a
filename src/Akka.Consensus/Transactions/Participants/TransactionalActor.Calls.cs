using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

// How Check and Apply are called, so that only a committed operation leaves a trace.
public abstract partial class TransactionalActor<TState>
{
    // Each prepared operation doubles the number of possible outcomes.
    private const int MaxCombined = 3;

    // From about this size, the copies take longer than the rest of a transaction.
    private const int ManyObjects = 1000;

    private StateFold<TState> Fold(TState state)
    {
        var fold = new StateFold<TState>(state, MayChangeStateInPlace);
        if (fold.CopiedObjects > ManyObjects)
        {
            Problems.Report($"{GetType().Name} copies more than {ManyObjects} objects for each operation, because its state has mutable "
                + $"parts such as arrays. If Check and Apply never change them, override {nameof(MayChangeStateInPlace)} with false.",
                degrades: false);
        }

        return fold;
    }

    private TState ApplyTo(TState state, object operation) => WithState(state, () => Apply(state, operation));

    // The application's code may use the property instead of its parameter.
    private T WithState<T>(TState state, Func<T> call)
    {
        (var durable, State) = (State, state);
        try
        {
            return call();
        }
        finally
        {
            State = durable;
        }
    }

    /// <summary>Runs a function for each operation, on top of all changes so far, and leaves the actor's state as it is.</summary>
    /// <exception cref="EntityStateException">The state was changed after all, so the actor must recover.</exception>
    private TState Try(Func<TState, object, TState> function, params IEnumerable<object> operations) =>
        Try(_next, function, operations);

    private TState Try(TState first, Func<TState, object, TState> function, params IEnumerable<object> operations)
    {
        var fold = Fold(first);
        try
        {
            foreach (var operation in operations)
            {
                fold.Add(function, operation);
                RequireIntact(fold);
            }

            return fold.State;
        }
        catch (Exception failure) when (failure is not EntityStateException)
        {
            RequireIntact(fold);
            throw;
        }
    }

    private void RequireIntact(StateFold<TState> fold)
    {
        if (fold.IsFirstChanged)
        {
            throw new EntityStateException($"{PersistenceId} has changed its state in place, but not an equal copy of it. "
                + "Return a new state from Apply, or compare the objects in the state by value.");
        }
    }

    private Func<object> Reader(Operation written)
    {
        object? last = null;
        return () => last is not null && ObjectCopy.IsImmutable(last) ? last : last = Read(written);
    }

    private Vote CheckNext(object operation, out string? reason)
    {
        (var vote, string? given) = (Vote.No, null);
        Try((state, argument) =>
        {
            vote = WithState(state, () => Check(state, argument, out given));
            return state;
        }, operation);
        reason = given;
        return vote;
    }

    private object? ResultFrom(TState after, object operation)
    {
        object? result = null;
        Try(after, (state, argument) =>
        {
            result = WithState(state, () => ResultOf(state, argument));
            return state;
        }, operation);
        return result;
    }

    /// <summary>Each prepared operation may be committed before this one, after it, or never.</summary>
    /// <returns>Why the operation must be refused; null if it passes.</returns>
    private string? TryWithPrepared(Func<object> operation)
    {
        if (_prepared.Count == 0 || !MayOperationsInterfere)
            return null;
        var subsets = _prepared.Count > MaxCombined
            ? [_prepared.Values]
            : Enumerable.Range(1, (1 << _prepared.Count) - 1).Select(bits => _prepared.Values.Where((_, i) => (bits & (1 << i)) != 0));
        try
        {
            foreach (var sequence in subsets.SelectMany(others => new[] { others.Append(operation), others.Prepend(operation) }))
                Try(ApplyTo, sequence.Select(each => each()));
            return null;
        }
        catch (Exception failure) when (failure is not EntityStateException)
        {
            return $"{PersistenceId} cannot apply the operation together with those of its undecided transactions: {failure.Message}";
        }
    }

    private TState ApplyCommitted(StateFold<TState> fold, object operation, TransactionId? id)
    {
        try
        {
            return fold.Add(ApplyTo, operation);
        }
        catch (Exception cause)
        {
            // The type and not the content, because health checks show this text.
            var origin = id is null ? $"event {LastSequenceNr}" : $"transaction {id}";
            var failure = new EntityStateException($"{PersistenceId} cannot apply the committed {operation.GetType().Name} of {origin}. "
                + "Deploy an Apply that accepts this operation, and do not delete events. "
                + $"Apply threw {cause.GetType().Name}: {cause.Message}", cause);
            ReportFailure(failure);
            throw failure;
        }
    }
}
