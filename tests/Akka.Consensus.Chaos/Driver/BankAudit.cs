using Akka.Consensus.Chaos.Application;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Checks and measures the transfers of the <see cref="Bank"/>.</summary>
internal static class BankAudit
{
    /// <summary>Call it when the cluster has recovered. The bank stays closed afterwards.</summary>
    public static async Task CheckAsync(Run run)
    {
        var members = run.Deployment.Layout.Replicas.Select(member => run.Deployment[member]).ToList();
        List<string> violations = ["A member still waits for an outcome, or cannot read all accounts."];
        for (var end = Record.Now + 40; violations.Count > 0 && Record.Now < end;)
        {
            var isClosed = members.TrueForAll(member => member.Recorded<Audited>().Any());
            members.ForEach(member => member.Command("audit"));
            await Faults.Seconds(2);
            if (isClosed)
                violations = [.. Judge(members[0].Recorded<Audited>().Last().Accounts, TransfersOf(run))];
        }

        run.Report(violations);
        Deployment.Say($"transfers: {string.Join(", ", TransfersOf(run).CountBy(t => t.Outcome).Select(c => $"{c.Value} {c.Key}"))}");
    }

    public static async Task MeasureAsync(Run run)
    {
        const double Seconds = 8;
        await CheckAsync(run);
        await LoadAsync("PaxosCommit", 64, 10 * Bank.Accounts, 5 * Seconds);
        foreach (var (callers, accounts) in new[] { (64, 10 * Bank.Accounts), (64, Bank.Accounts), (1, Bank.Accounts) })
        {
            foreach (var protocol in (string[])["TwoPhase", "PaxosCommit"])
            {
                var all = await LoadAsync(protocol, callers, accounts, Seconds);
                var times = all.Where(t => t.Outcome == nameof(Committed)).Select(t => 1000 * (t.At - t.BegunAt)).Order().ToList();
                run.Figures[$"{protocol}, {callers} on {accounts}"] = $"{times.Count / Seconds:0} /s, p50 {times[times.Count / 2]:0} ms, "
                    + $"p99 {times[times.Count * 99 / 100]:0} ms, {1 - (double)times.Count / all.Count:P0} aborted";
            }
        }

        async Task<List<Transferred>> LoadAsync(string protocol, int callers, int accounts, double seconds)
        {
            var since = Record.Now;
            run.Deployment[0].Command($"load {protocol} {callers} {accounts} {since + seconds}");
            await Faults.Seconds(seconds + 2);
            return TransfersOf(run).FindAll(transfer => transfer.BegunAt > since && transfer.At < since + seconds);
        }
    }

    private static List<Transferred> TransfersOf(Run run) => [.. run.Deployment.Processes.SelectMany(p => p.Recorded<Transferred>())];

    private static IEnumerable<string> Judge(Statement[] accounts, List<Transferred> transfers)
    {
        if (accounts.Sum(account => account.Balance) is var sum and not (Bank.Accounts * Bank.Initial))
            yield return $"The sum of the accounts is {sum}.";
        if (accounts.Count(account => account.IsHeld) is > 0 and var held)
            yield return $"{held} accounts stay in doubt.";
        if (!transfers.Exists(transfer => transfer.Outcome == nameof(Committed)))
            yield return "No transfer was committed.";
        var applied = accounts.SelectMany(account => account.Applied).CountBy(id => id).ToDictionary();
        foreach (var (id, count) in applied.Where(transfer => transfer.Value != 2))
            yield return $"Transfer {id} has {count} entries instead of two.";
        foreach (var wrong in transfers.Where(t => t.Outcome != (applied.ContainsKey(t.Id) ? nameof(Committed) : nameof(Aborted))))
            yield return $"Transfer {wrong.Id} was reported as {wrong.Outcome}, and has {applied.GetValueOrDefault(wrong.Id)} entries.";
    }
}
