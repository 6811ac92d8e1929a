using Akka.Consensus.Checkers.Orders;
using Akka.Consensus.Checkers.Search;

namespace Akka.Consensus.Checkers;

/// <summary>
/// Checks whether reads and writes are causally consistent (CC): every read is explained by some order of the operations that its process
/// knew, from its own operations and from its reads, directly or indirectly. Times matter only for the order within a process.
/// </summary>
/// <remarks>
/// Bouajjani, Enea, Guerraoui, Hamza, "On verifying causal consistency" (POPL 2017), theorem 1: if no value is written to a key twice, a
/// history is CC exactly if it has none of four patterns, those of <see cref="BadPattern"/>. CC does not require that processes agree on
/// the order of concurrent writes (causal convergence, CCv), nor that a process always sees them in the same order (causal memory, CM).
/// </remarks>
public static class CausalChecker
{
    /// <summary>
    /// Checks a history. Memory is proportional to its length and to the number of its processes. So is the time of most histories; at
    /// worst it grows with the square of the length.
    /// </summary>
    /// <param name="history">The operations, in any order.</param>
    /// <param name="initial">The value of every key before the first write.</param>
    /// <param name="limits">The limits of the check, of which only memory applies; null for <see cref="CheckLimits.Default"/>.</param>
    /// <exception cref="ArgumentException">A value is written to a key twice, or is the initial one; or a process has two concurrent
    /// operations. Writes of unknown outcome whose value no read returned do not count.</exception>
    public static ConsistencyResult<TKey, TValue> Check<TKey, TValue>(
        IReadOnlyList<Operation<Access<TKey, TValue>>> history, TValue initial, CheckLimits? limits = null)
        where TKey : notnull
        where TValue : IEquatable<TValue>?
    {
        var accesses = DistinctWrites<TKey, TValue>.Of(history, initial);
        if (!accesses.TryOrder(new Budget(limits ?? CheckLimits.Default), out var order))
            return new ConsistencyResult<TKey, TValue>(Verdict.Unknown, Limit.Memory, null);
        var anomaly = Find(accesses, order);
        return new ConsistencyResult<TKey, TValue>(anomaly is null ? Verdict.Legal : Verdict.Illegal, Limit.None, anomaly);
    }

    private static Anomaly<TKey, TValue>? Find<TKey, TValue>(DistinctWrites<TKey, TValue> history, ProcessOrder order)
        where TKey : notnull
        where TValue : IEquatable<TValue>?
    {
        if (history.FindCycle(order) is { } found)
            return found;
        var writes = new WriteLines<TKey, TValue>(history, order);
        for (var read = 0; read < history.Operations.Length; read++)
        {
            if (history.Operations[read].Content.IsWrite)
                continue;
            var seen = history.WriteOf[read];
            foreach (var line in writes.Of(history.Operations[read].Content.Key))
            {
                // If any of these writes follows the write that was seen, the last one does.
                if (writes.CountBefore(line, read) is var count && count == 0)
                    continue;
                if (seen is null)
                    return history.Anomaly(BadPattern.InitialReadAfterWrite, read, line[count - 1]);
                if (order.Precedes(seen.Value, line[count - 1]))
                    return history.Anomaly(BadPattern.ReadAfterOverwrite, read, seen.Value, line[count - 1]);
            }
        }

        return null;
    }
}
