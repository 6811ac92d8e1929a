namespace Akka.Consensus.Inspection;

/// <summary>Aligns rows in columns, for people and for <c>awk</c>.</summary>
internal static class Columns
{
    /// <param name="rows">The rows, with the head first.</param>
    /// <param name="maxWidth">A longer cell shifts the rest of its own row only.</param>
    public static IEnumerable<string> Lines(IReadOnlyList<string[]> rows, int maxWidth = int.MaxValue)
    {
        var widths = rows[0].Select((_, column) => Math.Min(maxWidth, rows.Max(row => row[column].Length))).ToArray();
        return rows.Select(row => Line(row, widths));
    }

    /// <summary>Formats one row, with a minimum width for each cell.</summary>
    public static string Line(IReadOnlyList<string> row, IReadOnlyList<int> widths) =>
        string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd();
}
