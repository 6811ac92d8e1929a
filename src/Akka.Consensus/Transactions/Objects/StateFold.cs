using Akka.Consensus.Objects;

namespace Akka.Consensus.Transactions;

/// <summary>Runs functions of the application one after another, and leaves the first state unchanged. It makes one copy.</summary>
/// <remarks>
/// Each function is rehearsed on the copy. If it changes the copy, the fold continues there. Otherwise it runs on the original, because a
/// function that changes nothing may rely on the identity of objects. An immutable state needs neither copy nor rehearsal.
/// </remarks>
/// <example>
/// The first state is the mutable list [a], and three functions follow.
/// <code>
/// function       runs on                       original   copy        State is
/// reads Count    the copy, then the original   [a]        [a]         the original
/// calls Add(b)   the copy, which changes       [a]        [a, b]      the copy
/// calls Add(c)   the copy, with no rehearsal   [a]        [a, b, c]   the copy
/// </code>
/// </example>
internal sealed class StateFold<TState>
{
    private ObjectImprint? _copy;
    private bool _isFirstUnchecked;

    /// <param name="first">The state to begin with.</param>
    /// <param name="isProtected">False if the functions change nothing in place, or if nobody else refers to the state.</param>
    public StateFold(TState first, bool isProtected)
    {
        State = Copy = first;
        if (!isProtected || ObjectCopy.IsImmutable(first))
            return;
        Copy = ObjectCopy.Of(first);
        Original = new ObjectImprint(first!, ignoresUnusedLazies: true);
    }

    /// <summary>Called when a function has changed the copy.</summary>
    public Action? OnChangeInPlace { get; init; }

    /// <summary>The imprint of the first state; null if that was not copied.</summary>
    public ObjectImprint? Original { get; }

    /// <summary>The state of the rehearsals. Before the first function, it has what the first state had when it was copied.</summary>
    public TState Copy { get; private set; }

    /// <summary>The result so far. It is undefined after an exception.</summary>
    public TState State { get; private set; }

    /// <summary>Whether a function has changed the copy.</summary>
    public bool IsCopyChanged { get; private set; }

    /// <summary>Whether a function has changed the original, although it had left the copy unchanged. Searched on demand.</summary>
    public bool IsFirstChanged
    {
        get
        {
            (field, _isFirstUnchecked) = (field || (_isFirstUnchecked && Original!.FindChange() is not null), false);
            return field;
        }
    }

    /// <summary>Runs a function. It may change its argument, but does so at most once.</summary>
    /// <exception cref="EntityStateException">The function has changed a part that the copy shares with the original.</exception>
    public TState Add(Func<TState, object, TState> function, object argument)
    {
        if (Original is null || IsCopyChanged || IsFirstChanged)
            return State = function(State, argument);
        Rehearse(function, ObjectCopy.Of(argument));
        _isFirstUnchecked = !IsCopyChanged;
        return State = IsCopyChanged ? Copy : function(State, argument);
    }

    private void Rehearse(Func<TState, object, TState> function, object argument)
    {
        _copy ??= new ObjectImprint(Copy!, ignoresUnusedLazies: false);
        try
        {
            Copy = function(Copy, argument);
        }
        catch (Exception)
        {
            // Not in a filter, which would run before the function's finally blocks.
            FindChanges();
            if (IsCopyChanged)
                throw;
            return;
        }

        FindChanges();
        if (IsCopyChanged)
            OnChangeInPlace?.Invoke();
    }

    private void FindChanges() => IsCopyChanged = Original!.FindChange() is { } type
        ? throw new EntityStateException($"A trial has changed a {type.Name} in place, through a delegate, a static instance or another "
            + "object that cannot be copied. Return a new state from Apply.")
        : _copy!.FindChange() is not null;
}
