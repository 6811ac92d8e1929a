using System.Globalization;
using ScottPlot;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Draws the charts of the report, as SVG.</summary>
internal static class Charts
{
    private const int Width = 1060;
    private const int Height = 360;
    private const int RowHeight = 26;

    // Shorter pauses between two successes are not drawn.
    private static readonly TimeSpan Gap = 5 * FailoverTimeline.Step;
    private static readonly ScottPlot.Palettes.Category10 Palette = new();

    /// <summary>The part of all writes that took no longer than a time, for each strategy.</summary>
    public static string Latency(IReadOnlyList<Measurement> all)
    {
        using var plot = NewPlot("milliseconds", "% of the writes");
        foreach (var (index, measurement) in all.Index())
        {
            if (measurement.Latency is not { Milliseconds: { Count: > 0 } times })
                continue;
            var parts = Enumerable.Range(0, 100).Select(percent => percent / 100.0).ToArray();
            Add(plot, measurement.Strategy, index, [.. parts.Select(part => Quantiles.At(times, part))],
                [.. parts.Select(part => part * 100)]);
        }

        return Draw(plot, "latency", Height);
    }

    /// <summary>The throughput with each number of copies, for each strategy.</summary>
    public static string Throughput(IReadOnlyList<Measurement> all)
    {
        using var plot = NewPlot("copies", "writes/s");
        foreach (var (index, measurement) in all.Index())
            Add(plot, measurement.Strategy, index, [.. measurement.Throughput.Select(t => (double)t.Copies)],
                [.. measurement.Throughput.Select(t => t.PerSecond)], marker: 7);
        plot.Axes.Bottom.SetTicks([.. ComparePlan.Sizes.Select(s => (double)s)],
            [.. ComparePlan.Sizes.Select(s => s.ToString(CultureInfo.InvariantCulture))]);
        plot.Axes.SetLimitsY(0, 1.1 * all.SelectMany(m => m.Throughput).Select(t => t.PerSecond).DefaultIfEmpty(1).Max());
        plot.ShowLegend(Alignment.UpperRight);
        return Draw(plot, "throughput", Height);
    }

    /// <summary>When reads and writes succeeded around the loss of the node that served, for each strategy.</summary>
    public static string Failover(IReadOnlyList<Measurement> all)
    {
        using var plot = NewPlot("seconds since the node was lost", "");
        var rows = new List<(string Name, double Y)>();
        foreach (var (index, measurement) in all.Index())
        {
            if (measurement.Failover is not { } failover)
                continue;
            AddRow("reads", failover.Steps.Where(s => s.Reads > 0));
            AddRow("writes", failover.Steps.Where(s => s.Writes > 0));

            void AddRow(string name, IEnumerable<FailoverStep> steps)
            {
                var y = -rows.Count;
                rows.Add(($"{measurement.Strategy.Title}: {name}", y));
                foreach (var (from, to) in Join(steps.Select(s => s.At)))
                {
                    var line = plot.Add.Line(from.TotalSeconds, y, (to + FailoverTimeline.Step).TotalSeconds, y);
                    (line.LineWidth, line.LineColor) = (10, Palette.GetColor(index));
                }
            }
        }

        plot.Axes.Left.SetTicks([.. rows.Select(r => r.Y)], [.. rows.Select(r => r.Name)]);
        plot.Axes.SetLimitsY(-rows.Count, 1);
        plot.Add.VerticalLine(0, color: Colors.Black);
        plot.HideLegend();
        return Draw(plot, "failover", 80 + (RowHeight * rows.Count));
    }

    /// <summary>Joins steps that follow one another to spans.</summary>
    private static IEnumerable<(TimeSpan From, TimeSpan To)> Join(IEnumerable<TimeSpan> steps)
    {
        (TimeSpan From, TimeSpan To)? open = null;
        foreach (var step in steps)
        {
            if (open is { } span && step - span.To > Gap)
            {
                yield return span;
                open = null;
            }

            open = (open?.From ?? step, step);
        }

        if (open is { } last)
            yield return last;
    }

    private static Plot NewPlot(string bottom, string left)
    {
        var plot = new Plot();
        plot.XLabel(bottom);
        plot.YLabel(left);
        plot.ShowLegend(Alignment.LowerRight);
        return plot;
    }

    private static void Add(Plot plot, Strategy strategy, int index, double[] x, double[] y, float marker = 0)
    {
        var line = plot.Add.Scatter(x, y, Palette.GetColor(index));
        line.LegendText = strategy.Title;
        line.LineWidth = 2;
        line.MarkerSize = marker;
    }

    /// <summary>Returns an element for a page. Ids in it must differ from those of the page's other charts.</summary>
    private static string Draw(Plot plot, string name, int height)
    {
        var drawn = plot.GetSvgXml(Width, height);
        return drawn[drawn.IndexOf("<svg", StringComparison.Ordinal)..]
            .Replace("\"cl_", $"\"{name}_cl_", StringComparison.Ordinal)
            .Replace("#cl_", $"#{name}_cl_", StringComparison.Ordinal);
    }
}
