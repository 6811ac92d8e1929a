using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>The SQL of seats on the journal table, or on the snapshot table. Its rows are the plugin's. Thread-safe.</summary>
/// <param name="dialect">The kind of database.</param>
/// <param name="table">The table.</param>
/// <param name="prefix">Precedes each persistence id.</param>
internal sealed class TableSql(PluginDialect dialect, JournalNames table, string prefix)
{
    /// <summary>The id of Akka's serializer for plain bytes, which every process that shares the tables can read.</summary>
    public const int BytesSerializer = 4;

    private readonly string _writer = Guid.NewGuid().ToString("N");
    private readonly string _table = dialect.NameOf(table);
    private readonly string _number = dialect.Quote(table.SequenceNumber);
    private readonly string _ofStream = $"{dialect.Quote(table.PersistenceId)} = @stream";
    private readonly CheckStatement _checks = new(dialect, table, prefix);

    private string InRange => $"{_ofStream} AND {_number} BETWEEN @first AND @last";

    // Without the addition, PostgreSQL may search the index on the numbers of all the application's streams.
    private string FindHighest => $"SELECT MAX({_number} + 0) FROM {_table} WHERE {InRange}";

    private string Select => $"SELECT {_number}, {dialect.Quote(table.Serializer)}, {dialect.Quote(table.Payload)} FROM {_table}";

    private string IntoSnapshots => $"INTO {_table} "
        + $"({dialect.Quote(table.PersistenceId, table.SequenceNumber, table.Created, table.Payload, table.Serializer, table.Manifest)}) "
        + $"VALUES (@stream, @number, @created, @content, {BytesSerializer}, '')";

    public Sql Check(CheckRows check) => _checks.Of(check);

    public Sql Highest(string stream, long upTo) => On(dialect.Read(FindHighest), stream, 1, upTo);

    /// <summary>The number, the serializer and the payload of each row that is not marked as deleted, in order.</summary>
    public Sql Read(string stream, long first, long last)
    {
        var isLive = table.Deleted is { } deleted ? $" AND {dialect.Quote(deleted)} = {dialect.Literal(false)}" : "";
        return On(dialect.Read($"{Select} WHERE {InRange}{isLive} ORDER BY {_number}"), stream, first, last);
    }

    /// <summary>The same for the last snapshot.</summary>
    public Sql Latest(string stream) =>
        On(dialect.Read($"{Select} WHERE {_ofStream} AND {_number} = ({FindHighest})"), stream, 1, long.MaxValue);

    /// <summary>The text itself commits before it reads, so that no driver, pooler or server setting decides on that (rule 3).</summary>
    public Sql Insert(InsertRows insert)
    {
        var (batch, count) = (insert.Batch, insert.Batch.Rows.Count);
        var numbers = new long[count];
        for (var i = 0; i < count; i++)
            numbers[i] = batch.First + i;
        var sql = dialect.Insert(table,
            new EventRows(Repeat(_writer), Repeat(prefix + batch.Stream), numbers, [.. batch.Rows], Repeat(BytesSerializer), Repeat("")));
        sql = sql with { Text = dialect.Commit(sql.Text) };
        return insert.Check is { } check ? sql.Then(Check(check)) : sql;

        T[] Repeat<T>(T value)
        {
            var values = new T[count];
            Array.Fill(values, value);
            return values;
        }
    }

    /// <summary>Deletes the rows before one, and marks that one as deleted, so that the stream keeps its highest number.</summary>
    public Sql Trim(string stream, long last) => On(dialect.Transaction(
        $"UPDATE {_table} SET {dialect.Quote(table.Deleted!)} = {dialect.Literal(true)} WHERE {_ofStream} AND {_number} = @last; "
        + $"DELETE FROM {_table} WHERE {_ofStream} AND {_number} >= @first AND {_number} < @last"), stream, 1, last);

    public Sql Delete(string stream, long first, long last) =>
        On(dialect.Commit($"DELETE FROM {_table} WHERE {InRange}"), stream, first, last);

    /// <summary>Stores a snapshot, in place of one with the same number.</summary>
    public Sql Replace(string stream, long number, byte[] content) =>
        new(dialect.Replace($"{_table} WHERE {_ofStream} AND {_number} = @number", IntoSnapshots), ValuesOf(new(stream, number, content)));

    /// <summary>The insert comes first. On MySQL, two deletions of empty ranges would each block the other's insert.</summary>
    public Sql Renew(RenewKey renew)
    {
        var earlier = $"{_ofStream} AND {_number} >= @first AND {_number} < @number";
        return new Sql($"{dialect.Transaction($"INSERT {IntoSnapshots}; DELETE FROM {_table} WHERE {earlier}")}; "
            + dialect.Read($"{Select} WHERE {_ofStream} AND ({_number} <= @last OR {_number} = @number)"),
            [.. ValuesOf(renew.Entry), ("@first", renew.First), ("@last", renew.LastListed)]);
    }

    public Sql Delete(DeleteKeys delete) => new(
        dialect.Commit($"DELETE FROM {_table} WHERE {_ofStream} AND {_number} IN ({string.Join(", ", delete.Numbers)})"),
        ("@stream", prefix + KeyRing.Stream));

    private (string, object)[] ValuesOf(Row snapshot) =>
    [
        ("@stream", prefix + snapshot.Stream), ("@number", snapshot.Number), ("@created", dialect.SnapshotTime(DateTime.UtcNow)),
        ("@content", snapshot.Content),
    ];

    private Sql On(string text, string stream, long first, long last) =>
        new(text, ("@stream", prefix + stream), ("@first", first), ("@last", last));
}
