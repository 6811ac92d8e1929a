using System.Globalization;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Finds the verdict of each cell from the figures.</summary>
internal static class CellVerdicts
{
    /// <summary>Copies that lag by more, or lose more, are not "eventual" but "weak", and their loss is not "some" but "lots".</summary>
    public static readonly TimeSpan Long = TimeSpan.FromSeconds(1);

    /// <summary>Returns all cells, row by row.</summary>
    /// <param name="all">The measurements, one for each column.</param>
    /// <param name="copies">The number of copies that the table is about.</param>
    /// <param name="isDelayed">Whether the links between the copies had a delay.</param>
    public static IReadOnlyList<Cell> Of(IReadOnlyList<Measurement> all, int copies, bool isDelayed = false)
    {
        var bands = Bands.Of(all, copies);
        return [.. Enum.GetValues<Property>().SelectMany(property => all.Select(m => Of(property, m, bands, copies, isDelayed)))];
    }

    private static Cell Of(Property property, Measurement measurement, Bands bands, int copies, bool isDelayed)
    {
        var found = property switch
        {
            Property.Consistency => measurement.Consistency is { } c ? Of(c) : default,
            Property.Transactions => measurement.Transactions is { } t ? Of(t) : default,
            Property.Latency => measurement.Latency is { } l
                ? (bands.Latency(l.P50), Text($"p50 {l.P50:0.0} ms, p99 {l.P99:0.0} ms"))
                : default,
            Property.Throughput => Of(measurement.Throughput, bands, copies),
            Property.DataLoss => measurement.Loss is { } l ? Of(l) : default,
            _ => measurement.Failover is { } f ? Of(f) : default,
        };
        var (verdict, figures) = found;
        var cell = new Cell(property, measurement.Strategy, verdict, figures ?? "not measured", Reason: null);
        return cell.Agrees == false ? cell with { Reason = Reasons.For(measurement.Strategy, property, verdict!, isDelayed) } : cell;
    }

    private static (string? Verdict, string? Figures) Of(ConsistencyFigures found)
    {
        var verdict = found.Held == HeldLevel.Linearizable ? Verdicts.Strong
            : found.IsSettled && found.Undone < Long ? Verdicts.Eventual
            : Verdicts.Weak;
        var held = found.Held == HeldLevel.None ? "not even causal" : found.Held.ToString().ToLowerInvariant();
        var stale = found.Staleness.Count == 0 ? "no stale read" : Text(
            $"{found.Staleness.Count} stale reads, by {Ms(0.5)} ms (p50), {Ms(0.99)} ms (p99), {Ms(1)} ms (longest)");
        var undone = found.Undone > TimeSpan.Zero ? Text($", went back by {found.Undone.TotalMilliseconds:0} ms") : "";
        var settled = found.IsSettled ? "" : ", copies differ in the end";
        return (verdict, Text($"{held} in {found.Operations} operations, {stale}{undone}{settled}"));

        string Ms(double part) => Text($"{Quantiles.At(found.Staleness, part).TotalMilliseconds:0}");
    }

    private static (string? Verdict, string? Figures) Of(TransactionFigures found)
    {
        if (found is not { Refusal: null, AtOneCopy: { } one, AtAllCopies: { } all })
            return (Verdicts.None, found.Refusal is null ? null : "refused");
        var verdict = all.IsRight && one.IsRight ? Verdicts.Full : one.IsRight ? Verdicts.Local : Verdicts.None;
        return (verdict, $"clients at one copy: {In(one)}; at all copies: {In(all)}");

        static string In(TransferFigures round) =>
            Text($"{round.Transfers} transfers, {round.WrongAudits} of {round.Audits} audits wrong");
    }

    private static (string? Verdict, string? Figures) Of(IReadOnlyList<ThroughputFigures> found, Bands bands, int copies) =>
        found.FirstOrDefault(t => t.Copies == copies) is { } own
            ? (bands.Throughput(own.PerSecond),
                string.Join(", ", found.Select(t => t.ToString())))
            : default;

    private static (string? Verdict, string? Figures) Of(LossFigures found)
    {
        var verdict = found.Gone == 0 ? Verdicts.None : found.Span < Long ? Verdicts.Some : Verdicts.Lots;
        var span = found.Gone == 0 ? "" : Text($", those of the last {found.Span.TotalMilliseconds:0} ms");
        var blocked = found.Blocked == 0 ? "" : Text($", {found.Blocked} more cannot be read before that node is back");
        return (verdict, Text($"{found.Gone} of {found.Acknowledged} acknowledged writes gone{span}{blocked}"));
    }

    private static (string? Verdict, string? Figures) Of(FailoverFigures found)
    {
        var verdict = found switch
        {
            { WritesAfter: not null, ReadsAfter: not null } => Verdicts.ReadWrite,
            { ReadsAfter: not null } => Verdicts.ReadOnly,
            _ => Verdicts.Down,
        };
        return (verdict, $"reads {After(found.ReadsAfter)}, writes {After(found.WritesAfter)}");

        string After(TimeSpan? first) => first is { } time
            ? Text($"after {time.TotalMilliseconds:0} ms")
            : Text($"not within {found.Observed.TotalSeconds:0} s");
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
