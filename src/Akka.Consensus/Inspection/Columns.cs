using System.Runtime.CompilerServices;

namespace Akka.Consensus.Inspection;

/// <summary>Aligns rows in columns, for people and for <c>awk</c>.</summary>
internal static class Columns
{
    private const int UsualLength = 256;

    /// <param name="rows">The rows, with the head first.</param>
    /// <param name="maxWidth">A longer cell shifts the rest of its own row only.</param>
    public static IEnumerable<string> Lines(IReadOnlyList<string[]> rows, int maxWidth = int.MaxValue)
    {
        var widths = rows[0].Select((_, column) => Math.Min(maxWidth, rows.Max(row => row[column].Length))).ToArray();
        return rows.Select(row => Line(row, widths));
    }

    /// <summary>Formats one row, with a minimum width for each cell.</summary>
    public static string Line(IReadOnlyList<string> row, IReadOnlyList<int> widths)
    {
        var line = new DefaultInterpolatedStringHandler(0, 0, provider: null, stackalloc char[UsualLength]);
        for (var column = 0; column < row.Count; column++)
        {
            line.AppendFormatted(row[column].AsSpan(), alignment: -widths[column]);
            line.AppendLiteral("  ");
        }

        var text = line.Text.TrimEnd().ToString();
        line.Clear();
        return text;
    }
}
