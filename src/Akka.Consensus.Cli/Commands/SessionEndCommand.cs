using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>
/// <c>sessions end ID...</c>, <c>sessions end --client TEXT</c>: ends sessions, and releases all that they hold or wait for.
/// </summary>
internal static class SessionEndCommand
{
    // The maximum number of concurrent requests of a client.
    private const int MostAtOnce = 512;

    public static Command Create()
    {
        var ids = SessionsArgument();
        var client = new Option<string>("--client")
        {
            Description = "End all sessions whose client has TEXT in its name, instead of naming each.",
            HelpName = "TEXT",
        };
        var by = OperatorOption.Create("The operator's name, shown to the client and in the history.");
        var json = ClusterQuery.JsonOption();
        var command = new Command("end",
            "End sessions, and force-release their locks.")
        {
            ids, client, by, json,
        };
        command.Validators.Add(result =>
        {
            var hasIds = result.GetResult(ids) is { Tokens.Count: > 0 };
            var text = result.GetResult(client) is null ? null : result.GetValue(client);
            if (hasIds == text is not null || text is "")
                result.AddError("Give the IDs of sessions, or --client TEXT.");
        });
        var options = AccessOptions.Of(command);
        command.SetAction(parsed =>
        {
            var access = options.From(parsed);
            var who = OperatorOption.Checked(parsed.GetRequiredValue(by));
            return RunAsync(parsed.GetValue(ids) ?? [], parsed.GetValue(client), who, access, parsed.GetValue(json));
        });
        return command;
    }

    private static Argument<long[]> SessionsArgument() => new("ID")
    {
        Description = "The sessions, as akka-consensus sessions shows them.",
        Arity = ArgumentArity.ZeroOrMore,
        CustomParser = result =>
        {
            var ids = new List<long>();
            foreach (var token in result.Tokens)
            {
                if (long.TryParse(token.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > 0)
                    ids.Add(id);
                else
                    result.AddError($"sessions end {token.Value}: A session ID is a number, as `akka-consensus sessions` shows it.");
            }

            return [.. ids.Distinct()];
        },
    };

    private static Task<int> RunAsync(long[] ids, string? client, string by, Access access, bool json) =>
        ClusterQuery.AskAsync(access, async (locks, stop) =>
        {
            var open = await SessionsCommand.ListAsync(locks, stop);
            var wanted = client is null
                ? [.. open.Where(s => ids.Contains(s.Session))]
                : open.Where(s => s.Client.Contains(client, StringComparison.Ordinal)).ToList();
            var ended = new List<SessionStatus>();
            foreach (var some in wanted.Chunk(MostAtOnce))
            {
                var wereOpen = await Task.WhenAll(some.Select(s => locks.EndSessionAsync(s.Session, by, ClusterQuery.Patience, stop)));
                ended.AddRange(some.Where((_, i) => wereOpen[i]));
            }

            var missing = ids.Except(ended.Select(s => s.Session)).ToList();
            foreach (var id in missing)
                Failures.Warn($"sessions end {id}: No such session is open. See `akka-consensus sessions`.");
            if (client is not null && ended.Count == 0)
                Failures.Warn($"sessions end --client {client}: No open session has a client name with that text. See akka-consensus "
                    + "sessions.");

            if (json)
                Terminal.Out.Line(Json.Text(new EndedSessionsJson(by, ended.Count, [.. ended.Select(SessionJson.Of)])));
            else if (ended.Count > 0)
                Print(ended);

            return missing.Count == 0 && ended.Count > 0 ? ExitCodes.Success : ExitCodes.Failure;
        });

    private static void Print(List<SessionStatus> ended)
    {
        TextTable.Write(Terminal.Out,
        [
            ["ENDED", "CLIENT", "REQUESTS", "LOCKS"],
            .. ended.Select(s => new[] { $"{s.Session}", s.Client, $"{s.Requests}", Words.RequestsOf(s) }),
        ]);
        Terminal.Out.Line($"Count: {ended.Count} ended");
    }
}
