using Akka.Consensus.Chaos.Application;
using Akka.Consensus.Checkers.Transactions;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Checks and measures the transfers of the <see cref="Bank"/>.</summary>
/// <remarks>
/// The members' records must show the following:
/// <list type="bullet">
/// <item>The total is constant, and the history is strictly serializable. Each acknowledged transfer is applied once.</item>
/// <item>After an abort other than <c>Overloaded</c>, only a concurrent or later call commits the id.</item>
/// <item>No account stays in doubt, and no transaction stays prepared in PostgreSQL.</item>
/// <item>A transfer to an account that cannot start never commits.</item>
/// <item>The PostgreSQL participant aborts a call as <c>Failed</c> only while its database is down or unreachable, and for
/// <see cref="BankRecovery.Limit"/> seconds afterwards.</item>
/// </list>
/// </remarks>
internal static class BankAudit
{
    /// <summary>Call it when the cluster has recovered. The bank stays closed afterwards.</summary>
    public static async Task CheckAroundLostDiskAsync(Run run, Random random)
    {
        await CheckAsync(run);

        // Two-phase commit needs an operator after the loss of its coordinator's journal.
        foreach (var member in run.Deployment.Replicas)
            run.Deployment[member].Command("open PaxosCommit");
        await Faults.Seconds(3);
        var voters = run.Deployment.Voters;
        await run.Faults.LoseDiskAsync(voters[random.Next(voters.Count)]);
        await run.RecoverAsync(limit: 60, checksBank: true);
        await CheckAsync(run);
    }

    /// <summary>A transfer that begins after the end of the faults must commit within the time for a recovery.</summary>
    public static async Task CheckCommitsResumeAsync(Run run, double since, double limit = Run.RecoveryLimit)
    {
        var end = since + limit;
        while (!HasResumed() && Record.Now < end)
            await Faults.Seconds(0.5);
        if (!HasResumed())
            run.Report($"After {limit} s: No new transfer has committed.");

        bool HasResumed() => TransfersOf(run).Exists(t => t.Outcome == nameof(Committed) && t.BegunAt > since && t.At < end);
    }

    public static async Task MeasureAsync(Run run)
    {
        const double Seconds = 8;
        await Faults.Seconds(Seconds);
        await LoadAsync("PaxosCommit", 16, Bank.Accounts, Seconds); // beside the random transactions, for the audit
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

    public static async Task CheckAsync(Run run)
    {
        var (since, members) = (Record.Now, run.Deployment.Replicas.Select(member => run.Deployment[member]).ToList());
        List<string> violations = ["A member still waits for an outcome, or cannot read all accounts."];
        while (violations.Count > 0 && Record.Now < since + 60)
        {
            var open = members.FindAll(member => !member.Recorded<Audited>().Any(audit => audit.At > since));
            open.ForEach(member => member.Command("audit"));
            if (open.Count == 0)
                members[0].Command("audit all");
            await Faults.Seconds(4);
            if (members[0].Recorded<Audited>().LastOrDefault(audit => audit.At > since) is { Dormant: { } dormant } last)
                violations = [.. Judge(run, last.Accounts, dormant)];
        }

        run.Report(violations);
        Deployment.Say($"transfers: {string.Join(", ", TransfersOf(run).CountBy(t => t.Outcome).Select(c => $"{c.Value} {c.Key}"))}");
    }

    private static List<Transferred> TransfersOf(Run run) =>
    [
        .. run.Deployment.Processes.SelectMany(p => p.Recorded<Transferred>())
            .Select(transfer => HasFailedInOutage(run, transfer) ? transfer with { Outcome = nameof(Aborted) } : transfer),
    ];

    /// <summary>The manual allows a call to be aborted as failed if a participant's database has failed.</summary>
    private static bool HasFailedInOutage(Run run, Transferred transfer) => transfer.HasTableFailed
        && run.Faults.DatabaseOutages.Any(outage => transfer.At > outage.From && transfer.BegunAt < outage.To + BankRecovery.Limit);

    private static List<TransactionCall> HistoryOf(Run run) =>
    [
        .. from call in run.Deployment.Processes.SelectMany(p => p.Recorded<Requested>())
           join transfer in TransfersOf(run) on call.Call equals transfer.Call into ends
           let end = ends.SingleOrDefault()
           where end?.Outcome != Transferred.NotRun
           select new TransactionCall($"{call.Transfer}", call.At, end?.At ?? double.PositiveInfinity,
               end?.Outcome switch { nameof(Committed) => true, nameof(Aborted) => false, _ => null }, call.Writes, end?.Versions ?? []),
    ];

    private static IEnumerable<string> Judge(Run run, Statement[] active, Statement[] dormant)
    {
        var (transfers, history) = (TransfersOf(run), HistoryOf(run));
        Statement[] accounts = [.. active, .. dormant];
        if (accounts.Sum(account => account.Balance - Bank.Initial) is var change and not 0)
            yield return $"The sum of the accounts has changed by {change}.";
        if (active.Count(account => account.IsHeld) is > 0 and var held)
            yield return $"{held} accounts stay in doubt.";
        if (dormant.Count(account => account.IsHeld) is > 0 and var neglected)
            yield return $"{neglected} of {dormant.Length} dormant accounts stay in doubt.";
        if (run.Deployment.Database!.Number("SELECT count(*) FROM pg_prepared_xacts") is > 0 and var prepared)
            yield return $"{prepared} transactions stay prepared in the database.";
        if (!history.Exists(call => TableAccounts.Numbers.Any(call.Reads.ContainsKey)))
            yield return "No transfer of the table was committed.";
        if (dormant.All(account => account.Applied.Length == 0))
            yield return "No transfer of a dormant account was applied.";
        if (!history.Where(call => call.Reads.Count > 0).CountBy(call => call.Id).Any(calls => calls.Value > 1))
            yield return "No repeated transfer has returned its results.";
        if (!history.Exists(call => call.Reads.ContainsKey(Bank.Treasury)))
            yield return "No transfer of the singleton was committed.";
        if (!transfers.Exists(transfer => transfer.Outcome == Transferred.Cancelled))
            yield return "No call was cancelled.";
        foreach (var call in history.Where(call => call.IsCommitted == true && call.Writes.Any(BrokenAccount.IsName)))
            yield return $"Transfer {call.Id} has committed, although one of its accounts cannot start.";
        string[] expected = [nameof(Committed), nameof(Aborted), Transferred.Cancelled, Transferred.NotRun];
        foreach (var wrong in transfers.Where(transfer => !expected.Contains(transfer.Outcome)))
            yield return $"Call {wrong.Call} was reported as {wrong.Outcome}.";
        var writers = accounts.SelectMany(account => account.Applied, (account, id) => (account.Number, Id: $"{id}"));
        foreach (var anomaly in StrictSerializability.FindAnomalies(history, writers.ToLookup(entry => entry.Number, entry => entry.Id)))
            yield return anomaly;
    }
}
