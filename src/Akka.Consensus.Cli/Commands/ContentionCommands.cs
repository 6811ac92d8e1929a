using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary>
/// <c>status</c>, <c>blockers</c> and <c>top</c>: how the group is, and why requests wait. They answer without a quorum too.
/// </summary>
internal static class ContentionCommands
{
    public static Command CreateStatus() => Create("status", "Say in a few sentences how the group is, and what to do.",
        (inspector, stop) => inspector.GetSummaryAsync(stop), GroupLines.Of, summary => summary.IsHealthy);

    public static Command CreateBlockers() => Create("blockers", "List the holders that cause the waiting, the worst first.",
        (inspector, stop) => inspector.GetContentionAsync(stop), LockLines.Of);

    public static Command CreateTop() => Create("top", "Show waiting by prefix, and recent deadlocks, losses and changes of leader.",
        (inspector, stop) => inspector.GetActivityAsync(stop), LockLines.Of);

    private static Command Create<T>(string name, string description, Func<ConsensusInspector, CancellationToken, Task<Reading<T>>> read,
        Func<T, IEnumerable<string>> lines, Predicate<T>? isGood = null)
    {
        var json = ClusterQuery.JsonOption();
        var command = new Command(name, description) { json };
        var access = AccessOptions.Of(command);
        command.SetAction(async parsed =>
        {
            var reading = await ClusterQuery.AskAsync(access.From(parsed), (locks, stop) => read(new ConsensusInspector(locks), stop));
            Terminal.Out.Lines(parsed.GetValue(json) ? [ReadingJson.Of(reading)] : ConsensusCommands.Marked(reading, lines));
            return !reading.IsConfirmed ? ExitCodes.Unavailable : isGood?.Invoke(reading.Value) == false ? ExitCodes.Failure
                : ExitCodes.Success;
        });
        return command;
    }
}
