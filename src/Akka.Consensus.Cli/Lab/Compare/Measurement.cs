using System.Globalization;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>What was measured of one strategy. A part that was not measured is null, or empty.</summary>
internal sealed record Measurement(Strategy Strategy)
{
    public ConsistencyFigures? Consistency { get; init; }

    public TransactionFigures? Transactions { get; init; }

    public LatencyFigures? Latency { get; init; }

    /// <summary>The throughput with each number of copies, in rising order.</summary>
    public IReadOnlyList<ThroughputFigures> Throughput { get; init; } = [];

    public LossFigures? Loss { get; init; }

    public FailoverFigures? Failover { get; init; }

    /// <summary>Adds the throughput with a number of copies.</summary>
    public Measurement With(ThroughputFigures throughput) =>
        this with { Throughput = [.. Throughput.Append(throughput).OrderBy(t => t.Copies)] };
}

/// <summary>Which consistency model a recorded history fits; the strongest that does.</summary>
internal enum HeldLevel
{
    None,
    Causal,
    Sequential,
    Linearizable,
}

/// <summary>The result for a history of several clients at several copies, during a partition and the loss of a node.</summary>
/// <param name="Held">The strongest model that the history fits.</param>
/// <param name="Operations">The number of operations in it.</param>
/// <param name="Staleness">
/// For each read of a value that was certainly overwritten: for how long it had been, in rising order.
/// </param>
/// <param name="IsSettled">Whether all copies that are left gave the same answers once the writes had ended.</param>
/// <param name="Undone">How far the map went back: the age of the oldest write that was undone; zero if none was.</param>
internal sealed record ConsistencyFigures(
    HeldLevel Held, int Operations, IReadOnlyList<TimeSpan> Staleness, bool IsSettled, TimeSpan Undone);

/// <summary>The result of transfers between accounts whose total must not change.</summary>
/// <param name="Refusal">Why the strategy has no transactions; null if it has.</param>
/// <param name="AtOneCopy">With all clients at one copy.</param>
/// <param name="AtAllCopies">With clients at every copy.</param>
internal sealed record TransactionFigures(string? Refusal, TransferFigures? AtOneCopy, TransferFigures? AtAllCopies);

/// <summary>The result of one round of transfers.</summary>
/// <param name="Transfers">The number of transfers that were committed.</param>
/// <param name="Audits">The number of audits that were committed meanwhile.</param>
/// <param name="WrongAudits">The number of audits that found a wrong total, the last one included.</param>
internal sealed record TransferFigures(int Transfers, int Audits, int WrongAudits)
{
    public bool IsRight => Transfers > 0 && Audits > 0 && WrongAudits == 0;
}

/// <summary>The times of single writes by one client, in rising order.</summary>
internal sealed record LatencyFigures(IReadOnlyList<double> Milliseconds)
{
    public double P50 => Quantiles.At(Milliseconds, 0.50);

    public double P99 => Quantiles.At(Milliseconds, 0.99);
}

/// <summary>The writes per second of many clients, with a number of copies.</summary>
internal sealed record ThroughputFigures(int Copies, double PerSecond)
{
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{PerSecond:0} writes/s with {Copies} {(Copies == 1 ? "copy" : "copies")}");
}

/// <summary>The acknowledged writes that are gone after the loss of the node that served.</summary>
/// <param name="Acknowledged">The number of writes that this node had acknowledged.</param>
/// <param name="Gone">The number of those that the others do not have.</param>
/// <param name="Blocked">The number of those that nobody can read before the lost node is back.</param>
/// <param name="Span">How long before the loss the oldest of them was acknowledged.</param>
internal sealed record LossFigures(int Acknowledged, int Gone, int Blocked, TimeSpan Span);

/// <summary>What clients at the other copies could do from the loss of the node that served, before anybody interfered.</summary>
/// <param name="ReadsAfter">When the first read succeeded that was sent after the loss; null if none did.</param>
/// <param name="WritesAfter">The same of writes.</param>
/// <param name="Observed">How long this was observed.</param>
internal sealed record FailoverFigures(TimeSpan? ReadsAfter, TimeSpan? WritesAfter, TimeSpan Observed);

/// <summary>Quantiles of sorted values.</summary>
internal static class Quantiles
{
    /// <summary>The value below which a part of the values is; the default if there are none.</summary>
    public static T? At<T>(IReadOnlyList<T> sorted, double part) => sorted.Count == 0 ? default : sorted[(int)(part * (sorted.Count - 1))];
}
