using System.Globalization;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>
/// The limits of "low", "medium" and "high". They are relative to the best strategy of the run, because Barrett's table compares
/// strategies, not machines.
/// </summary>
/// <param name="LowestMs">The lowest median latency of a write.</param>
/// <param name="HighestPerSecond">The highest number of writes per second.</param>
/// <param name="IsOfOne">Whether only one strategy was measured, so that there is nothing to compare it with.</param>
internal sealed record Bands(double LowestMs, double HighestPerSecond, bool IsOfOne)
{
    // Wide enough that strategies which differ little, and change places from run to run, are in the same band. On two cores, 2PC
    // had at least 4.8 times the lowest latency and at most 0.12 of the highest throughput; the others at most 2.5 and at least 0.41.
    private const double LowLatency = 3.5;
    private const double HighThroughput = 1.0 / 4;
    private const double MediumThroughput = 1.0 / 6;

    public static Bands Of(IReadOnlyCollection<Measurement> all, int copies) => new(
        all.Select(m => m.Latency?.P50).Min() ?? 0,
        all.SelectMany(m => m.Throughput).Where(t => t.Copies == copies).Select(t => t.PerSecond).DefaultIfEmpty().Max(),
        all.Count(m => m.Latency is not null) < 2);

    public string Latency(double milliseconds) =>
        IsOfOne ? Verdicts.Alone
        : milliseconds < LowLatency * LowestMs ? Verdicts.Low
        : Verdicts.High;

    public string Throughput(double perSecond) =>
        IsOfOne ? Verdicts.Alone
        : perSecond >= HighThroughput * HighestPerSecond ? Verdicts.High
        : perSecond >= MediumThroughput * HighestPerSecond ? Verdicts.Medium
        : Verdicts.Low;

    /// <summary>The limits in words.</summary>
    public IReadOnlyList<string> Describe() => IsOfOne ? [$"\"{Verdicts.Alone}\" has no other strategy to be compared with"] :
    [
        string.Create(CultureInfo.InvariantCulture,
            $"latency is low below {LowLatency * LowestMs:0.0} ms, {LowLatency} times the lowest median, and else high"),
        string.Create(CultureInfo.InvariantCulture,
            $"throughput is high from {HighThroughput * HighestPerSecond:0} writes/s, a quarter of the highest, medium from "
            + $"{MediumThroughput * HighestPerSecond:0}, a sixth of it, and else low"),
    ];
}
