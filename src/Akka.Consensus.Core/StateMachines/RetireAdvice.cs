using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.StateMachines;

/// <summary>Suggests deleting a state machine, but only if no member has its code. One node alone cannot know that.</summary>
internal static class RetireAdvice
{
    // A node of 2.0 ends its own report with such a sentence, whoever runs the state machine.
    private const string Start = " To delete its data instead, run ";

    public static MachineReport RemoveFrom(MachineReport report) =>
        report.Problem.IndexOf(Start, StringComparison.Ordinal) is >= 0 and var at
            ? report with { Problem = report.Problem[..at] }
            : report;

    /// <summary>Adds the advice to the recent reports about one state machine, if each member has reported that it lacks it.</summary>
    public static IEnumerable<MachineReport> AddTo(List<MachineReport> reports, Membership membership)
    {
        var isAbandoned = membership.IsKnown && membership.Members.All(member =>
            reports.Exists(r => r.Node == member.Id && r is { Condition: StateMachineCondition.Missing, Problem.Length: > 0 }));
        return isAbandoned ? reports.Select(WithAdvice) : reports;
    }

    private static MachineReport WithAdvice(MachineReport report)
    {
        var advice = $" No member runs it.{Start}`akka-consensus state-machines retire {report.Name}`.";
        return report with { Problem = PlainText.Shorten(report.Problem, MachineReport.MaxProblemLength - advice.Length) + advice };
    }
}
