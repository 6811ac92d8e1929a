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
        var command = new Command("transactions",
            "List the transactions in progress, and what each waits for.") { json, ResolveTransactionCommand.Create() };
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(access.From(parsed), parsed.GetValue(json)));
        return command;
    }

    private static async Task<int> RunAsync(Access access, bool json)
    {
        var lists = await ClusterQuery.AskAsync(access, (connection, _) => AskAsync(connection.System));
        var items = lists.SelectMany(l => l.Items.Select(t => (l.Process, Transaction: t))).OrderByDescending(t => t.Transaction.Age)
            .ToList();
        if (json)
        {
            Terminal.Out.Line(Json.Text(new TransactionsJson(items.Count, [.. lists.Select(l => l.Process)],
                [.. items.Select(i => new TransactionJson(
                i.Transaction.Id.Value, Words.Of(i.Transaction.Protocol), i.Process, i.Transaction.Place, i.Transaction.State,
                i.Transaction.Age.TotalSeconds, i.Transaction.Awaited))])));
            return ExitCodes.Success;
        }

        foreach (var line in TransactionLines.Of(lists))
            Terminal.Out.Line(line);
        return ExitCodes.Success;
    }

    public static async Task<IReadOnlyList<TransactionList>> AskAsync(ActorSystem system)
    {
        var lists = await TransactionLists.AskAsync(system, TransactionLines.Wait, ClusterQuery.Patience);
        return lists.Count > 0 ? lists : throw new ConsensusUnavailableException("No node responded within 5 s.");
    }
}
