using Akka.Consensus.Chaos.Application;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Checks that no account of the <see cref="Bank"/> suffers from a fault for long after its end.</summary>
/// <remarks>
/// The time begins when the driver has undone the faults, all members are up, and each reaches the actors outside the bank. So it excludes
/// restarts and failovers, which have <see cref="Run.RecoveryLimit"/>. It includes all back-offs of transactions. The accounts are called
/// in pairs, so a violation may also name the partner of a late account.
/// </remarks>
internal static class BankRecovery
{
    public const double Limit = 10;

    // Longer than the limit, to tell a slow recovery from none.
    private const double Patience = 45;

    /// <summary>Each account must commit a new write within the limit. Call it as soon as the members reach each other's actors.</summary>
    /// <returns>The violations.</returns>
    public static async Task<string[]> CheckAsync(Run run)
    {
        var (since, members) = (Record.Now, run.Deployment.Replicas.Select(member => run.Deployment[member]).ToList());

        // The members share the accounts, because a call from each to each would measure the capacity of the host.
        // The rows come first, so that no two of them form a pair.
        string[] accounts = [.. TableAccounts.Numbers, Bank.Treasury, .. Enumerable.Range(0, Bank.Accounts).Select(id => $"{id}")];
        var half = accounts.Length / 2;
        foreach (var (index, (one, other)) in accounts.Zip(accounts.Skip(half)).Index())
            members[index % members.Count].Command($"transfer {one} {other} {since + Patience}");

        while (!accounts.All(CommitsSince(run, since).Contains) && Record.Now < since + Patience)
            await Faults.Seconds(0.5);

        var commits = CommitsSince(run, since);
        var delays = accounts.ToDictionary(account => account, account => commits[account].DefaultIfEmpty(Record.Now).Min() - since);
        Deployment.Say($"the wait for a commit of each account took {delays.Values.Max():0.0} s");
        var late = delays.Where(delay => delay.Value > Limit).Select(delay => $"{delay.Key} ({delay.Value:0.0} s)").ToList();
        return late.Count == 0 ? [] : [$"After {Limit} s: These accounts have not committed again: {string.Join(", ", late)}."];
    }

    /// <summary>When each account has committed a write. Repeats do not count, because they may only return an old outcome.</summary>
    private static ILookup<string, double> CommitsSince(Run run, double since)
    {
        var calls = run.Deployment.Processes.SelectMany(process => process.Recorded<Requested>()).ToList();
        var old = calls.Where(call => call.At < since).Select(call => call.Transfer).ToHashSet();
        var commits =
            from call in calls
            join end in run.Deployment.Processes.SelectMany(process => process.Recorded<Transferred>()) on call.Call equals end.Call
            where end.Outcome == nameof(Committed) && !old.Contains(call.Transfer)
            from account in call.Writes
            select (Account: account, end.At);
        return commits.ToLookup(commit => commit.Account, commit => commit.At);
    }
}
