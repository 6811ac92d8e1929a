using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli;

/// <summary>How tables and JSON show state machines.</summary>
internal static class StateMachineRows
{
    public static void Print(GroupStatus status, LineWriter to)
    {
        TextTable.Write(to,
        [
            ["NAME", "NODE", "CONDITION", "BYTES", "LIMIT", "VERSION", "IN-EFFECT"],
            .. status.StateMachines.Select(m => new[]
            {
                m.Name, m.Node, WordOf(m.Condition), $"{m.Bytes}", Known(m.Limit), Known(m.Version), Known(m.VersionInEffect),
            }),
        ]);
        to.Line($"Count: {Count(status)} state machines, as {status.AnsweredBy} knows them");
        var silent = status.Members.Select(m => m.Id).Except(status.StateMachines.Select(m => m.Node)).ToList();
        if (status.StateMachines.Count > 0 && silent.Count > 0)
            to.Line($"No report from: {string.Join(", ", silent)}");
        to.Lines(status.StateMachines.Where(m => m.Problem is not null).GroupBy(m => m.Problem, m => m.Node)
            .Select(nodes => $"Problem on {string.Join(", ", nodes)}: {nodes.Key}"));
    }

    public static StateMachinesJson ToJson(GroupStatus status) => new(status.AnsweredBy, Count(status),
    [
        .. status.StateMachines.Select(m =>
            new StateMachineJson(m.Name, m.Node, WordOf(m.Condition), m.Problem, m.Bytes, m.Limit, m.Version, m.VersionInEffect)),
    ]);

    /// <summary>The names of the state machines that have a problem on some node.</summary>
    public static List<string> WithProblems(GroupStatus status) =>
        [.. status.StateMachines.Where(m => m.Problem is not null).Select(m => m.Name).Distinct()];

    private static int Count(GroupStatus status) => status.StateMachines.DistinctBy(m => m.Name).Count();

    private static string Known(long number) => number == 0 ? Words.None : $"{number}";

    private static string WordOf(StateMachineCondition condition) =>
        condition == StateMachineCondition.NotSaved ? "not-saved" : condition.ToString().ToLowerInvariant();
}
