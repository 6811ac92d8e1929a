using System.Diagnostics;
using Akka.Consensus.Benchmarks.Bank.Members;
using Akka.Consensus.Cli;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Benchmarks.Bank.Driver;

/// <summary>Prints the rate, the memory and the failures of a long run, in which one member is killed and another is paused.</summary>
/// <remarks>A row that is not spread has its callers in member 0, so the faults hit the other two.</remarks>
internal sealed class Soak(Deployment deployment, string row, TimeSpan pause, CancellationToken stop)
{
    private const int Killed = 2;
    private const int Paused = 1;
    private const int StopSignal = 19;

    private readonly List<Sample> _samples = [];

    public required bool HasFaults { get; init; }

    /// <returns>Whether the last interval had commits, and the sum of the balances is unchanged.</returns>
    public async Task<bool> RunAsync(int length, int interval)
    {
        var sum = await deployment.SumAsync(); // this also starts every account
        await AskAllAsync<bool>($"begin {row}");
        Console.WriteLine("| s | fault | commits/s | heaps MB | resident MB | failures |\n|---|---|---|---|---|---|");
        var (clock, faults, commits) = (Stopwatch.StartNew(), 0, 0);
        var plan = PlanFaults();
        while (clock.Elapsed.TotalSeconds is var began && began < length)
        {
            var isDue = faults < plan.Count && began >= (faults + 1) * length / (plan.Count + 1.0);
            var (name, fault) = isDue ? (plan[faults].Name, plan[faults++].Run()) : ("", Task.CompletedTask);

            // A line lasts until its member can respond again.
            await Task.WhenAll(fault, Task.Delay(TimeSpan.FromSeconds(interval), stop));
            var samples = await AskAllAsync<Sample>("sample");
            _samples.AddRange(samples);
            commits = samples.Sum(sample => sample.Outcomes.GetValueOrDefault(nameof(Committed)));
            var failures = Count(samples, kind => kind.Split(' ')[0]).Where(each => each.Key != nameof(Committed));
            Console.WriteLine($"| {clock.Elapsed.TotalSeconds:F0} | {name} | {commits / (clock.Elapsed.TotalSeconds - began):F0} "
                + $"| {Megabytes(sample => sample.HeapBytes)} | {Megabytes(sample => sample.ResidentBytes)} "
                + $"| {string.Join(", ", failures.Select(each => $"{each.Value} {each.Key}"))} |");

            string Megabytes(Func<Sample, long> bytes) => string.Join(" + ", samples.Select(sample => bytes(sample) / 1_000_000));
        }

        _samples.AddRange(await AskAllAsync<Sample>("end"));
        foreach (var (kind, count) in Count(_samples, kind => kind))
            Console.WriteLine($"{count,9} {kind}");

        // An entity may learn of a commit after its caller.
        var error = await deployment.SumAsync() - sum;
        for (clock.Restart(); error != 0 && clock.Elapsed < Member.Patience; error = await deployment.SumAsync() - sum)
            await Task.Delay(TimeSpan.FromSeconds(1), stop);
        Console.Error.WriteLine($"The sum is {(error == 0 ? "right" : $"WRONG by {error}")}.");
        return commits > 0 && error == 0;
    }

    private static IEnumerable<KeyValuePair<string, int>> Count(IEnumerable<Sample> samples, Func<string, string> kindOf) =>
        samples.SelectMany(sample => sample.Outcomes).AggregateBy(each => kindOf(each.Key), 0, (sum, each) => sum + each.Value);

    private Task<T[]> AskAllAsync<T>(string command) =>
        Task.WhenAll(Enumerable.Range(0, MemberSetup.Count).Select(member => deployment.AskAsync<T>(member, command)));

    /// <summary>Members of another build are killed in turn, and start again with this one.</summary>
    private List<(string Name, Func<Task> Run)> PlanFaults() => deployment.Program is not null
        ? [.. Enumerable.Range(0, MemberSetup.Count).Reverse().Select(member => ("upgrade", new Func<Task>(() => KillAsync(member))))]
        : HasFaults ? [("kill", () => KillAsync(Killed)), ("pause", PauseAsync)]
        : [];

    private async Task KillAsync(int member)
    {
        deployment.Program = null;
        await deployment.CrashAsync(member);
        await deployment.AskAsync<bool>(member, $"begin {row}");
    }

    private async Task PauseAsync()
    {
        Signals.Send(deployment.ProcessIdOf(Paused), StopSignal);
        await Task.Delay(pause, stop);
        Signals.Send(deployment.ProcessIdOf(Paused), Signals.Continue);
    }
}
