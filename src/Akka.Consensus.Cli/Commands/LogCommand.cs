using System.CommandLine;
using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Command = System.CommandLine.Command;

namespace Akka.Consensus.Cli;

/// <summary><c>log</c> and <c>history NAME</c>: print past events of all locks and sessions, or of one lock.</summary>
internal static class LogCommand
{
    private const int Usual = 50;

    public static Command CreateLog() => Create("log", "Show recent events of locks and sessions.", name: null);

    public static Command CreateHistory() =>
        Create("history", "Show recent events of one lock.", new Argument<string>("NAME") { Description = "The lock." });

    private static Command Create(string word, string description, Argument<string>? name)
    {
        var last = Numbers.Option("--last", "How many events; with --after, the default is all.", Usual, 1, int.MaxValue);
        var after = AfterOption();
        var json = ClusterQuery.JsonOption();
        var command = new Command(word, description) { last, after, json };
        if (name is not null)
            command.Arguments.Add(name);
        var access = AccessOptions.Of(command);
        command.SetAction(parsed => RunAsync(
            name is null ? null : parsed.GetRequiredValue(name),
            parsed.GetResult(last) is { Implicit: false } || parsed.GetValue(after) is null ? parsed.GetValue(last) : int.MaxValue,
            parsed.GetValue(after) is { } index ? EventPosition.After(new LogIndex(index)) : null,
            access.From(parsed),
            parsed.GetValue(json)));
        return command;
    }

    private static Option<long?> AfterOption() => new("--after")
    {
        Description = "Show only events after this log index.",
        HelpName = "INDEX",
        CustomParser = result =>
        {
            var text = result.Tokens[0].Value;
            if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
                return index;
            result.AddError($"--after {text} is invalid. Give a log index, such as 120.");
            return null;
        },
    };

    private static Task<int> RunAsync(string? name, int last, EventPosition? after, Access access, bool json)
    {
        LockNames.CheckKnown(name);
        return ClusterQuery.AskAsync(access, async (locks, stop) =>
        {
            var reader = new EventReader(locks, name);
            var found = after is null ? await reader.LastAsync(last, stop) : await reader.AllAsync(after, stop);
            if (after < found.Since)
                Failures.Warn(Forgotten(after.Value, found.Since));
            var events = found.Events.TakeLast(last).ToList();
            var clients = new ClientNames(locks);
            await clients.LearnAsync(events, stop);
            if (json)
                Terminal.Out.Line(Json.Text(new EventsJson(events.Count, found.Since.Index.Value,
                    [.. events.Select(e => EventRows.ToJson(e, clients, found.TimeOf(e)))])));
            else
                Terminal.Out.Lines(LockLines.Of(found with { Events = events }, clients));

            return ExitCodes.Success;
        });
    }

    /// <summary>The message if a node does not remember all the requested events.</summary>
    public static string Forgotten(EventPosition after, EventPosition since) =>
        $"The events between log index {after.Index} and {since.Index} are unknown. The responding node keeps only the events that came "
            + "after.";
}
