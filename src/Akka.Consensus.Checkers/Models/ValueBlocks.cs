namespace Akka.Consensus.Checkers.Models;

/// <summary>
/// Judges histories of a register in which no value is set twice, nor the initial one set again. This takes only as long as sorting them.
/// Each answer then identifies the operation that it saw, and all operations on one value must be adjacent in any valid order: they form a
/// block. A compare-and-set joins the block of the value it expects with that of the value it sets.
/// </summary>
/// <remarks>
/// Gibbons and Korach, "Testing shared memories" (1997), §4, with compare-and-set added. Let f be the first return of a block and s its
/// last call. A block must precede another if its f is before the other's s, because one of its operations returned before one of the
/// other's was called. If no two blocks must each precede the other, there is no longer cycle either: f(a) &lt; s(b), f(b) &lt; s(c) and
/// f(c) &lt; s(a), with none of the reverse, would imply f(a) &lt; s(b) ≤ f(c) &lt; s(a) ≤ f(b) &lt; s(c) ≤ f(a). So it is enough to
/// compare pairs of blocks, and to check each block.
/// </remarks>
internal sealed class ValueBlocks<TValue>
    where TValue : IEquatable<TValue>?
{
    private readonly ValueUses<TValue> _values;
    private readonly List<Block> _blocks = [];

    private ValueBlocks(ValueUses<TValue> values) => _values = values;

    /// <summary>See <see cref="Search.IShortcut{TOp}.TryJudge"/>.</summary>
    public static bool TryJudge(TValue initial, IReadOnlyList<Operation<RegisterOp<TValue>>> operations,
        out IReadOnlyList<Operation<RegisterOp<TValue>>>? contradiction)
    {
        contradiction = null;
        if (!ValueUses<TValue>.TryFind(initial, operations, out var values))
            return false;
        var blocks = new ValueBlocks<TValue>(values);
        if ((blocks.FindUnset() ?? blocks.FindWithinBlocks() ?? blocks.FindBetweenBlocks()) is { } found)
            contradiction = [.. blocks.WithReasons(found).Order().Select(values.Operation)];
        return true;
    }

    /// <summary>
    /// Finds an operation that saw a value that no operation set, or two compare-and-sets that both replaced the same value.
    /// </summary>
    private int[]? FindUnset()
    {
        foreach (var value in _values.All)
        {
            if (value != _values.Initial && value is { Setter: null, Observers: [var observer, ..] })
                return [observer];
            if (value.Observers.Where(s => _values.SetBy(s) is not null).Take(2).ToArray() is { Length: 2 } both)
                return both;
        }

        return null;
    }

    /// <summary>Builds the blocks. Finds two operations of a block whose order in it contradicts their times.</summary>
    private int[]? FindWithinBlocks()
    {
        var left = _values.All.ToHashSet();
        foreach (var root in _values.All.Where(v => v.Setter is not { } setter || _values.SeenBy(setter) is null))
        {
            var block = new Block(_values);
            if (root.Setter is { } write)
                block.Add(write);
            else
                block.Begin();
            for (var value = root; value is not null;)
            {
                left.Remove(value);
                var next = value.Observers.Where(s => _values.SetBy(s) is not null).Select(s => (int?)s).SingleOrDefault();
                if ((block.AddAll(value.Observers.Where(s => s != next)) ?? (next is { } last ? block.AddAll([last]) : null)) is { } found)
                    return found;
                value = next is { } taken ? _values.SetBy(taken) : null;
            }

            if (!block.IsEmpty)
                _blocks.Add(block);
        }

        // A cycle of compare-and-sets: each expects the value that the previous one set, so none can be the first.
        return left.Count == 0 ? null : [left.Min(v => v.Setter!.Value)];
    }

    private int[]? FindBetweenBlocks()
    {
        // A block in which one operation returned before another was called occupies the time in between exclusively.
        var spans = _blocks.Where(b => b.First < b.Last).OrderBy(b => b.First).ToArray();
        var longest = new Block[spans.Length];
        (long Evident, int[] Operations)? earliest = null;
        for (var i = 0; i < spans.Length; i++)
        {
            if (i > 0 && spans[i].First < longest[i - 1].Last)
                Found(longest[i - 1], spans[i]);
            longest[i] = i > 0 && longest[i - 1].Last >= spans[i].Last ? longest[i - 1] : spans[i];
        }

        var firsts = Array.ConvertAll(spans, b => b.First);
        foreach (var point in _blocks.Where(b => b.First >= b.Last))
        {
            var before = firsts.CountBefore(point.Last);
            if (before > 0 && point.First < longest[before - 1].Last)
                Found(longest[before - 1], point);
        }

        return earliest?.Operations;

        void Found(Block one, Block other)
        {
            var evident = Math.Max(one.Last, other.Last);
            if (earliest is null || evident < earliest.Value.Evident)
                earliest = (evident, [.. one.Ends, .. other.Ends]);
        }
    }

    /// <summary>
    /// Adds to some operations those that set the values they saw and, for an unknown outcome, one that shows that it took effect. Together
    /// they contradict each other, without the rest of the history.
    /// </summary>
    private HashSet<int> WithReasons(int[] operations)
    {
        var all = new HashSet<int>();
        var toAdd = new Stack<int>(operations);
        while (toAdd.TryPop(out var operation))
        {
            if (!all.Add(operation))
                continue;
            if (_values.SeenBy(operation)?.Setter is { } setter)
                toAdd.Push(setter);
            if (!_values.Operation(operation).IsComplete)
                toAdd.Push(_values.SetBy(operation)!.Observers.MinBy(s => _values.Operation(s).Return));
        }

        return all;
    }

    /// <summary>The operations that must be adjacent, added in a valid order.</summary>
    private sealed class Block(ValueUses<TValue> values)
    {
        private int? _first;
        private int? _last;

        /// <summary>The time of the first return.</summary>
        public long First { get; private set; } = long.MaxValue;

        /// <summary>The time of the last call.</summary>
        public long Last { get; private set; } = long.MinValue;

        public bool IsEmpty => _last is null;

        /// <summary>The operations with the first return and with the last call.</summary>
        public IEnumerable<int> Ends => new[] { _first, _last }.OfType<int>();

        /// <summary>Marks the block of the initial value, which begins before everything.</summary>
        public void Begin() => First = long.MinValue;

        public void Add(int operation)
        {
            var (call, @return) = (values.Operation(operation).Call, values.Operation(operation).Return);
            if (_last is null || call > Last)
                (_last, Last) = (operation, call);
            if (@return < First)
                (_first, First) = (operation, @return);
        }

        /// <summary>
        /// Adds operations whose order among themselves does not matter. Finds one that returned before an earlier added one was called.
        /// </summary>
        public int[]? AddAll(IEnumerable<int> operations)
        {
            var (last, lastCall) = (_last, Last);
            foreach (var operation in operations)
            {
                if (values.Operation(operation).Return < lastCall)
                    return [last!.Value, operation];
                Add(operation);
            }

            return null;
        }
    }
}
