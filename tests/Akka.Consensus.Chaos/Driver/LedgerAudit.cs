using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Checks the answers that the members' <see cref="Ledger"/>s have recorded.</summary>
/// <remarks>
/// Tokens and counts must rise from call to call, and each register must keep its value. A restore may undo the counts and registers that
/// are newer than its dump, but never lowers a token.
/// </remarks>
internal sealed class LedgerAudit(Deployment deployment)
{
    private readonly List<(double From, double To)> _undone = [];

    /// <summary>A restore has undone what happened from a moment until now. Tokens must rise all the same.</summary>
    public void Undo(double from) => _undone.Add((from, Record.Now));

    public IEnumerable<string> Losses()
    {
        var counted = deployment.Processes.SelectMany(process => process.Recorded<Counted>());
        foreach (var answers in counted.Where(answer => answer.What == Counted.Token || IsKept(answer)).GroupBy(answer => answer.What))
        {
            if (answers.CountBy(answer => answer.Value).FirstOrDefault(same => same.Value > 1) is { Value: > 0 } repeated)
                yield return $"The {answers.Key} {repeated.Key} was returned twice.";
            else if (FindFall(answers) is { } fall)
                yield return fall;
        }

        var decided = deployment.Processes.SelectMany(process => process.Recorded<Decided>()).Where(IsKept);
        foreach (var answers in decided.GroupBy(answer => answer.Register).Where(same => same.DistinctBy(a => a.Value).Count() > 1))
            yield return $"The {answers.Key} was decided twice.";
    }

    /// <summary>An answer that arrived before the call for a lower one began.</summary>
    private static string? FindFall(IEnumerable<Counted> answers)
    {
        Counted? earliest = null;
        foreach (var answer in answers.OrderByDescending(answer => answer.Value))
        {
            if (earliest is not null && earliest.At < answer.BegunAt)
                return $"The {answer.What} fell from {earliest.Value} to {answer.Value}.";
            if (earliest is null || answer.At < earliest.At)
                earliest = answer;
        }

        return null;
    }

    private bool IsKept(Record answer) => !_undone.Exists(time => answer.At > time.From && answer.At < time.To);
}
