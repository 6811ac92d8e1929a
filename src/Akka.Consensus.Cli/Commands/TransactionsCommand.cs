using System.CommandLine;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Cli;

/// <summary><c>transactions</c>: lists the transactions in progress, and what each waits for.</summary>
internal static class TransactionsCommand
{
    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var details = new Option<bool>("--details") { Description = "Show one line for each coordinator and participant." };
        var command = new Command("transactions",
            "List the transactions in progress, and what each waits for.") { details, json, ResolveTransactionCommand.Create() };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(access.From(parsed), parsed.GetValue(json), parsed.GetValue(details)));
        return command;
    }

    private static async Task<int> RunAsync(Access access, bool json, bool details)
    {
        var lists = await ClusterQuery.AskAsync(access, (connection, _) => AskAsync(connection.System));
        if (json)
            Terminal.Out.Line(Json.Text(JsonOf(lists)));
        else
            Terminal.Out.Lines(details ? TransactionLines.OfReports(lists) : TransactionLines.Of(lists));
        return ExitCodes.Success;
    }

    private static TransactionsJson JsonOf(IReadOnlyList<TransactionList> lists)
    {
        var reports = lists.SelectMany(list => list.Items, (list, t) =>
            new TransactionJson(t.Id.Value, Words.Of(t.Protocol), list.Process, t.Place, t.State, t.Age.TotalSeconds, t.Awaited))
            .OrderByDescending(t => t.Seconds).ToList();
        var overview = TransactionOverview.Of(lists);
        var summaries = overview.Transactions.Select(t => new TransactionSummaryJson(t.Id.Value, TransactionCause.RequestOf(t.Id),
            Words.Of(t.Protocol), t.Cause.State, t.Age.TotalSeconds, t.Cause.Text, t.Cause.At, [.. t.Cause.Blockers.Select(id => id.Value)],
            t.Blocks, t.IsRootBlocker));
        return new TransactionsJson(reports.Count, [.. lists.Select(list => list.Process)], reports, [.. summaries], overview.Notes);
    }

    public static async Task<IReadOnlyList<TransactionList>> AskAsync(ActorSystem system)
    {
        var lists = await TransactionLists.AskAsync(system, TransactionLines.Wait, ClusterQuery.Patience);
        return lists.Count > 0 ? lists : throw new ConsensusUnavailableException("No node responded within 5 s.");
    }
}
