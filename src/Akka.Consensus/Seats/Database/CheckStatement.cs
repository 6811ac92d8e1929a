using System.Globalization;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>The SQL of a <see cref="CheckRows"/> on one of the plugin's tables. It takes one round trip. Immutable.</summary>
/// <param name="dialect">The kind of database.</param>
/// <param name="table">The table.</param>
/// <param name="prefix">Precedes each persistence id.</param>
internal sealed class CheckStatement(PluginDialect dialect, JournalNames table, string prefix)
{
    private readonly string _table = dialect.NameOf(table);
    private readonly string _id = dialect.Quote(table.PersistenceId);
    private readonly string _number = dialect.Quote(table.SequenceNumber);

    // It is evaluated once, because a server without row versions could pair one row's number with the content of another. Without the
    // addition, PostgreSQL may search the index on the numbers of all the application's streams.
    private string LastOfSeats => $"(SELECT MAX({_number} + 0) AS highest FROM {_table} WHERE {_id} = @seats) seats";

    /// <summary>The text, which has the parameters of <see cref="ParametersOf"/>. It depends only on the kind of check.</summary>
    public string TextOf(CheckRows check)
    {
        List<string> results =
        [
            check is CheckSeats ? "seats.highest" : "NULL",
            check is CheckSeats { Update: not null }
                ? $"(SELECT {dialect.Quote(table.Payload)} FROM {_table} WHERE {_id} = @seats AND {_number} = seats.highest)"
                : "NULL",
            dialect.HasStandby,
            .. check.Ranges.Select((_, i) => $"r{i}.live, r{i}.highest, r{i}.trimmed"),
        ];
        List<string> sources = [.. check is CheckSeats ? [LastOfSeats] : (string[])[], .. check.Ranges.Select((_, i) => Count(i))];
        var query = string.Join(", ", results) + (sources.Count == 0 ? "" : $" FROM {string.Join(", ", sources)}");
        if (check.Update is null)
            return $"SELECT 0, {query}";

        // MySQL and SQL Server do not log an update that changes nothing. The snapshots' column has no type that all mappings share, but
        // their update matters only on PostgreSQL. A row's time moves by 100 ns.
        var (created, row) = (dialect.Quote(table.Created), $"{_id} = @updated AND {_number} = @number");
        return dialect.UpdateAndSelect(_table, $"{created} = {created}{(check is CheckSnapshots ? "" : " + 1")}", row, query);
    }

    public IEnumerable<(string Name, object Value)> ParametersOf(CheckRows check)
    {
        if (check is CheckSeats)
            yield return ("@seats", prefix + SeatTable.Stream);
        if (check.Update is { } update)
        {
            yield return ("@updated", prefix + update.Stream);
            yield return ("@number", update.Number);
        }

        if (check.Ranges.Count > 0 && table.Deleted is not null)
            yield return ("@deleted", true);
        foreach (var (i, range) in check.Ranges.Index())
        {
            yield return ($"@stream{i}", prefix + range.Stream);
            yield return ($"@first{i}", range.First);
            yield return ($"@last{i}", range.Last);
        }
    }

    /// <summary>Fills in the results.</summary>
    /// <param name="check">The statement.</param>
    /// <param name="row">The values of its only row.</param>
    /// <param name="deserialize">Turns the stored form of a row into its content.</param>
    public static void Read(CheckRows check, object[] row, Func<byte[], byte[]> deserialize)
    {
        const int FirstOfRanges = 4, OfEachRange = 3;
        (check.HasUpdated, check.HasStandby) = (Number(0) > 0, Number(3) > 0);
        if (check is CheckSeats seats)
            (seats.Number, seats.Row) = (Number(1), row[2] is DBNull ? null : deserialize((byte[])row[2]));
        foreach (var (range, at) in check.Ranges.Select((range, i) => (range, FirstOfRanges + (i * OfEachRange))))
            (range.Count, range.Highest, range.Trimmed) = (Number(at), Number(at + 1), Number(at + 2));

        long Number(int column) => row[column] is DBNull ? 0 : Convert.ToInt64(row[column], CultureInfo.InvariantCulture);
    }

    private string Count(int i)
    {
        var isDeleted = table.Deleted is { } deleted ? $"{dialect.Quote(deleted)} = @deleted" : "1 = 0";
        return $"""
            (SELECT SUM(CASE WHEN {isDeleted} THEN 0 ELSE 1 END) AS live, MAX({_number}) AS highest,
              MAX(CASE WHEN {isDeleted} THEN {_number} ELSE 0 END) AS trimmed
            FROM {_table} WHERE {_id} = @stream{i} AND {_number} BETWEEN @first{i} AND @last{i}) r{i}
            """;
    }
}
