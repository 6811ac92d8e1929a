namespace Akka.Consensus.Checkers.Models;

/// <summary>
/// Finds an operation of a register that saw a value which was never set, or was certainly overwritten. The latter is so if another setting
/// operation was called after all that could have set the value had returned, and returned before the operation that saw the value was
/// called. Such a history is not linearizable. This takes only as long as sorting the history; a search may practically never end.
/// </summary>
internal sealed class StaleReads<TValue>
    where TValue : IEquatable<TValue>?
{
    private readonly TValue _initial;
    private readonly IReadOnlyList<Operation<RegisterOp<TValue>>> _operations;
    private readonly Dictionary<Box, Setters> _settersOf;
    private readonly Setters _settersThatHappened;

    private StaleReads(TValue initial, IReadOnlyList<Operation<RegisterOp<TValue>>> operations)
    {
        (_initial, _operations) = (initial, operations);
        var setters = Enumerable.Range(0, operations.Count)
            .Where(i => operations[i].Content.Request != RegisterRequest.Read)
            .OrderBy(i => operations[i].Call)
            .ToList();
        _settersOf = setters.GroupBy(i => new Box(operations[i].Content.Value))
            .ToDictionary(g => g.Key, g => new Setters(operations, [.. g]));
        _settersThatHappened = new Setters(operations, [.. setters.Where(i => operations[i].IsComplete)]);
    }

    /// <summary>
    /// Returns the operation, the last one that could have set the value it saw, if any, and one that certainly came in between. Null if
    /// there is no such operation.
    /// </summary>
    public static IReadOnlyList<Operation<RegisterOp<TValue>>>? Find(
        TValue initial, IReadOnlyList<Operation<RegisterOp<TValue>>> operations)
    {
        var reads = new StaleReads<TValue>(initial, operations);
        return operations
            .Where(o => o.IsComplete && IsObserver(o.Content))
            .OrderBy(o => o.Return)
            .Select(reads.Contradiction)
            .FirstOrDefault(c => c is not null);
    }

    private Operation<RegisterOp<TValue>>[]? Contradiction(Operation<RegisterOp<TValue>> observer)
    {
        var setter = _settersOf.TryGetValue(new Box(observer.Content.Expected), out var setters)
            ? setters.LastReturnCalledBy(observer.Return) : null;
        if (setter is null && !Same(observer.Content.Expected, _initial))
            return [observer];
        var gone = _settersThatHappened.FirstReturnCalledAfter(setter is { } set ? _operations[set].Return : long.MinValue);
        if (gone is null || _operations[gone.Value].Return >= observer.Call)
            return null;
        return [.. new[] { setter, gone }.OfType<int>().Select(i => _operations[i]).Select(AsWrite), observer];
    }

    /// <summary>Shows a compare-and-set as a write, because neither its expected value nor what set that matters here.</summary>
    private static Operation<RegisterOp<TValue>> AsWrite(Operation<RegisterOp<TValue>> setter) =>
        setter with { Content = RegisterOp.Write(setter.Content.Value) };

    /// <summary>Excludes a compare-and-set that sets the value it expects: it would count as its own cause.</summary>
    private static bool IsObserver(RegisterOp<TValue> operation) => operation.Request == RegisterRequest.Read
        || (operation.Request == RegisterRequest.CompareAndSet && !Same(operation.Expected, operation.Value));

    private static bool Same(TValue left, TValue right) => EqualityComparer<TValue>.Default.Equals(left, right);

    /// <summary>Operations that set a value, in the order of their calls.</summary>
    private sealed class Setters
    {
        private readonly int[] _setters;
        private readonly long[] _calls;
        private readonly int[] _lastReturn;    // of all up to the n-th
        private readonly int[] _firstReturn;   // of all from the n-th

        public Setters(IReadOnlyList<Operation<RegisterOp<TValue>>> operations, int[] setters)
        {
            _setters = setters;
            _calls = Array.ConvertAll(setters, s => operations[s].Call);
            _lastReturn = [.. setters];
            _firstReturn = [.. setters];
            for (var i = 1; i < setters.Length; i++)
            {
                if (operations[_lastReturn[i - 1]].Return > operations[_lastReturn[i]].Return)
                    _lastReturn[i] = _lastReturn[i - 1];
            }

            for (var i = setters.Length - 2; i >= 0; i--)
            {
                if (operations[_firstReturn[i + 1]].Return < operations[_firstReturn[i]].Return)
                    _firstReturn[i] = _firstReturn[i + 1];
            }
        }

        /// <summary>Of the operations called at or before a time, the one that returned last.</summary>
        public int? LastReturnCalledBy(long time) => _calls.CountUpTo(time) is > 0 and var count ? _lastReturn[count - 1] : null;

        /// <summary>Of the operations called after a time, the one that returned first.</summary>
        public int? FirstReturnCalledAfter(long time) =>
            _calls.CountUpTo(time) is var count && count < _setters.Length ? _firstReturn[count] : null;
    }

    /// <summary>Allows null as a key.</summary>
    private readonly record struct Box(TValue Value);
}
