namespace Akka.Consensus.Chaos.Driver;

/// <summary>One instance of an actor, by its own records.</summary>
/// <param name="Process">Where it ran.</param>
/// <param name="Start">Its first record.</param>
/// <param name="Messages">When it began each message.</param>
/// <param name="End">When it stopped, or its process exited; null while it runs.</param>
internal sealed record Instance(MemberProcess Process, Started Start, IEnumerable<double> Messages, double? End)
{
    public string Actor => Start.Actor;

    /// <summary>The instances of these processes, in the order of their starts.</summary>
    public static List<Instance> In(IEnumerable<MemberProcess> processes) => [.. processes.SelectMany(In).OrderBy(i => i.Start.At)];

    private static IEnumerable<Instance> In(MemberProcess process)
    {
        var messages = process.Recorded<Began>().ToLookup(began => began.Instance, began => began.At);
        var stops = process.Recorded<Stopped>().ToDictionary(stopped => stopped.Instance, stopped => (double?)stopped.At);
        return process.Recorded<Started>().Select(start =>
            new Instance(process, start, messages[start.Instance], stops.GetValueOrDefault(start.Instance) ?? process.ExitedAt));
    }
}
