using Akka.Consensus.Serialization;

namespace Akka.Consensus.Inspection;

/// <summary>The table of transactions in progress, oldest first.</summary>
internal static class TransactionLines
{
    /// <summary>How long to wait for further answers after the first. The nodes of one cluster answer at about the same time.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(700);

    public static IEnumerable<string> Of(IReadOnlyList<TransactionList> lists) =>
    [
        .. Columns.Lines(
        [
            ["TRANSACTION", "PROTOCOL", "STATE", "FOR", "AT", "WAITS FOR"],
            .. lists.SelectMany(list => list.Items).OrderByDescending(t => t.Age)
                .Select(t => new[] { t.Id.Value, Words.Of(t.Protocol), t.State, Words.Of(t.Age), t.Place, t.Awaited }),
        ]),
        $"Count: {lists.Sum(list => list.Items.Count)} in {lists.Count} processes",
    ];
}
