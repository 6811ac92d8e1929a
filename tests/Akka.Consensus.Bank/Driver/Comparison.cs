using Akka.Consensus.Bank.Members;

namespace Akka.Consensus.Bank.Driver;

/// <summary>Measures each system in the same way, and prints a table. Progress goes to standard error.</summary>
internal sealed class Comparison(string[] rows, int warmUp, int length)
{
    public const string Header = "| system | callers/accounts | commits/s | p50 ms | p99 ms | max ms | aborted % "
        + "| CPU ms a commit: members + PostgreSQL | SQL commits a commit | entity rows a commit | voter rows a commit |\n"
        + "|---|---|---|---|---|---|---|---|---|---|---|";

    /// <returns>Whether each row had commits, and the sum of the balances is unchanged.</returns>
    public async Task<bool> RunAsync(Deployment deployment)
    {
        // Reading the balances starts every account.
        var sum = await deployment.SumAsync();
        await deployment.LoadAsync("1/100", warmUp / 6.0);
        await deployment.LoadAsync("64/1000", warmUp * 5 / 6.0);
        var hasCommits = true;
        foreach (var row in rows)
        {
            await deployment.LoadAsync(row, Math.Min(2, length / 4.0));
            var before = await deployment.UsageAsync();
            Console.Error.WriteLine($"{deployment.System}: measuring {row}");
            var result = await deployment.LoadAsync(row, length);
            Console.WriteLine($"| {deployment.System} | {row} | {Cells(result, before, await deployment.UsageAsync())} |");
            hasCommits &= result.Commits > 0;
        }

        var error = await deployment.SumAsync() - sum;
        Console.Error.WriteLine($"{deployment.System}: the sum is {(error == 0 ? "right" : $"WRONG by {error}")}");
        return hasCommits && error == 0;
    }

    private static string Cells(LoadResult result, Usage before, Usage after)
    {
        return $"{result.Commits / result.Seconds:F0} | {result.P50:F1} | {result.P99:F1} | {result.Max:F1} "
            + $"| {100.0 * result.Aborts / (result.Commits + result.Aborts):F1} | {Each(u => u.MemberMs)} + {Each(u => u.DatabaseMs)} "
            + $"| {Each(u => u.SqlCommits)} | {Each(u => u.EntityRows)} | {Each(u => u.VoterRows)}";

        string Each(Func<Usage, double> total) => $"{(total(after) - total(before)) / result.Commits:F2}";
    }
}
