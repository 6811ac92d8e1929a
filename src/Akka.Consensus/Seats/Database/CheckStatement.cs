using System.Collections.Concurrent;
using Akka.Consensus.Core.Seats;

namespace Akka.Consensus.Seats.Database;

/// <summary>The SQL of a <see cref="CheckRows"/> on one of the plugin's tables. It takes one round trip. Thread-safe.</summary>
/// <param name="dialect">The kind of database.</param>
/// <param name="table">The table.</param>
/// <param name="prefix">Precedes each persistence id.</param>
internal sealed class CheckStatement(PluginDialect dialect, JournalNames table, string prefix)
{
    private readonly ConcurrentDictionary<int, string> _texts = new();
    private readonly string _table = dialect.NameOf(table);
    private readonly string _id = dialect.Quote(table.PersistenceId);
    private readonly string _number = dialect.Quote(table.SequenceNumber);

    // It is evaluated once, because a server without row versions could pair one row's number with the content of another. Without the
    // addition, PostgreSQL may search the index on the numbers of all the application's streams.
    private string LastOfSeats => $"(SELECT MAX({_number} + 0) AS highest FROM {_table} WHERE {_id} = @seats) seats";

    public Sql Of(CheckRows check)
    {
        // The text depends only on these. A table gets either checks of snapshots, or the others.
        var kind = (4 * check.Ranges.Count) + (check is CheckSeats ? 2 : 0) + (check.Update is null ? 0 : 1);
        return new Sql(_texts.TryGetValue(kind, out var text) ? text : _texts[kind] = TextOf(check), [.. ParametersOf(check)])
        {
            IsFrequent = check is CheckSeats,
            Seconds = (int?)check.Update?.Timeout.TotalSeconds ?? Sql.UsualSeconds,
        };
    }

    /// <summary>Fills in the results from the only row.</summary>
    public static void Read(CheckRows check, List<object[]> results)
    {
        const int FirstOfRanges = 4, OfEachRange = 3;
        var row = results is [var only] ? only : throw new IOException("The server has returned no result.");
        (check.HasUpdated, check.IsStandby) = (Number(0) > 0, Number(3) > 0);
        if (check is CheckSeats seats)
            (seats.Number, seats.Row) = (Number(1), row[2] as byte[]);
        for (int i = 0, at = FirstOfRanges; i < check.Ranges.Count; i++, at += OfEachRange)
            (check.Ranges[i].Count, check.Ranges[i].Highest, check.Ranges[i].Trimmed) = (Number(at), Number(at + 1), Number(at + 2));

        long Number(int column) => SeatRows.NumberOf(row[column]);
    }

    private string TextOf(CheckRows check)
    {
        List<string> results =
        [
            check is CheckSeats ? "seats.highest" : "NULL",
            check is CheckSeats { Update: not null }
                ? $"(SELECT {dialect.Quote(table.Payload)} FROM {_table} WHERE {_id} = @seats AND {_number} = seats.highest)"
                : "NULL",
            dialect.IsStandby,
            .. check.Ranges.Select((_, i) => $"r{i}.live, r{i}.highest, r{i}.trimmed"),
        ];
        List<string> sources = [.. check is CheckSeats ? [LastOfSeats] : (string[])[], .. check.Ranges.Select((_, i) => Count(i))];
        var query = string.Join(", ", results) + (sources.Count == 0 ? "" : $" FROM {string.Join(", ", sources)}");
        if (check.Update is null)
            return dialect.Read($"SELECT 0, {query}");

        // MySQL and SQL Server do not log an update that changes nothing. The snapshots' column has no type that all mappings share, but
        // their update matters only on PostgreSQL. A row's time moves by 100 ns.
        var (created, row) = (dialect.Quote(table.Created), $"{_id} = @updated AND {_number} = @number");
        return dialect.UpdateAndSelect(_table, $"{created} = {created}{(check is CheckSnapshots ? "" : " + 1")}", row, query);
    }

    private List<(string Name, object Value)> ParametersOf(CheckRows check)
    {
        List<(string, object)> all = check is CheckSeats ? [("@seats", prefix + SeatTable.Stream)] : [];
        if (check.Update is { } update)
            all.AddRange(("@updated", prefix + update.Stream), ("@number", update.Number));
        for (var i = 0; i < check.Ranges.Count; i++)
        {
            var range = check.Ranges[i];
            all.AddRange(($"@stream{i}", prefix + range.Stream), ($"@first{i}", range.First), ($"@last{i}", range.Last));
        }

        return all;
    }

    private string Count(int i)
    {
        var isDeleted = table.Deleted is { } deleted ? $"{dialect.Quote(deleted)} = {dialect.Literal(true)}" : "1 = 0";
        return $"""
            (SELECT SUM(CASE WHEN {isDeleted} THEN 0 ELSE 1 END) AS live, MAX({_number}) AS highest,
              MAX(CASE WHEN {isDeleted} THEN {_number} ELSE 0 END) AS trimmed
            FROM {_table} WHERE {_id} = @stream{i} AND {_number} BETWEEN @first{i} AND @last{i}) r{i}
            """;
    }
}
