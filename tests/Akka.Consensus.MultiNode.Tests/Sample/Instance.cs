using System.Globalization;
using System.Text.RegularExpressions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>One instance of a singleton or an entity, by its own log lines. All processes share the machine's clock.</summary>
internal sealed partial record Instance(string Actor, long Token, DateTime Start, DateTime End, LoggedProcess Process)
{
    /// <summary>The instances of a process. One that has not logged its end lasts as long as the process.</summary>
    public static IEnumerable<Instance> In(LoggedProcess process) =>
        from record in process.Lines.Select(line => Record().Match(line)).Where(match => match.Success)
        group DateTime.Parse(record.Groups["time"].Value, CultureInfo.InvariantCulture, DateTimeStyles.RoundtripKind)
            by (Actor: record.Groups["actor"].Value, Token: long.Parse(record.Groups["token"].Value, CultureInfo.InvariantCulture))
                into times
        from life in times.Chunk(2)
        select new Instance(times.Key.Actor, times.Key.Token, life[0], life is [_, var end] ? end : process.ExitTime ?? DateTime.MaxValue,
            process);

    /// <summary>The pairs of instances that ran at once, or whose tokens went back.</summary>
    /// <param name="instances">The instances of all processes.</param>
    /// <param name="wasPaused">Whether a process was paused at a time. It cannot stop its actors then.</param>
    public static IEnumerable<string> Violations(IReadOnlyList<Instance> instances, Func<LoggedProcess, DateTime, bool> wasPaused) =>
        from earlier in instances
        from later in instances
        where earlier.Actor == later.Actor && earlier.Start < later.Start
        where (earlier.End > later.Start && !wasPaused(earlier.Process, later.Start)) || earlier.Token > later.Token
        select $"{earlier.Actor}: token {earlier.Token} until {earlier.End:O}, token {later.Token} from {later.Start:O}";

    [GeneratedRegex(@"(?<actor>\S+) (started|stopped) with token (?<token>\d+) at (?<time>\S+)")]
    private static partial Regex Record();
}
