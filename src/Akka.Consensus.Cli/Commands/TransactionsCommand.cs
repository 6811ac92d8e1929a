using System.CommandLine;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Cli;

/// <summary><c>transactions</c>: lists the transactions in progress, and what each waits for.</summary>
internal static class TransactionsCommand
{
    // The nodes of one cluster answer at about the same time.
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(700);

    public static Command Create()
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command("transactions",
            "List active transactions, with their state, its age, and whom they wait for.") { json };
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

        TextTable.Write(Terminal.Out,
        [
            ["TRANSACTION", "PROTOCOL", "STATE", "FOR", "AT", "WAITS FOR"],
            .. items.Select(i => new[]
            {
                i.Transaction.Id.Value, Words.Of(i.Transaction.Protocol), i.Transaction.State, Words.Of(i.Transaction.Age),
                    i.Transaction.Place,
                i.Transaction.Awaited,
            }),
        ]);
        Terminal.Out.Line($"Count: {items.Count} in {lists.Count} processes");
        return ExitCodes.Success;
    }

    private static async Task<IReadOnlyList<TransactionList>> AskAsync(ActorSystem system)
    {
        var lists = await TransactionLists.AskAsync(system, Wait, ClusterQuery.Patience);
        return lists.Count > 0 ? lists : throw new ConsensusUnavailableException("no node answered within 5 s");
    }
}
