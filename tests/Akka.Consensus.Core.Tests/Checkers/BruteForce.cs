using System.Diagnostics.CodeAnalysis;
using Akka.Consensus.Checkers;

namespace Akka.Consensus.Core.Tests.Checkers;

/// <summary>Tries every order of a tiny history. Too slow for larger ones, but simple enough to trust.</summary>
internal static class BruteForce
{
    public static bool IsLinearizable<TState, TOp>(IModel<TState, TOp> model, IReadOnlyList<Operation<TOp>> operations)
        where TState : IEquatable<TState>? => IsLinearizable(model, operations, model.Initial);

    /// <summary>Whether a valid order exists from the given initial state.</summary>
    public static bool IsLinearizable<TState, TOp>(IModel<TState, TOp> model, IReadOnlyList<Operation<TOp>> operations, TState state)
        where TState : IEquatable<TState>? => Orders(model, operations, state, Operation.Never).Any();

    /// <summary>
    /// The possible states at a given time: all operations that returned earlier have taken effect, and none called later has.
    /// </summary>
    public static IEnumerable<TState> StatesAt<TState, TOp>(IModel<TState, TOp> model, IReadOnlyList<Operation<TOp>> operations, long time)
        where TState : IEquatable<TState>? => Orders(model, operations, model.Initial, time).Distinct();

    /// <summary>
    /// The final state of every order of all operations that returned before a time, plus any subset of those pending then.
    /// </summary>
    private static IEnumerable<TState> Orders<TState, TOp>(
        IModel<TState, TOp> model, IReadOnlyList<Operation<TOp>> operations, TState initial, long time)
        where TState : IEquatable<TState>?
    {
        var done = new bool[operations.Count];
        return From(initial);

        IEnumerable<TState> From(TState state)
        {
            if (!Enumerable.Range(0, done.Length).Any(i => !done[i] && operations[i].Return < time))
                yield return state;
            for (var i = 0; i < done.Length; i++)
            {
                if (done[i] || operations[i].Call >= time || MustWait(i) || !model.TryApply(state, operations[i].Content, out var next))
                    continue;
                done[i] = true;
                foreach (var last in From(next))
                    yield return last;
                done[i] = false;
            }
        }

        bool MustWait(int operation)
        {
            for (var other = 0; other < done.Length; other++)
            {
                if (!done[other] && operations[other].Return < operations[operation].Call)
                    return true;
            }

            return false;
        }
    }
}

/// <summary>Wraps a model and hides its whole-history analysis from the checker.</summary>
internal sealed class Plain<TState, TOp>(IModel<TState, TOp> model) : IModel<TState, TOp>
    where TState : IEquatable<TState>?
{
    public TState Initial => model.Initial;

    public bool TryApply(TState state, TOp operation, [MaybeNullWhen(false)] out TState next) => model.TryApply(state, operation, out next);

    public StateEffect EffectOf(TOp operation) => model.EffectOf(operation);
}
