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

    /// <summary>Fills in the result of a read.</summary>
    public void Answer(Statement statement)
    {
        if (statement is ReadHighest highest)
            highest.Number = this[highest.Stream].Highest;
        else if (statement is ReadRow row)
            row.Row = this[row.Stream].Rows.GetValueOrDefault(row.Number);
        else if (statement is ReadJournal journal)
            journal.Content = this;
    }

    private DatabaseContent With(string stream, StoredStream next) => new(Streams.SetItem(stream, next));

    private DatabaseContent WithSnapshots(string stream,
        Func<ImmutableSortedDictionary<long, byte[]>, ImmutableSortedDictionary<long, byte[]>> change) =>
        With(stream, this[stream] with { Snapshots = change(this[stream].Snapshots) });
}

/// <summary>The recovery of a node's roles, which is not part of the core.</summary>
internal sealed class ReadJournal : Statement
{
    public DatabaseContent Content { get; set; } = DatabaseContent.Empty;
}
