namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Formats the table as text or JSON.</summary>
internal static class ComparisonText
{
    public static void Print(LineWriter output, ComparePlan plan, IReadOnlyList<Cell> cells, Bands bands)
    {
        var rows = cells.GroupBy(c => c.Property).ToList();
        output.Line();
        TextTable.Write(output,
        [
            ["", .. rows[0].Select(c => c.Strategy.Title.ToUpperInvariant())],
            .. rows.Select(row => row.Select(Short).Prepend(NameOf(row.Key)).ToArray()),
        ]);
        output.Line("In brackets: the verdict of Barrett's table, where it differs (Ryan Barrett, \"Transactions Across Datacenters\", "
            + "2009).");
        output.Lines(Conditions(plan, bands));
        foreach (var row in rows)
        {
            output.Line();
            TextTable.Write(output,
            [
                [NameOf(row.Key).ToUpperInvariant(), "MEASURED", "BARRETT", "FIGURES"],
                .. row.Select(c => new[] { c.Strategy.Title, c.Measured ?? Words.None, c.Slide ?? Words.None, c.Figures }),
            ]);
            output.Lines(row.Where(c => c.Reason is not null).Select(c => $"{c.Strategy.Title}: not {c.Slide}, because {c.Reason}"));
        }
    }

    /// <summary>What the verdicts depend on, in sentences.</summary>
    public static IEnumerable<string> Conditions(ComparePlan plan, Bands bands) => bands.Describe()
        .Concat(plan.Delay > TimeSpan.Zero ? [$"a message takes {new Duration(plan.Delay)} from one copy to another"] : [])
        .Select(condition => $"Here {condition}.");

    public static string NameOf(Property property) => property == Property.DataLoss ? "data loss" : property.ToString().ToLowerInvariant();

    public static CompareJson ToJson(ComparePlan plan, TimeSpan duration, IReadOnlyList<Cell> cells, Bands bands) => new(
        cells.All(c => c.Measured is not null),
        duration.TotalSeconds,
        plan.Copies,
        plan.LosesDisk,
        bands.Describe(),
        [.. cells.Select(c => new CellJson(NameOf(c.Property), c.Strategy.Word, c.Measured, c.Figures, c.Slide, c.Agrees, c.Reason))],
        plan.Delay.TotalMilliseconds);

    private static string Short(Cell cell) =>
        cell.Agrees == false ? $"{cell.Measured} ({cell.Slide})" : cell.Measured ?? Words.None;
}
