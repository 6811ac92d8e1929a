namespace Akka.Consensus.Checkers.Transactions;

/// <summary>
/// Checks a history of transactions over keys that remember their writers. The order of each key's versions is then known, so the history
/// is strictly serializable exactly if its write-write, write-read, read-write and real-time dependencies have no cycle.
/// </summary>
internal static class StrictSerializability
{
    /// <summary>Describes the wrong writes and reads. If there are none, describes at most one cycle.</summary>
    /// <param name="calls">All calls, including those that never returned.</param>
    /// <param name="writers">For each key, the transactions that have written it, in order. Taken when none is undecided.</param>
    public static IReadOnlyList<string> FindAnomalies(IEnumerable<TransactionCall> calls, ILookup<string, string> writers)
    {
        var transactions = calls.ToLookup(call => call.Id);
        var versions = writers.ToDictionary(key => key.Key, key => key.ToArray());
        var written = writers.SelectMany(key => key, (key, id) => (key.Key, Id: id)).ToLookup(write => write.Id, write => write.Key);
        var committed = transactions.Where(t => written.Contains(t.Key) || t.Any(call => call.IsCommitted == true)).ToList();
        List<string> anomalies =
        [
            .. written.Where(t => !transactions.Contains(t.Key)).Select(t => $"{t.Key} has written {t.First()}, but was never called."),
            .. committed.SelectMany(t => WrongWrites(t, [.. written[t.Key]]).Concat(WrongReads(t, versions))),
        ];
        if (anomalies.Count == 0 && GraphOf(committed, versions).FindCycle() is { } cycle)
            anomalies.Add($"The dependencies have a cycle: {cycle}.");
        return anomalies;
    }

    private static IEnumerable<string> WrongWrites(IGrouping<string, TransactionCall> calls, string[] written)
    {
        var (id, intended, committedAt) = (calls.Key, calls.First().Writes, EndOf(calls));
        if (calls.All(call => call.IsCommitted == false))
            yield return $"{id} was aborted, but has written {written[0]}.";
        else if (calls.Any(call => call.IsCommitted == false && call.Start > committedAt))
            yield return $"{id} was reported as aborted after its commit.";
        else if (calls.Any(abort => abort.IsCommitted == false && !calls.Any(call => call.IsCommitted != false && call.End >= abort.Start)))
            yield return $"{id} was reported as aborted, but a call that had already ended has committed it.";
        foreach (var key in intended.Except(written))
            yield return $"{id} has lost its write of {key}.";
        foreach (var (key, count) in written.CountBy(key => key).Where(write => write.Value > 1 || !intended.Contains(write.Key)))
            yield return $"{id} has written {key} {count} times.";
    }

    private static IEnumerable<string> WrongReads(IGrouping<string, TransactionCall> calls, Dictionary<string, string[]> versions)
    {
        foreach (var seen in calls.SelectMany(call => call.Reads).Distinct().GroupBy(read => read.Key, read => read.Value))
        {
            if (seen.Skip(1).Any())
                yield return $"{calls.Key} has returned different versions of {seen.Key}.";
            else if (seen.First() > versions.GetValueOrDefault(seen.Key, []).Length)
                yield return $"{calls.Key} has read a version of {seen.Key} that was never committed.";
        }
    }

    private static DependencyGraph GraphOf(List<IGrouping<string, TransactionCall>> committed, Dictionary<string, string[]> versions)
    {
        var graph = new DependencyGraph();
        foreach (var (key, writers) in versions)
        {
            foreach (var (earlier, later) in writers.Zip(writers.Skip(1)))
                graph.Add(earlier, later, $"ww {key}");
        }

        foreach (var call in committed.SelectMany(calls => calls))
        {
            foreach (var (key, version) in call.Reads)
            {
                var writers = versions.GetValueOrDefault(key, []);
                if (version > 0)
                    graph.Add(writers[version - 1], call.Id, $"wr {key}");
                if (version < writers.Length && writers[version] != call.Id)
                    graph.Add(call.Id, writers[version], $"rw {key}");
            }
        }

        graph.AddRealTime(committed.Select(t => (t.Key, t.Where(call => call.IsCommitted != false).Min(call => call.Start), EndOf(t))));
        return graph;
    }

    private static double EndOf(IEnumerable<TransactionCall> calls) =>
        calls.Min(call => call.IsCommitted == true ? call.End : double.PositiveInfinity);
}
