using Akka.Consensus.Bank.Members;

namespace Akka.Consensus.Bank.Driver;

/// <summary>Measures the systems in turns, and prints the round with the median rate. Progress goes to standard error.</summary>
internal sealed class Comparison(string[] rows, int warmUp, int length, int rounds)
{
    private const string Header = "| system | callers/accounts | commits/s | p50 ms | p99 ms | max ms | aborts in all rounds "
        + "| CPU ms a commit: members + PostgreSQL | SQL commits a commit | entity rows a commit | voter rows a commit "
        + "| kB a commit |\n|---|---|---|---|---|---|---|---|---|---|---|---|";

    /// <returns>Whether each row had commits, and the sum of the balances is unchanged.</returns>
    public async Task<bool> RunAsync(IReadOnlyList<Deployment> deployments)
    {
        var sums = new Dictionary<Deployment, long>();
        foreach (var deployment in deployments)
        {
            Console.Error.WriteLine($"{deployment.System}: warming up");
            sums[deployment] = await deployment.SumAsync(); // this also starts every account
            await deployment.LoadAsync("1/100", warmUp / 6.0);
            await deployment.LoadAsync("64/1000/spread", warmUp * 5 / 6.0);
        }

        Console.WriteLine(Header);
        var hasPassed = true;
        foreach (var row in rows)
            hasPassed &= await MeasureAsync(deployments, row);
        foreach (var deployment in deployments)
        {
            var error = await deployment.SumAsync() - sums[deployment];
            Console.Error.WriteLine($"{deployment.System}: the sum is {(error == 0 ? "right" : $"WRONG by {error}")}");
            hasPassed &= error == 0;
        }

        return hasPassed;
    }

    private async Task<bool> MeasureAsync(IReadOnlyList<Deployment> deployments, string row)
    {
        List<(Deployment Deployment, LoadResult Result, Usage Before, Usage After)> turns = [];
        foreach (var deployment in Enumerable.Repeat(deployments, rounds).SelectMany(all => all))
        {
            // The previous system completes its deferred work, which begins a second after its last commit.
            await Task.Delay(TimeSpan.FromSeconds(1.5));
            await deployment.LoadAsync(row, 1);
            var before = await deployment.UsageAsync();
            turns.Add((deployment, await deployment.LoadAsync(row, length), before, await deployment.UsageAsync()));
        }

        foreach (var own in turns.GroupBy(turn => turn.Deployment))
        {
            var (_, median, before, after) = own.OrderBy(turn => turn.Result.Commits / turn.Result.Seconds).ElementAt(rounds / 2);
            var all = LoadResult.Merge([.. own.Select(turn => turn.Result)]);
            Console.WriteLine($"| {own.Key.System} | {row} | {Cells(median, all, before, after)} |");
        }

        return turns.TrueForAll(turn => turn.Result.Commits > 0);
    }

    private static string Cells(LoadResult result, LoadResult all, Usage before, Usage after)
    {
        return $"{result.Commits / result.Seconds:F0} | {result.Quantile(0.5):F1} | {result.Quantile(0.99):F1} | {all.Quantile(1):F1} "
            + $"| {all.Aborts} | {Each(u => u.MemberMs)} + {Each(u => u.DatabaseMs)} "
            + $"| {Each(u => u.SqlCommits)} | {Each(u => u.EntityRows)} | {Each(u => u.VoterRows)} | {Each(u => u.Bytes / 1e3)}";

        string Each(Func<Usage, double> total) => $"{(total(after) - total(before)) / result.Commits:F2}";
    }
}
