using Akka.Consensus.Serialization;

namespace Akka.Consensus.Inspection;

/// <summary>The tables of transactions in progress.</summary>
internal static class TransactionLines
{
    /// <summary>How long to wait for further answers after the first. The nodes of one cluster answer at about the same time.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(700);

    private const int MaxPadding = 60;

    /// <summary>One row for each transaction, root blockers first.</summary>
    public static IEnumerable<string> Of(IReadOnlyList<TransactionList> lists)
    {
        var (transactions, notes) = TransactionOverview.Of(lists);
        return
        [
            .. Columns.Lines(
            [
                ["TRANSACTION", "PROTOCOL", "STATE", "FOR", "BLOCKS", "AT", "CAUSE"],
                .. transactions.Select(t => new[]
                {
                    t.Id.Value, Words.Of(t.Protocol), t.Cause.State, Words.Of(t.Age), $"{t.Blocks}", t.Cause.At ?? Words.None, t.Cause.Text,
                }),
            ], MaxPadding),
            $"Count: {transactions.Count} in {lists.Count} processes",
            .. notes,
        ];
    }

    /// <summary>One row for each report of a coordinator, participant or caller, oldest first.</summary>
    public static IEnumerable<string> OfReports(IReadOnlyList<TransactionList> lists) =>
    [
        .. Columns.Lines(
        [
            ["TRANSACTION", "PROTOCOL", "STATE", "FOR", "AT", "WAITS FOR"],
            .. lists.SelectMany(list => list.Reports).OrderByDescending(t => t.Age)
                .Select(t => new[] { t.Id.Value, Words.Of(t.Protocol), t.State, Words.Of(t.Age), t.Place, AwaitedBy(t) }),
        ]),
        $"Count: {lists.Sum(list => list.Reports.Count())} in {lists.Count} processes",
    ];

    public static string AwaitedBy(TransactionStatus report) =>
        report.Wait is { } wait ? $"transaction {wait.Blocker}" : report.Awaited;
}
