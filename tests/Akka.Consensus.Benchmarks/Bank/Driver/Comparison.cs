using Akka.Consensus.Benchmarks.Bank.Members;

namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>Measures the systems in turns, and prints the round with the median rate. Progress goes to standard error.</summary>
internal sealed class Comparison(string[] rows, int warmUp, int length, int rounds)
{
    private const string Header = "| system | callers/accounts | commits/s | p50 ms | p99 ms | max ms | aborts in all rounds "
        + "| CPU ms a commit: members + database | SQL commits a commit | entity rows a commit | voter rows a commit "
        + "| kB a commit |\n|---|---|---|---|---|---|---|---|---|---|---|---|";

    /// <returns>Whether each row had commits, and the sum of the balances is right.</returns>
    public async Task<bool> RunAsync(IReadOnlyList<Contender> contenders)
    {
        var sums = new Dictionary<Contender, long>();
        foreach (var contender in contenders)
        {
            Console.Error.WriteLine($"{contender.Name}: warming up");
            sums[contender] = await contender.SumAsync(); // this also starts every account
            await WarmUpAsync(contender);
        }

        Console.WriteLine(Header);
        var hasPassed = true;
        foreach (var row in rows)
            hasPassed &= await MeasureAsync([.. contenders.Where(contender => contender.Runs(row))], row);
        foreach (var contender in contenders)
        {
            var error = await contender.SumAsync() - sums[contender];
            Console.Error.WriteLine($"{contender.Name}: the sum is {(error == 0 ? "right" : $"WRONG by {error}")}");
            hasPassed &= error == 0;
        }

        return hasPassed;
    }

    private async Task WarmUpAsync(Contender contender)
    {
        if (rows.Any(row => Load.Rows[row].CommandsInTen == 0))
        {
            await contender.LoadAsync("1/100", warmUp / 6.0);
            await contender.LoadAsync("64/1000/spread", warmUp * 5 / 6.0);
        }

        // Transfers do not run the code of commands.
        var withCommands = rows.Where(row => Load.Rows[row].CommandsInTen > 0).ToList();
        foreach (var row in withCommands)
            await contender.LoadAsync(row, (double)warmUp / withCommands.Count);
    }

    private async Task<bool> MeasureAsync(IReadOnlyList<Contender> contenders, string row)
    {
        List<(Contender Contender, LoadResult Result, Usage Before, Usage After)> turns = [];
        foreach (var contender in Enumerable.Repeat(contenders, rounds).SelectMany(all => all))
        {
            // The previous system completes its deferred work, which begins a second after its last commit.
            await Task.Delay(TimeSpan.FromSeconds(1.5));
            await contender.LoadAsync(row, 1);
            var before = await contender.UsageAsync();
            turns.Add((contender, await contender.LoadAsync(row, length), before, await contender.UsageAsync()));
        }

        foreach (var own in turns.GroupBy(turn => turn.Contender))
        {
            var (_, median, before, after) = own.OrderBy(turn => turn.Result.Commits / turn.Result.Seconds).ElementAt(rounds / 2);
            var all = LoadResult.Merge([.. own.Select(turn => turn.Result)]);
            Console.WriteLine($"| {own.Key.Name} | {row} | {Cells(median, all, before, after)} |");
            var rates = own.Select(turn => $"{turn.Result.Commits / turn.Result.Seconds:F0}");
            Console.Error.WriteLine($"{own.Key.Name}: commits/s in each round: {string.Join(", ", rates)}");
            if (median.Beside > 0)
                Console.Error.WriteLine($"{own.Key.Name}: transfers/s beside the median round: {median.Beside / median.Seconds:F0}");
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
