using System.Globalization;
using System.Net;

namespace Akka.Consensus.Cli.Lab.Compare;

/// <summary>Formats the table as one page that needs no other file.</summary>
internal static class ComparisonPage
{
    private const string Style = """
        body { font: 15px/1.5 system-ui, sans-serif; max-width: 1100px; margin: 2em auto; padding: 0 1em; color: #222 }
        table { border-collapse: collapse; width: 100% }
        th, td { border: 1px solid #ccc; padding: .5em .6em; text-align: left; vertical-align: top }
        td small { display: block; color: #555 }
        td.same { background: #eef7ee }
        td.other { background: #fdf1e3 }
        """;

    public static string Of(IReadOnlyList<Measurement> found, IReadOnlyList<Cell> cells, Bands bands, ComparePlan plan) => $"""
        <!DOCTYPE html>
        <html lang="en">
        <head><meta charset="utf-8"><title>Ways to keep copies in agreement, measured</title><style>{Style}</style></head>
        <body>
        <h1>Ways to keep copies in agreement, measured</h1>
        <p>{plan.Copies} copies on one machine with {Environment.ProcessorCount} processors, on {Today()}. In brackets: what Ryan Barrett,
        "Transactions Across Datacenters" (2009), says, if it is something else.</p>
        <table>
        <tr><th></th>{string.Concat(found.Select(m => $"<th>{Text(m.Strategy.Title)}</th>"))}</tr>
        {string.Join('\n', cells.GroupBy(c => c.Property).Select(RowOf))}
        </table>
        <p>{Text(string.Join(' ', ComparisonText.Conditions(plan, bands)))}</p>
        </body>
        </html>

        """;

    private static string RowOf(IGrouping<Property, Cell> row) =>
        $"<tr><th>{Text(ComparisonText.NameOf(row.Key))}</th>{string.Concat(row.Select(CellOf))}</tr>";

    private static string CellOf(Cell cell)
    {
        var kind = cell.Agrees switch { true => "same", false => "other", null => "alone" };
        var slide = cell.Agrees == false ? $" ({Text(cell.Slide!)})" : "";
        var reason = cell.Reason is { } why ? $"<small>{Text(why)}</small>" : "";
        var measured = Text(cell.Measured ?? "not measured");
        return $"<td class=\"{kind}\"><b>{measured}</b>{slide}<small>{Text(cell.Figures)}</small>{reason}</td>";
    }

    private static string Today() => DateTime.Now.ToString("d MMMM yyyy", CultureInfo.InvariantCulture);

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
