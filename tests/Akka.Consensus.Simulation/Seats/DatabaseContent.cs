using System.Collections.Immutable;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Simulation.Seats;

/// <summary>The rows and the snapshots of one persistence id. Immutable.</summary>
/// <param name="Rows">The rows that a replay returns.</param>
/// <param name="Tombstone">The last deleted row. The plugin keeps it, so its number stays in use. Lower numbers are free again.</param>
/// <param name="Snapshots">The snapshots.</param>
internal sealed record StoredStream(ImmutableSortedDictionary<long, byte[]> Rows, long Tombstone,
    ImmutableSortedDictionary<long, byte[]> Snapshots)
{
    public static StoredStream Empty { get; } = new(ImmutableSortedDictionary<long, byte[]>.Empty, 0,
        ImmutableSortedDictionary<long, byte[]>.Empty);

    public long Highest { get; private init; }

    public byte[]? LatestSnapshot => Snapshots.Values.LastOrDefault();

    /// <summary>Whether it has the rows of a batch, or has trimmed them.</summary>
    public bool Includes(RowBatch batch) =>
        batch.Last <= Tombstone || (Rows.TryGetValue(batch.Last, out var row) && row.SequenceEqual(batch.Rows[^1]));

    /// <summary>Null if the unique index refuses a row.</summary>
    public StoredStream? Insert(RowBatch batch)
    {
        var added = batch.Rows.Select((row, i) => KeyValuePair.Create(batch.First + i, row)).ToList();
        return added.Exists(row => row.Key == Tombstone || Rows.ContainsKey(row.Key))
            ? null
            : this with { Rows = Rows.AddRange(added), Highest = Math.Max(Highest, batch.Last) };
    }

    /// <summary>A clean-up job ignores the plugin's tombstone.</summary>
    public StoredStream KeepNewest(int rows, bool deletesSnapshots)
    {
        var kept = Rows.RemoveRange(Rows.Keys.SkipLast(rows));
        return new(kept, Tombstone: 0, deletesSnapshots ? Snapshots.Clear() : Snapshots) { Highest = kept.Keys.LastOrDefault() };
    }

    public void Count(RowRange range, bool isOfSnapshots)
    {
        var rows = isOfSnapshots ? Snapshots : Rows;
        List<long> found = range.Last - range.First < rows.Count
            ? [.. Enumerable.Range(0, (int)(range.Last - range.First + 1)).Select(i => range.First + i).Where(rows.ContainsKey)]
            : [.. rows.Keys.Where(number => number >= range.First && number <= range.Last)];
        range.Trimmed = !isOfSnapshots && Tombstone >= range.First && Tombstone <= range.Last ? Tombstone : 0;
        (range.Count, range.Highest) = (found.Count, Math.Max(range.Trimmed, found.LastOrDefault()));
    }

    public StoredStream Delete(long upTo)
    {
        var gone = Rows.Keys.TakeWhile(number => number <= upTo).ToList();
        return this with { Rows = Rows.RemoveRange(gone), Tombstone = gone.Append(Tombstone).Max() };
    }
}

/// <summary>The tables of Akka.Persistence.Sql at one moment. Immutable, so it is also a dump.</summary>
internal sealed record DatabaseContent(ImmutableDictionary<string, StoredStream> Streams)
{
    public static DatabaseContent Empty { get; } = new(ImmutableDictionary<string, StoredStream>.Empty);

    public StoredStream this[string stream] => Streams.GetValueOrDefault(stream, StoredStream.Empty);

    /// <summary>The content after a statement; null if the statement fails.</summary>
    public DatabaseContent? After(Statement statement) => statement switch
    {
        InsertRows { Batch: var batch } => this[batch.Stream].Insert(batch) is { } next ? With(batch.Stream, next) : null,
        DeleteRows delete => With(delete.Stream, this[delete.Stream].Delete(delete.UpTo)),
        StoreSnapshot store => WithSnapshots(store.Stream, all => all.SetItem(store.Number, store.Content)),
        DeleteOlderSnapshots delete => WithSnapshots(delete.Stream, all => all.RemoveRange(all.Keys.Where(key => key < delete.Number))),
        _ => this,
    };

    /// <summary>Whether a standby refuses a statement.</summary>
    public static bool IsWrite(Statement statement) =>
        statement is InsertRows or DeleteRows or StoreSnapshot or DeleteOlderSnapshots or CheckRows { Update: not null };

    /// <summary>Whether a statement waits for the synchronous standby. An update that finds no row does not.</summary>
    public bool Commits(Statement statement) => statement switch
    {
        CheckSnapshots { Update: { } update } => this[update.Stream].Snapshots.ContainsKey(update.Number),
        CheckRows { Update: { } update } =>
            this[update.Stream].Rows.ContainsKey(update.Number) || (update.Number > 0 && update.Number == this[update.Stream].Tombstone),
        _ => IsWrite(statement),
    };

    /// <summary>Fills in the result of a read.</summary>
    public void Answer(Statement statement)
    {
        switch (statement)
        {
            case ReadHighest highest:
                highest.Number = this[highest.Stream].Highest;
                break;
            case ReadRow row:
                row.Row = this[row.Stream].Rows.GetValueOrDefault(row.Number);
                break;
            case ReadRows page:
                page.Rows = [.. this[page.Stream].Rows.Where(r => r.Key >= page.First).Select(r => new Row(page.Stream, r.Key, r.Value))];
                break;
            case ReadSnapshot read:
                (read.Number, read.Content) = this[read.Stream].Snapshots.LastOrDefault();
                break;
            case FindSeatRows search:
                search.IsFound = Streams.Any(s => s.Key.StartsWith(Seat.StreamPrefix, StringComparison.Ordinal) && s.Value.Highest > 0);
                break;
            case CheckRows check:
                check.HasUpdated = Commits(check);
                foreach (var range in check.Ranges)
                    this[range.Stream].Count(range, check is CheckSnapshots);
                if (check is CheckSeats seats && this[SeatTable.Stream] is var table)
                    (seats.Number, seats.Row) = (table.Highest, table.Rows.GetValueOrDefault(table.Highest));
                break;
        }
    }

    public DatabaseContent With(string stream, StoredStream next) => new(Streams.SetItem(stream, next));

    private DatabaseContent WithSnapshots(string stream,
        Func<ImmutableSortedDictionary<long, byte[]>, ImmutableSortedDictionary<long, byte[]>> change) =>
        With(stream, this[stream] with { Snapshots = change(this[stream].Snapshots) });
}

/// <summary>Reads the latest snapshot. The product's shell does that without the core.</summary>
internal sealed class ReadSnapshot(string stream) : Statement
{
    public string Stream => stream;

    /// <summary>0 if there is none.</summary>
    public long Number { get; set; }

    public byte[]? Content { get; set; }
}
