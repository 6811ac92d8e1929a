using Akka.Consensus.Checkers.Search;

namespace Akka.Consensus.Checkers.Orders;

/// <summary>
/// The numbered reads and writes of a history in which no value is written to a key twice, so that each read identifies the write that it
/// saw. An operation of unknown outcome is left out if no read is known to have seen it: the history is equally valid without it.
/// </summary>
internal sealed class DistinctWrites<TKey, TValue>
    where TKey : notnull
    where TValue : IEquatable<TValue>?
{
    private DistinctWrites(Operation<Access<TKey, TValue>>[] operations)
    {
        Operations = operations;
        WriteOf = new int?[operations.Length];
        ReadersOf = Array.ConvertAll(operations, _ => new List<int>());
    }

    /// <summary>The operations in the order of their calls.</summary>
    public Operation<Access<TKey, TValue>>[] Operations { get; }

    /// <summary>For each read, the write whose value it returned; null for the initial value, and for writes.</summary>
    public int?[] WriteOf { get; }

    /// <summary>For each write, the reads that saw it.</summary>
    public List<int>[] ReadersOf { get; }

    /// <summary>The reads of values that were never written.</summary>
    public List<int> FromThinAir { get; } = [];

    /// <exception cref="ArgumentException">A value is written to a key twice, or is the initial one; or a process has two concurrent
    /// operations.</exception>
    public static DistinctWrites<TKey, TValue> Of(IReadOnlyList<Operation<Access<TKey, TValue>>> history, TValue initial)
    {
        var seen = history.Where(o => o.IsComplete && !o.Content.IsWrite).Select(o => (o.Content.Key, Box: new Box(o.Content.Value)))
            .ToHashSet();
        var distinct = new DistinctWrites<TKey, TValue>([.. history
            .Where(o => o.IsComplete || (o.Content.IsWrite && seen.Contains((o.Content.Key, new Box(o.Content.Value)))))
            .OrderBy(o => o.Call)]);
        distinct.FindWrites(new Box(initial));
        return distinct;
    }

    /// <summary>
    /// Orders the operations of each process. An operation of unknown outcome gets a line of its own, because it need not take effect
    /// before the next operations of its process. These continue the process's line without it.
    /// </summary>
    /// <returns>False if there is not enough memory.</returns>
    public bool TryOrder(Budget budget, out ProcessOrder order)
    {
        order = new ProcessOrder(Operations.Length);
        var last = new Dictionary<int, int>();
        for (var i = 0; i < Operations.Length; i++)
        {
            var (process, isComplete) = (Operations[i].Process, Operations[i].IsComplete);
            int? previous = last.TryGetValue(process, out var found) ? found : null;
            if (previous is { } before && isComplete && Operations[before].Return > Operations[i].Call)
                throw new ArgumentException($"process {process} has two operations at once");
            order.Add(i, previous, isAlone: !isComplete);
            if (isComplete)
                last[process] = i;
        }

        return order.TryClose(budget);
    }

    /// <summary>
    /// Adds to an order that each read follows the write that it saw. Finds a read from thin air, or operations that must precede each
    /// other.
    /// </summary>
    public Anomaly<TKey, TValue>? FindCycle(ProcessOrder order)
    {
        if (FromThinAir is [var read, ..])
            return Anomaly(BadPattern.ThinAirRead, read);

        // The last read first: what an edge adds is passed on to all later operations that do not know it yet.
        for (var i = Operations.Length - 1; i >= 0; i--)
        {
            if (WriteOf[i] is { } write && !order.TryAdd(write, i))
                return Anomaly(BadPattern.Cycle, [.. order.Path(i, write)]);
        }

        return null;
    }

    /// <summary>Creates an anomaly from operation numbers.</summary>
    public Anomaly<TKey, TValue> Anomaly(BadPattern pattern, params int[] operations) =>
        new(pattern, [.. operations.Select(o => Operations[o])]);

    private void FindWrites(Box initial)
    {
        var writes = new Dictionary<(TKey, Box), int>();
        for (var i = 0; i < Operations.Length; i++)
        {
            var access = Operations[i].Content;
            if (access.IsWrite && (new Box(access.Value) == initial || !writes.TryAdd((access.Key, new Box(access.Value)), i)))
                throw new ArgumentException($"{access.Value} is written to {access.Key} although it was there before: the writes are not "
                    + "distinct");
        }

        for (var i = 0; i < Operations.Length; i++)
        {
            var access = Operations[i].Content;
            if (access.IsWrite || new Box(access.Value) == initial)
                continue;
            if (writes.TryGetValue((access.Key, new Box(access.Value)), out var write))
            {
                WriteOf[i] = write;
                ReadersOf[write].Add(i);
            }
            else
            {
                FromThinAir.Add(i);
            }
        }
    }

    /// <summary>Allows null as a value.</summary>
    private readonly record struct Box(TValue Value);
}
