using Akka.Consensus.Checkers;
using Akka.Consensus.Checkers.Models;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Finds the strongest consistency model that a recorded history of reads and writes fits.</summary>
internal static class ConsistencyCheck
{
    private static readonly CheckLimits Limits = new(TimeSpan.FromSeconds(5), 256L << 20);

    /// <summary>Tries the models from the strongest to the weakest.</summary>
    /// <param name="history">The operations. Each value was written once, and 0 is the value before the first write.</param>
    public static HeldLevel Judge(IReadOnlyList<Operation<Access<string, long>>> history)
    {
        var byKey = history.Select(o => (o.Content.Key, new Operation<RegisterOp<long>>(o.Process,
            o.Content.IsWrite ? RegisterOp.Write(o.Content.Value) : RegisterOp.Read(o.Content.Value), o.Call, o.Return))).ToList();
        return LinearizabilityChecker.CheckByKey(new RegisterModel<long>(0), byKey, Limits).Verdict == Checkers.Verdict.Legal
            ? HeldLevel.Linearizable
            : SequentialChecker.Check(history, 0L, Limits).Verdict == Checkers.Verdict.Legal ? HeldLevel.Sequential
            : CausalChecker.Check(history, 0L, Limits).Verdict == Checkers.Verdict.Legal ? HeldLevel.Causal
            : HeldLevel.None;
    }

    /// <summary>
    /// Returns, for each read of a value that was certainly overwritten, for how long it had been when the read began; in rising order.
    /// </summary>
    /// <param name="history">The operations, with times in ticks.</param>
    public static IReadOnlyList<TimeSpan> FindStaleness(IReadOnlyList<Operation<Access<string, long>>> history) =>
        [.. history.Where(o => o.IsComplete).GroupBy(o => o.Content.Key).SelectMany(FindStalenessOfKey).Order()];

    private static IEnumerable<TimeSpan> FindStalenessOfKey(IEnumerable<Operation<Access<string, long>>> history)
    {
        var byKind = history.ToLookup(o => o.Content.IsWrite);
        var writes = byKind[true].OrderBy(w => w.Call).ToList();
        var writtenAt = writes.ToDictionary(w => w.Content.Value, w => w.Return);

        // The first return of all writes from the n-th on.
        var firstReturn = new long[writes.Count + 1];
        firstReturn[^1] = long.MaxValue;
        for (var i = writes.Count - 1; i >= 0; i--)
            firstReturn[i] = Math.Min(firstReturn[i + 1], writes[i].Return);
        foreach (var read in byKind[false])
        {
            if (read.Content.Value != 0 && !writtenAt.ContainsKey(read.Content.Value))
                continue; // written by an operation of unknown outcome
            var written = writtenAt.GetValueOrDefault(read.Content.Value, long.MinValue);
            var overwritten = firstReturn[CountUpTo(writes, written)];
            if (overwritten < read.Call)
                yield return TimeSpan.FromTicks(read.Call - overwritten);
        }
    }

    /// <summary>The number of writes that were called at or before a time.</summary>
    private static int CountUpTo(List<Operation<Access<string, long>>> writes, long time)
    {
        var (low, high) = (0, writes.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = writes[middle].Call <= time ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
