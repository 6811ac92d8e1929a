using System.Diagnostics;
using System.Globalization;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>
/// Measures how fast the strategies are, side by side on the same nodes; then how each bears faults, on nodes of its own; and in the end
/// the throughput with other numbers of copies.
/// </summary>
/// <param name="plan">The parameters of the run.</param>
/// <param name="folder">The folder for all nodes.</param>
/// <param name="progress">Receives the progress.</param>
internal sealed class CompareRun(ComparePlan plan, string folder, LineWriter progress)
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly Dictionary<Strategy, Measurement> _found = plan.Strategies.ToDictionary(s => s, s => new Measurement(s));

    /// <summary>What is measured so far, in the order of the plan.</summary>
    public IReadOnlyList<Measurement> Found => [.. plan.Strategies.Select(s => _found[s])];

    /// <summary>How long the run takes so far.</summary>
    public TimeSpan Elapsed => _clock.Elapsed;

    /// <summary>Measures everything. If a part fails, its cells stay empty, and the next one follows.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await TryAsync(() => MeasureSpeedAsync(plan.Copies, stop));
        foreach (var strategy in plan.Strategies)
            await TryAsync(() => MeasureFaultsAsync(strategy, stop));
        foreach (var size in ComparePlan.Sizes.Where(size => size != plan.Copies))
            await TryAsync(() => MeasureSpeedAsync(size, stop));
    }

    private async Task MeasureSpeedAsync(int size, CancellationToken stop)
    {
        Say(string.Create(CultureInfo.InvariantCulture, $"starting {size} node{(size == 1 ? "" : "s")} to see how fast all are"));
        await using var cluster = CompareCluster.Start(plan.Strategies, Path.Combine(folder, $"speed-{size}"), size, canSplit: false,
            plan.Delay);
        var maps = plan.Strategies.Select(strategy => new CopySet(cluster, strategy)).ToList();
        await Task.WhenAll(maps.Select(copies => copies.WaitUntilReadyAsync(stop)));
        var phase = new SpeedPhase(maps, plan.SpeedTime);
        foreach (var (strategy, throughput) in plan.Strategies.Zip(await phase.MeasureThroughputAsync(stop)))
        {
            _found[strategy] = _found[strategy].With(throughput);
            Say($"{strategy.Title}: {throughput}");
        }

        if (size != plan.Copies)
            return;
        foreach (var (strategy, latency) in plan.Strategies.Zip(await phase.MeasureLatencyAsync(stop)))
            _found[strategy] = _found[strategy] with { Latency = latency.Milliseconds.Count == 0 ? null : latency };
    }

    private async Task MeasureFaultsAsync(Strategy strategy, CancellationToken stop)
    {
        Say(string.Create(CultureInfo.InvariantCulture, $"starting {plan.Copies} nodes for {strategy.Title}"));
        await using var cluster = CompareCluster.Start([strategy], Path.Combine(folder, strategy.Word), plan.Copies, canSplit: true,
            plan.Delay);
        var copies = new CopySet(cluster, strategy);
        await copies.WaitUntilReadyAsync(stop);
        var transactions = await TransferPhase.MeasureAsync(copies, plan.TransferTime, stop);
        _found[strategy] = _found[strategy] with { Transactions = transactions };
        await new FaultPhase(copies, plan.LosesDisk, change => _found[strategy] = change(_found[strategy]), Say).RunAsync(stop);
    }

    private async Task TryAsync(Func<Task> measure)
    {
        try
        {
            await measure();
        }
        catch (CliException failure)
        {
            Say(Failures.Describe(failure));
        }
    }

    private void Say(string text) =>
        progress.Line(string.Create(CultureInfo.InvariantCulture, $"{_clock.Elapsed.TotalSeconds,5:0.0} s  {text}"));
}
