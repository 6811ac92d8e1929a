using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// The rows or the snapshots of a seat that count, and that the node has not deleted. The roles recover from them, and they are written
/// again if the database loses them.
/// </summary>
internal sealed class RowCopy
{
    private readonly SortedDictionary<string, Stream> _streams = new(StringComparer.Ordinal);

    private sealed class Stream
    {
        public List<Row> Rows { get; } = [];

        public long Highest { get; set; }

        public long Trimmed { get; set; }

        /// <summary>The position of the first row above a number.</summary>
        public int IndexAfter(long number)
        {
            var (low, high) = (0, Rows.Count);
            while (low < high)
            {
                var middle = (low + high) / 2;
                (low, high) = Rows[middle].Number <= number ? (middle + 1, high) : (low, middle);
            }

            return low;
        }
    }

    /// <summary>The highest number that a stream has used; 0 for none.</summary>
    public long Highest(string stream) => Of(stream).Highest;

    public void Add(IEnumerable<Row> rows)
    {
        foreach (var row in rows)
        {
            var stream = Of(row.Stream);
            Invariant.Require(stream.Rows.Count == 0 || stream.Rows[^1].Number < row.Number, "rows count out of their order");
            stream.Rows.Add(row);
            Use(row.Stream, row.Number);
        }
    }

    /// <summary>A stream has used a number, perhaps for a row that is deleted.</summary>
    public void Use(string stream, long number) => Of(stream).Highest = Math.Max(Of(stream).Highest, number);

    /// <summary>Call it before the rows are deleted, so that no check misses them.</summary>
    public void Forget(string stream, long upTo)
    {
        var of = Of(stream);
        of.Rows.RemoveRange(0, of.IndexAfter(upTo));
        of.Trimmed = Math.Max(of.Trimmed, upTo);
    }

    /// <summary>Forgets all rows but these.</summary>
    public void Replace(IReadOnlyList<Row> rows)
    {
        foreach (var (name, stream) in _streams)
        {
            Forget(name, rows.Where(row => row.Stream == name).Select(row => row.Number - 1).Append(stream.Highest).Min());
            stream.Rows.Clear();
        }

        Add(rows);
    }

    public List<Row> Read(string stream, long first, long last, int max = int.MaxValue)
    {
        var of = Of(stream);
        var start = of.IndexAfter(first - 1);
        return of.Rows.GetRange(start, Math.Clamp(of.IndexAfter(last) - start, 0, max));
    }

    /// <summary>A range for the last row of each stream. A database that loses commits loses these first.</summary>
    public List<RowRange> Tails() => [.. Filled.Select(rows => new RowRange(rows[0].Stream, rows[^1].Number, rows[^1].Number))];

    /// <summary>The last row of each stream.</summary>
    public IEnumerable<Row> LastRows => Filled.Select(rows => rows[^1]);

    /// <summary>The number of a stream's last row; null if it has none.</summary>
    public long? LastOf(string stream) => Of(stream).Rows is [.., var last] ? last.Number : null;

    /// <summary>A range for all rows of each stream.</summary>
    public List<RowRange> Whole() => [.. Filled.Select(rows => new RowRange(rows[0].Stream, rows[0].Number, rows[^1].Number))];

    /// <summary>Whether a deletion has reached into a counted range, so that the count says nothing.</summary>
    public bool IsOutdated(RowRange range) => Math.Max(range.Trimmed, Of(range.Stream).Trimmed) >= range.First;

    /// <summary>Whether the database has counted fewer rows than it should have.</summary>
    public bool Lacks(RowRange range)
    {
        var of = Of(range.Stream);
        return !IsOutdated(range) && range.Count < of.IndexAfter(range.Last) - of.IndexAfter(range.First - 1);
    }

    private IEnumerable<List<Row>> Filled => _streams.Values.Select(stream => stream.Rows).Where(rows => rows.Count > 0);

    private Stream Of(string stream) => _streams.TryGetValue(stream, out var found) ? found : _streams[stream] = new Stream();
}
