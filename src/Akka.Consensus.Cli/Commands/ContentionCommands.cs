using System.CommandLine;

namespace Akka.Consensus.Cli;

/// <summary>
/// <c>status</c>, <c>blockers</c> and <c>top</c>: how the group is, and why requests wait. They answer without a quorum too.
/// </summary>
internal static class ContentionCommands
{
    public static Command CreateStatus() => Create("status", "Show the group's health and recommended actions.",
        (inspector, stop) => inspector.GetSummaryAsync(stop), GroupLines.Of, summary => summary.IsHealthy);

    public static Command CreateBlockers() => Create("blockers", "List the lock holders that block others, the worst first.",
        (inspector, stop) => inspector.GetContentionAsync(stop), LockLines.Of);

    public static Command CreateTop() => Create("top", "Show contention by prefix, and recent deadlocks, lost locks and leader changes.",
        (inspector, stop) => inspector.GetActivityAsync(stop), LockLines.Of);

    public static Command Create<T>(string name, string description, Func<ConsensusInspector, CancellationToken, Task<Reading<T>>> read,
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
