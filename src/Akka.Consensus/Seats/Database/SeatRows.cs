using System.Globalization;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>The group's rows in the journal table, or in the snapshot table. Thread-safe.</summary>
/// <remarks>Each method blocks, and throws as <see cref="DatabaseLink.Execute"/> does.</remarks>
/// <param name="sql">The table's statements.</param>
/// <param name="link">Their connection.</param>
/// <param name="column">Null if the table's column holds a whole piece.</param>
/// <param name="thread">The usual caller. Closing it ends all waits.</param>
internal sealed class SeatRows(TableSql sql, DatabaseLink link, ShortColumn? column, SeatThread thread)
{
    public const string OtherPlugins = "with akka.consensus.journal.journal-plugin-id and snapshot-plugin-id";

    private const string AllowUpdates = "Seats must update their rows. Allow that, or give the seats tables of their own in another "
        + $"database, {OtherPlugins}. To keep the state of an existing group, allow updates until you have taken a backup, and set "
        + "akka.consensus.seats.restore-from.";

    public SeatThread Thread => thread;

    /// <summary>The largest payload that is stored without pieces.</summary>
    public int PieceBytes => column?.Capacity ?? PieceRange.PieceBytes;

    /// <returns>0 if the stream has no row.</returns>
    public long Highest(string stream, long upTo = long.MaxValue) => NumberOf(Execute(sql.Highest(stream, upTo))[0][0]);

    public List<Row> Read(string stream, long first, long last) => RowsOf(stream, sql.Read(stream, first, last));

    /// <returns>Null if there is no such row.</returns>
    public byte[]? Read(string stream, long number) => Read(stream, number, number) is [var row] ? row.Content : null;

    /// <returns>Null if the stream has no snapshot.</returns>
    public Row? Latest(string stream) => RowsOf(stream, sql.Latest(stream)) is [var row] ? row : null;

    public void Insert(InsertRows insert)
    {
        foreach (var row in insert.Batch.Rows)
            column?.RequireRoomFor(row);
        var results = Execute(sql.Insert(insert), insert);
        if (insert.Check is { } check)
            CheckStatement.Read(check, results);
    }

    public void Trim(DeleteRows delete)
    {
        if (Highest(delete.Stream, delete.UpTo) is > 0 and var last)
            Execute(sql.Trim(delete.Stream, last), delete);
    }

    public void Store(StoreSnapshot store) => Execute(sql.Replace(store.Stream, store.Number, store.Content), store);

    /// <param name="delete">The snapshots' stream, and the lowest number that stays.</param>
    /// <param name="first">The lowest number to delete.</param>
    public void Delete(DeleteOlderSnapshots delete, long first = 1) => Execute(sql.Delete(delete.Stream, first, delete.Number - 1), delete);

    public void Renew(RenewKey renew) => renew.Rows = RowsOf(KeyRing.Stream, sql.Renew(renew));

    public void Delete(DeleteKeys delete) => Execute(sql.Delete(delete));

    public void Check(CheckRows check)
    {
        try
        {
            CheckStatement.Read(check, Execute(sql.Check(check)));
        }
        catch (IOException failure) when (check.Update is not null && DatabaseErrors.FindDenial(failure.InnerException) is { } denial)
        {
            throw new IOException($"{failure.Message} {denial} {AllowUpdates}", failure);
        }
    }

    /// <summary>Each database has its own types for a number.</summary>
    public static long NumberOf(object value) => value is DBNull ? 0 : Convert.ToInt64(value, CultureInfo.InvariantCulture);

    /// <summary>Any other payload than plain bytes is read as empty, which its reader reports as damage.</summary>
    private List<Row> RowsOf(string stream, Sql query) => Execute(query).ConvertAll(row => new Row(stream, NumberOf(row[0]),
        row is [_, TableSql.BytesSerializer or (long)TableSql.BytesSerializer, byte[] bytes] ? bytes : []));

    private List<object[]> Execute(Sql statements, WriteStatement? write = null) =>
        link.Execute(write is null ? statements : statements with { Deadline = write.Deadline }, thread.Closing);
}
