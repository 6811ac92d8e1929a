namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>Measures the capacity of each row, and then what is left of it at multiples of that rate.</summary>
internal sealed class Overload(Deployment deployment, int[] times, int settle, int length)
{
    private const string Header = "| load | capacity/s | arrivals, times the capacity | succeeded, % of the capacity | p50 ms "
        + "| refused, % of the calls | p50 ms | p99 ms | timed out or failed, % | in doubt % |\n|---|---|---|---|---|---|---|---|---|---|";

    /// <returns>Whether each row had a capacity, no session was lost, and the sum of the balances is unchanged.</returns>
    public async Task<bool> RunAsync(IEnumerable<string> rows)
    {
        var sum = await deployment.SumAsync(); // this also starts every account
        Console.WriteLine(Header);
        var hasPassed = true;
        foreach (var row in rows)
            hasPassed &= await MeasureAsync(row);
        var error = await deployment.SumAsync() - sum;
        Console.Error.WriteLine($"The sum is {(error == 0 ? "right" : $"WRONG by {error}")}.");
        return hasPassed && error == 0;
    }

    private async Task<bool> MeasureAsync(string row)
    {
        await deployment.CapacityAsync(row, length); // to warm up
        var after = await deployment.CapacityAsync(row, length);
        var hasPassed = true;
        foreach (var multiple in times)
        {
            var before = after;
            var result = await deployment.ArrivalsAsync(row, multiple * before, multiple > 1 ? settle : 1, length);

            // The machine's speed drifts.
            after = await deployment.CapacityAsync(row, length);
            var capacity = (before + after) / 2;
            double possible = capacity * length, ended = result.Succeeded + result.Refused + result.Failed + result.InDoubt;
            Console.WriteLine($"| {row} | {capacity} | {result.Arrived / possible:F1} | {100 * result.Succeeded / possible:F0} "
                + $"| {result.SuccessP50:F0} | {100 * result.Refused / ended:F0} | {result.RefusalP50:F0} | {result.RefusalP99:F0} "
                + $"| {100 * result.Failed / ended:F0} | {100 * result.InDoubt / ended:F0} |");
            if (result.IsSessionLost)
                Console.Error.WriteLine("The callers' session was LOST.");
            hasPassed &= before > 0 && !result.IsSessionLost;
        }

        return hasPassed;
    }
}
