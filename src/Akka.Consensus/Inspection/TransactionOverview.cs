using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Inspection;

/// <summary>One transaction in progress.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Protocol">The commit protocol.</param>
/// <param name="Age">The age of its oldest report.</param>
/// <param name="Cause">Why it has not ended.</param>
/// <param name="Blocks">The number of transactions that wait for it, directly or through others.</param>
/// <param name="IsRootBlocker">Whether others wait for it, while it waits for no listed transaction, or only within a cycle.</param>
internal sealed record TransactionSummary(TransactionId Id, CommitProtocol Protocol, TimeSpan Age, TransactionCause Cause, int Blocks,
    bool IsRootBlocker);

/// <summary>The reports of all processes, merged into one row for each transaction. The CLI, console and palettes show it.</summary>
/// <param name="Transactions">Root blockers first, by the total waiting time behind them. Then the others, each after its blockers.</param>
/// <param name="Notes">Sentences that say what the rows may lack.</param>
internal sealed record TransactionOverview(IReadOnlyList<TransactionSummary> Transactions, IReadOnlyList<string> Notes)
{
    private const int MaxNamed = 5;

    public static TransactionOverview Of(IReadOnlyList<TransactionList> lists)
    {
        var responders = lists.Any(list => list.Node is null) ? null : lists.Select(list => list.Node!).ToHashSet();
        var faults = new KnownFaults(lists);
        var all = lists.SelectMany(list => list.Reports).GroupBy(report => report.Id).ToDictionary(reports => reports.Key, reports =>
            new TransactionSummary(reports.Key, reports.First().Protocol, reports.Max(report => report.Age),
                TransactionCause.Of([.. reports], responders, faults), Blocks: 0, IsRootBlocker: false));
        return new([.. Rank(all)], [.. NotesOn(lists)]);
    }

    private static IEnumerable<TransactionSummary> Rank(Dictionary<TransactionId, TransactionSummary> all)
    {
        var waiters = all.Values.SelectMany(t => t.Cause.Blockers, (t, blocker) => (blocker, t.Id)).ToLookup(w => w.blocker, w => w.Id);
        var ranked = new List<(TransactionSummary Row, TimeSpan Waited)>();
        foreach (var transaction in all.Values)
        {
            var behind = FindBehind(transaction.Id, waiters);
            var isInCycle = behind.Contains(transaction.Id);
            var isRoot = behind.Count > 0 && transaction.Cause.Blockers.Where(all.ContainsKey).All(behind.Contains);
            behind.Remove(transaction.Id);
            var cause = isInCycle ? transaction.Cause with { Text = $"{transaction.Cause.Text} (in a cycle of waits)" } : transaction.Cause;
            ranked.Add((transaction with { Cause = cause, Blocks = behind.Count, IsRootBlocker = isRoot },
                new TimeSpan(behind.Sum(id => all[id].Age.Ticks))));
        }

        // An abort is repeated to an absent participant for a long time, and holds nothing meanwhile.
        return ranked.OrderByDescending(t => t.Row.IsRootBlocker).ThenByDescending(t => t.Waited).ThenByDescending(t => t.Row.Blocks)
            .ThenBy(t => t.Row.Cause.State == "aborted").ThenByDescending(t => t.Row.Age).ThenBy(t => t.Row.Id).Select(t => t.Row);
    }

    /// <summary>All that wait for a transaction. In a cycle, that includes the transaction itself.</summary>
    private static HashSet<TransactionId> FindBehind(TransactionId id, ILookup<TransactionId, TransactionId> waiters)
    {
        var (behind, open) = (new HashSet<TransactionId>(), new Stack<TransactionId>([id]));
        while (open.TryPop(out var blocker))
        {
            foreach (var waiter in waiters[blocker].Where(behind.Add))
                open.Push(waiter);
        }

        return behind;
    }

    private static IEnumerable<string> NotesOn(IReadOnlyList<TransactionList> lists)
    {
        if (Name(lists.SelectMany(list => list.Asked).Except(lists.Select(list => list.Process))) is { } silent)
            yield return $"No response came from {silent}, so transactions and causes may be missing.";
        if (Name(lists.Where(list => list.IsTruncated).Select(list => list.Process)) is { } busy)
            yield return $"Only the oldest transactions of {busy} are listed, so transactions and causes may be missing.";
    }

    private static string? Name(IEnumerable<string> processes) =>
        processes.Select(process => ParticipantNames.HostOf(process) ?? process).ToList() is [_, ..] names
            ? string.Join(", ", names.Take(MaxNamed)) + (names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "")
            : null;
}
