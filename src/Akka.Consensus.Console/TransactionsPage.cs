using System.Collections.ObjectModel;
using Akka.Consensus.Inspection;
using Akka.Consensus.Serialization;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>A transaction in progress, as one of its places sees it, with the cause of the whole transaction.</summary>
internal sealed record TransactionView(string Id, string Protocol, string State, TimeSpan Age, string Place, string Awaited, string Cause);

/// <summary>The transactions in progress. It is a collection because its JSON is an array of reports.</summary>
internal sealed class TransactionsPage : ReadOnlyCollection<TransactionView>
{
    private const int MaxRows = 500;
    private const string InDoubt = "in doubt";

    private readonly List<TransactionStatus> _reports;
    private readonly TransactionOverview _overview;

    private TransactionsPage(List<TransactionStatus> reports, TransactionOverview overview)
        : base(ViewsOf(reports, overview)) => (_reports, _overview) = (reports, overview);

    public static TransactionsPage From(IReadOnlyList<TransactionList> lists) => new(
        [.. lists.SelectMany(list => list.Reports).OrderByDescending(t => t.State == InDoubt).ThenByDescending(t => t.Age)],
        TransactionOverview.Of(lists));

    /// <param name="id">The transaction whose reports to show; empty for all transactions.</param>
    public Html Draw(string id) => $"{Join(_overview.Notes, note => Notice("warn", note))}{(id.Length == 0 ? DrawAll() : DrawOne(id))}";

    private static List<TransactionView> ViewsOf(List<TransactionStatus> reports, TransactionOverview overview)
    {
        var causes = overview.Transactions.ToDictionary(t => t.Id, t => t.Cause.Text);
        return
        [
            .. reports.Take(MaxRows)
                .Select(t => new TransactionView(t.Id.Value, Words.Of(t.Protocol), t.State, t.Age, t.Place, t.Awaited, causes[t.Id])),
        ];
    }

    private static Html Summaries(IEnumerable<TransactionSummary> rows, string empty) =>
        Table("Transactions", "Transaction|State|For#|Blocks#|Cause|At|Protocol", [.. rows], t =>
        [
            Link(t), Of($"{StateBadge(t.Cause.State)} {(t.IsRootBlocker ? Badge("bad", "root blocker") : None)}"), Words.Of(t.Age),
            t.Blocks, Prose(t.Cause.Text), Who(t.Cause.At), Words.Of(t.Protocol),
        ], empty);

    private static Html Link(TransactionSummary transaction)
    {
        var (id, request) = (transaction.Id.Value, TransactionCause.RequestOf(transaction.Id));
        return $"""
            <a class="name" href="{Url("transactions", ("id", id))}">{request}</a>
            {(id == request ? None : Of($"""<small class="attempt">attempt {id[(request.Length + 1)..]}</small>"""))}
            """;
    }

    private static Html StateBadge(string state) => Badge(state == InDoubt ? "warn" : "plain", state);

    private Html DrawAll() => $"""
        {Summaries(_overview.Transactions.Take(MaxRows), "No transaction is in progress or in doubt.")}
        {(_overview.Transactions.Count - MaxRows is > 0 and var more ? Of($"""<p class="quiet">And {more} more.</p>""") : None)}
        """;

    private Html DrawOne(string id) => $"""
        <p class="subject name">{id}</p>
        <h2>Summary</h2>
        {Summaries(_overview.Transactions.Where(t => t.Id.Value == id), "This transaction is not in progress.")}
        <h2>Callers, coordinators and participants</h2>
        {Table("Reports", "At|State|For#|Waits for", _reports.FindAll(t => t.Id.Value == id),
            t => [Prose(t.Place), StateBadge(t.State), Words.Of(t.Age), Prose(TransactionLines.AwaitedBy(t))], "None has reported it.")}
        """;
}
