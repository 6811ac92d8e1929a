namespace Akka.Consensus.Journal.LogFile;

/// <summary>Where the rows that are not deleted are in the file. Not thread-safe.</summary>
internal sealed class RowIndex
{
    private static readonly Comparer<Place> ByNumber = Comparer<Place>.Create((left, right) => left.Number.CompareTo(right.Number));

    private readonly Dictionary<string, Rows> _roles = [];

    /// <summary>A row's sequence number, and its offset and length in bytes.</summary>
    public readonly record struct Place(long Number, long Offset, int Length);

    /// <summary>The rows of one role, by number. The first ones may be deleted: to remove them each time would move all others.</summary>
    private sealed class Rows
    {
        public List<Place> Places { get; } = [];

        public int Deleted { get; set; }
    }

    /// <summary>The end of the last batch, in bytes.</summary>
    public long End { get; private set; } = BatchFormat.HeaderSize;

    /// <summary>The offset of the last batch; <see cref="End"/> if there is none.</summary>
    public long LastBatch { get; private set; } = BatchFormat.HeaderSize;

    /// <summary>The bytes of all rows that are not deleted.</summary>
    public long Bytes { get; private set; }

    /// <summary>The roles that have rows.</summary>
    public IEnumerable<string> Roles => _roles.Where(r => r.Value.Places.Count > 0).Select(r => r.Key);

    /// <summary>The number of a role's last row; 0 if it has none.</summary>
    public long Highest(string role) => _roles.GetValueOrDefault(role)?.Places is [.., var last] ? last.Number : 0;

    /// <summary>The rows of a role from a number on. Do not change the index while you read them.</summary>
    public IEnumerable<Place> From(string role, long number)
    {
        if (!_roles.TryGetValue(role, out var rows))
            return [];
        var found = rows.Places.BinarySearch(new Place(number, 0, 0), ByNumber);
        return rows.Places.Skip(Math.Max(rows.Deleted, found < 0 ? ~found : found));
    }

    /// <summary>Adds the batch that begins at <see cref="End"/>.</summary>
    public void Add(IReadOnlyList<LogRecord> batch)
    {
        LastBatch = End;
        End += BatchFormat.HeadSize;
        foreach (var record in batch)
        {
            End += record.Size;
            if (!_roles.TryGetValue(record.Role, out var rows))
                _roles.Add(record.Role, rows = new Rows());
            if (record.Row is not { Length: var length })
            {
                Delete(rows, record.Number);
                continue;
            }

            rows.Places.Add(new Place(record.Number, End - length, length));
            Bytes += length;
        }
    }

    private void Delete(Rows rows, long upTo)
    {
        for (; rows.Deleted < rows.Places.Count && rows.Places[rows.Deleted].Number <= upTo; rows.Deleted++)
            Bytes -= rows.Places[rows.Deleted].Length;
        if (rows.Deleted <= rows.Places.Count / 2)
            return;
        rows.Places.RemoveRange(0, rows.Deleted);
        rows.Deleted = 0;
    }
}
