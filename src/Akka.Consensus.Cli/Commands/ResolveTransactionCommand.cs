using System.CommandLine;
using Akka.Consensus.Administration;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Cli;

/// <summary><c>transactions resolve</c>: shows what the participants know of a transaction, and ends it.</summary>
internal static class ResolveTransactionCommand
{
    public static Command Create()
    {
        var id = new Argument<string?>("ID") { Description = "The transaction's id.", Arity = ArgumentArity.ZeroOrOne };
        var all = new Option<bool>("--all") { Description = "Resolve all transactions whose voters are lost, instead of one ID." };
        (Option<bool> Flag, Resolution Action)[] actions =
        [
            (new("--commit") { Description = "Commit the transaction." }, Resolution.Commit),
            (new("--abort") { Description = "Abort the transaction." }, Resolution.Abort),
            (new("--abandon") { Description = "Stop repeating the decision to participants that do not respond." }, Resolution.Abandon),
        ];
        var force = new Option<bool>("--force") { Description = "Decide even if a participant or member cannot confirm that it is safe." };
        var json = ClusterQuery.JsonOption();
        var command = new Command("resolve", "End a transaction whose coordinator or participant is permanently lost.") { id };
        foreach (var option in actions.Select(a => a.Flag).Concat([all, force, json]))
            command.Add(option);
        var access = AccessOptions.Of(command);
        command.SetAction(parsed =>
        {
            var action = Array.FindAll(actions, a => parsed.GetValue(a.Flag)) switch
            {
                [] => Resolution.Show,
                [var one] => one.Action,
                _ => throw new CliException("Give only one of --commit, --abort and --abandon.", ExitCodes.Usage),
            };
            if (parsed.GetValue(all))
            {
                if (parsed.GetValue(id) is not null || action == Resolution.Abandon)
                    throw new CliException("--all cannot be combined with an ID or with --abandon.", ExitCodes.Usage);
                return ClusterQuery.AskAsync(access.From(parsed), (ClusterConnection connection, CancellationToken stop) =>
                    RunAllAsync(new BulkResolution(connection.System, action, parsed.GetValue(force)), parsed.GetValue(json), stop));
            }

            var transaction = new TransactionId(parsed.GetValue(id) ?? throw new CliException("Give an ID, or --all.", ExitCodes.Usage));
            if (!transaction.IsSound)
                throw new CliException($"A transaction id has 1 to {TransactionId.MaxLength} characters.", ExitCodes.Usage);
            return ClusterQuery.AskAsync(access.From(parsed), (ClusterConnection connection, CancellationToken stop) =>
                RunAsync(new TransactionAdmin(connection.System, ClusterQuery.Patience), transaction, action, parsed.GetValue(force),
                    parsed.GetValue(json), stop));
        });
        return command;
    }

    private static async Task<int> RunAsync(TransactionAdmin admin, TransactionId id, Resolution action, bool isForced, bool json,
        CancellationToken stop)
    {
        var found = await admin.InspectAsync(id, stop);
        var participants = ParticipantsOf(found.Report);
        if (!json && participants.Count > 0)
            TextTable.Write(Terminal.Out, [["PARTICIPANT", "STATE"], .. participants.Select(p => new[] { p.Name, p.State })]);
        if (action != Resolution.Show)
            await admin.ResolveAsync(found, action, isForced, stop);
        var state = NameOf(action switch
        {
            Resolution.Commit => Decision.Commit,
            Resolution.Abort => Decision.Abort,
            _ => found.Report.Decision,
        });
        var next = action switch
        {
            Resolution.Show => found.Report.Decision is null ? " End it with --commit or --abort." : "",
            Resolution.Abandon => " Participants that do not respond are no longer told.",
            _ when found.Report.Decision is null => " The voters deliver the decision. Never start a copy of the lost journal.",
            _ => " The voters deliver the decision.",
        };
        Terminal.Out.Line(json
            ? Json.Text(new ResolvedTransactionJson(id.Value, state, participants))
            : $"The transaction is {state}.{next}");
        return ExitCodes.Success;
    }

    private static async Task<int> RunAllAsync(BulkResolution bulk, bool json, CancellationToken stop)
    {
        await bulk.RunAsync(stop);
        var resolved = bulk.Reports.OrderBy(r => r.Key)
            .Select(r => new ResolvedTransactionJson(r.Key.Value, NameOf(r.Value.Decision), ParticipantsOf(r.Value))).ToList();
        var refused = bulk.Refusals.OrderBy(r => r.Key).Select(r => new RefusedTransactionJson(r.Key.Value, r.Value)).ToList();
        if (json)
        {
            Terminal.Out.Line(Json.Text(new ResolvedTransactionsJson(resolved, refused)));
        }
        else
        {
            TextTable.Write(Terminal.Out,
            [
                ["TRANSACTION", "STATE", "DETAILS"],
                .. resolved.Select(t => new[] { t.Id, t.State, string.Join(", ", t.Participants.Select(p => $"{p.Name} ({p.State})")) }),
                .. refused.Select(t => new[] { t.Id, "refused", t.Reason }),
            ]);
            Terminal.Out.Line($"Count: {resolved.Count + refused.Count}. A stopped entity's transactions appear only when it starts.");
        }

        return refused.Count == 0 ? ExitCodes.Success : ExitCodes.Failure;
    }

    private static List<ParticipantJson> ParticipantsOf(TransactionReport report) =>
        [.. report.Participants.Select(p => new ParticipantJson(p.Name, NameOf(p.Knowledge)))];

    private static string NameOf(Decision? decision) => decision switch
    {
        Decision.Commit => "committed",
        Decision.Abort => "aborted",
        _ => "undecided",
    };

    private static string NameOf(Knowledge knowledge) => knowledge switch
    {
        Knowledge.InDoubt => "in doubt",
        Knowledge.PreCommitted => "pre-committed",
        Knowledge.Committed => "committed",
        Knowledge.Aborted => "aborted",
        Knowledge.NoRecord => "no record",
        _ => "no response",
    };
}
