namespace Akka.Consensus.Core.Seats;

/// <summary>
/// One statement that counts rows of the journal, and may update one in the same transaction. Without the update, any server may
/// answer, also a standby. With it, the answer is the primary's, and all that it shows is durable once the commit is acknowledged.
/// </summary>
/// <param name="ranges">Get their results.</param>
internal class CheckRows(IReadOnlyList<RowRange> ranges) : Statement
{
    public IReadOnlyList<RowRange> Ranges => ranges;

    /// <summary>Null for a statement that only reads.</summary>
    public RowUpdate? Update { get; init; }

    /// <summary>Whether the row to update exists. If not, the server accepts writes, but need not have committed anything.</summary>
    public bool HasUpdated { get; set; }

    /// <summary>Whether the server says that it is a standby. Not every standby does.</summary>
    public bool IsStandby { get; set; }
}

/// <summary>Also reads the table of seats.</summary>
internal sealed class CheckSeats(IReadOnlyList<RowRange> ranges) : CheckRows(ranges)
{
    /// <summary>The number of its last row; 0 if it has none.</summary>
    public long Number { get; set; }

    /// <summary>That row. Only a statement with an update reads it.</summary>
    public byte[]? Row { get; set; }
}

/// <summary>Counts and updates snapshots, which may be in another database.</summary>
internal sealed class CheckSnapshots(IReadOnlyList<RowRange> ranges) : CheckRows(ranges);

/// <summary>A change of one row that has no meaning, and is made only to be committed.</summary>
/// <param name="Stream">The row's stream.</param>
/// <param name="Number">The row's number.</param>
/// <param name="Timeout">When the driver cancels the statement.</param>
internal sealed record RowUpdate(string Stream, long Number, TimeSpan Timeout);

/// <summary>Some numbers of one stream, and what a <see cref="CheckRows"/> has found there.</summary>
internal sealed class RowRange(string stream, long first, long last)
{
    public string Stream => stream;

    public long First => first;

    public long Last => last;

    /// <summary>How many rows a replay would return.</summary>
    public long Count { get; set; }

    /// <summary>The highest number in use; 0 for none.</summary>
    public long Highest { get; set; }

    /// <summary>The row that the plugin has marked as the end of a deletion; 0 for none. A clean-up job leaves no such mark.</summary>
    public long Trimmed { get; set; }

    /// <summary>Whether each number has a row.</summary>
    public bool IsFull => Count > last - first;

    public static RowRange Of(RowBatch batch) => new(batch.Stream, batch.First, batch.Last);

    public static RowRange After(string stream, long number) => new(stream, number + 1, long.MaxValue);
}
