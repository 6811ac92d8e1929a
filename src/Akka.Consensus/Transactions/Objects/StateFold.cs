namespace Akka.Consensus.Transactions;

/// <summary>Runs functions of the application one after another, and leaves the first state unchanged.</summary>
/// <remarks>
/// Each function is rehearsed on a copy. If it changes the copy, the fold continues there. Otherwise it runs on the original, because a
/// function that changes nothing may rely on the identity of objects. An immutable state needs neither copy nor rehearsal.
/// </remarks>
internal sealed class StateFold<TState>
{
    private readonly TState _first;
    private readonly TState _firstCopy;
    private readonly object? _baseline;
    private TState _rehearsed;
    private bool _isRehearsing;
    private bool _hasRun;

    /// <param name="first">The state to begin with.</param>
    /// <param name="isProtected">False if the functions change nothing in place, or if nobody else refers to the state.</param>
    public StateFold(TState first, bool isProtected)
    {
        State = _first = first;
        _isRehearsing = isProtected && !ObjectCopy.IsImmutable(first);
        _rehearsed = _firstCopy = _isRehearsing ? ObjectCopy.Of(first) : first;
        if (_isRehearsing)
            (_baseline, CopiedObjects) = ObjectCopy.Baseline(first!);
    }

    /// <summary>The number of objects in each copy of the first state.</summary>
    public int CopiedObjects { get; }

    /// <summary>The result so far. It is undefined after an exception.</summary>
    public TState State { get; private set; }

    /// <summary>Whether the latest function has changed the original, although it had left the copy unchanged.</summary>
    public bool IsFirstChanged => _isRehearsing && ChangeOf(_first) is not null;

    /// <summary>Runs a function. It may change its argument, but does so at most once.</summary>
    /// <exception cref="EntityStateException">The function has changed a part that the copy shares with the original.</exception>
    public TState Add(Func<TState, object, TState> function, object argument)
    {
        // The copy has missed a change of the original, so the fold must not continue there.
        if (_hasRun && IsFirstChanged)
            _isRehearsing = false;
        _hasRun = true;
        if (_isRehearsing && Rehearse(function, ObjectCopy.Of(argument)))
            return State = _rehearsed;
        return State = function(State, argument);
    }

    private string? ChangeOf(TState state) => ObjectComparison.FindDifference(state, _baseline, ObjectComparison.Scope.All);

    private bool IsCopyChanged() => ChangeOf(_first) is { } member
        ? throw new EntityStateException($"A trial has changed {member} in place, through a delegate, a static instance or another "
            + "object that cannot be copied. Return a new state from Apply.")
        : ChangeOf(_firstCopy) is not null;

    /// <returns>Whether the function has changed the copy.</returns>
    private bool Rehearse(Func<TState, object, TState> function, object argument)
    {
        try
        {
            _rehearsed = function(_rehearsed, argument);
        }
        catch (Exception)
        {
            // Not in a filter, which would run before the function's finally blocks.
            _isRehearsing = !IsCopyChanged();
            if (_isRehearsing)
                return false;
            throw;
        }

        _isRehearsing = !IsCopyChanged();
        return !_isRehearsing;
    }
}
