using Akka.Consensus.Client;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>The lines of the commands that show the group and its state machines.</summary>
internal static class GroupLines
{
    public static IEnumerable<string> Of(GroupSummary summary) =>
    [
        summary.Health,
        .. summary.Problems,
        .. summary.Notices,
        .. summary.Downed.Select(Diagnosis.Of),
        Diagnosis.Of(summary.Contention) + (summary.Contention is { Blockers.Count: > 0 } ? " See akka-consensus blockers." : ""),
    ];

    public static IEnumerable<string> OfMembers(GroupStatus status) =>
    [
        .. Columns.Lines(
            [["ID", "ADDRESS", "STATUS", "ROLE"],
                .. status.Members.Select(m => new[] { m.Id, m.Address ?? Words.None, HealthWords.Of(m), m.Role })]),
        $"Count: {status.Members.Count} nodes",
        $"Level: {status.Level}",
        HealthWords.Tolerance(status.ToleratedFailures),
        .. SecondGroup.Problems(status.ForeignMembers),
        .. WithProblems(status) is [_, ..] names
            ? [$"State machines with problems: {string.Join(", ", names)}; see akka-consensus state-machines"]
            : Array.Empty<string>(),
    ];

    public static IEnumerable<string> OfStateMachines(GroupStatus status) =>
    [
        .. Columns.Lines(
        [
            ["NAME", "NODE", "CONDITION", "BYTES", "LIMIT", "VERSION", "IN-EFFECT"],
            .. status.StateMachines.Select(m => new[]
            {
                m.Name, m.Node, Words.Of(m.Condition), $"{m.Bytes}", Known(m.Limit), Known(m.Version), Known(m.VersionInEffect),
            }),
        ]),
        $"Count: {CountStateMachines(status)} state machines, as {status.AnsweredBy} knows them",
        .. status.StateMachines.Count > 0 && status.Members.Select(m => m.Id).Except(status.StateMachines.Select(m => m.Node)).ToList()
            is [_, ..] silent ? [$"No report from: {string.Join(", ", silent)}"] : Array.Empty<string>(),
        .. status.StateMachines.Where(m => m.Problem is not null).GroupBy(m => m.Problem, m => m.Node)
            .Select(nodes => $"Problem on {string.Join(", ", nodes)}: {nodes.Key}"),
    ];

    /// <summary>The names of the state machines that have a problem on some node.</summary>
    public static List<string> WithProblems(GroupStatus status) =>
        [.. status.StateMachines.Where(m => m.Problem is not null).Select(m => m.Name).Distinct()];

    public static int CountStateMachines(GroupStatus status) => status.StateMachines.DistinctBy(m => m.Name).Count();

    private static string Known(long number) => number == 0 ? Words.None : $"{number}";
}
