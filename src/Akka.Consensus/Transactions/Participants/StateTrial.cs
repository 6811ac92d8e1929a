using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>The calls before one vote. They share one copy of a mutable state, until one of them changes it.</summary>
/// <example>
/// The state is the mutable list [a], and the operation adds b. Check only reads, so Run gets the same copy, and turns it into [a, b].
/// Each call must begin with the actor's state, so the next one gets a new copy of [a]. The actor's list changes only at the commit.
/// </example>
internal sealed class StateTrial<TState>(IEntityActor<TState> actor, string persistenceId, ParticipantWiring wiring,
    Func<StateFold<TState>> copy) : ITrial<TState>
{
    private StateFold<TState> _fold = copy();
    private ParticipantRefusal? _refusal;

    public Vote Check(object operation, out string? reason)
    {
        (var vote, _refusal) = Try((state, argument) => (actor.Check(state, argument, out var given), given), operation);
        reason = _refusal?.Reason;
        return vote;
    }

    public (bool IsFinal, Operation? Value) DescribeRefusal(Transaction transaction) =>
        (_refusal?.IsFinal != false, wiring.WriteResult(transaction, _refusal?.Value));

    public TState Apply(IReadOnlyList<Func<object>> operations) =>
        Try(first => operations.Aggregate(first, (state, operation) => actor.Apply(state, operation())));

    public Operation? Run(Branch branch, Func<object> operation, bool isWrite) => wiring.WriteResult(branch.Transaction, Try(state =>
    {
        var after = isWrite ? actor.Apply(state, operation()) : state;
        return branch.Request is null ? null : actor.ResultOf(after, operation());
    }));

    public string? FindFailure(IReadOnlyList<IEnumerable<Func<object>>> sequences)
    {
        // If nothing is changed in place, the sequences cannot affect each other, and one search for changes serves them all.
        if (!_fold.IsCopyChanged)
        {
            var failure = Try(state => FirstFailure(sequence => FailureOf(state, sequence)));
            if (!_fold.IsCopyChanged)
                return failure;
        }

        return FirstFailure(sequence => Try(state => FailureOf(state, sequence)));

        string? FirstFailure(Func<IEnumerable<Func<object>>, string?> run) => sequences.Select(run).OfType<string>().FirstOrDefault();
    }

    private string? FailureOf(TState state, IEnumerable<Func<object>> sequence)
    {
        try
        {
            foreach (var operation in sequence)
                state = actor.Apply(state, operation());
            return null;
        }
        catch (Exception failure)
        {
            return $"{persistenceId} cannot apply the operation together with those of its undecided transactions: {failure.Message}";
        }
    }

    private T Try<T>(Func<TState, T> function) => Try((state, _) => function(state), argument: "");

    /// <exception cref="EntityStateException">The actor's state was changed after all, so the actor must recover.</exception>
    private T Try<T>(Func<TState, object, T> function, object argument)
    {
        if (_fold.IsCopyChanged)
            _fold = copy();
        var result = default(T)!;
        try
        {
            _fold.Add((state, given) =>
            {
                result = function(state, given);
                return state;
            }, argument);
        }
        catch (Exception failure) when (failure is not EntityStateException)
        {
            RequireIntact();
            throw;
        }

        RequireIntact();
        return result;
    }

    private void RequireIntact()
    {
        if (_fold.IsFirstChanged)
        {
            throw new EntityStateException($"{persistenceId} has changed its state in place, but not an equal copy of it. "
                + "Return a new state from Apply, or compare the objects in the state by value.");
        }
    }
}
