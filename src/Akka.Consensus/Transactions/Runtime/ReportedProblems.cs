using System.Collections.Concurrent;
using Akka.Consensus.Actors;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// The problems with transactions that the cluster's members have reported to this node lately. So a status needs no query of all members.
/// Thread-safe.
/// </summary>
internal sealed class ReportedProblems
{
    /// <summary>The limit of a text on the wire.</summary>
    public const int MaxLength = 1024;

    /// <summary>A member repeats its report at least this often.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private const int MaxShown = 8;

    private readonly ConcurrentDictionary<string, Report> _reports = new();

    /// <summary>The first problem of each member comes before the second of any, and notices come last.</summary>
    public IReadOnlyList<string> Recent => _reports.IsEmpty ? [] :
    [
        .. _reports.Values.Where(report => report.IsRecent).SelectMany(report => report.Problems.Index())
            .OrderBy(problem => (ParticipantProblems.IsNotice(problem.Item), problem.Index))
            .Select(problem => problem.Item).Take(MaxShown).Order(StringComparer.Ordinal),
    ];

    /// <summary>Replaces the report of a process.</summary>
    public void Update(string process, IReadOnlyList<string> problems)
    {
        foreach (var old in _reports.Where(report => !report.Value.IsRecent))
            _reports.TryRemove(old);
        if (problems.Count == 0)
            _reports.TryRemove(process, out _);
        else
            _reports[process] = new Report(problems, Clock.Now);
    }

    private sealed record Report(IReadOnlyList<string> Problems, TimeSpan At)
    {
        public bool IsRecent => Clock.Now - At < 3 * Interval;
    }
}
