using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The steps of one start or failover. Each is printed with the cores that were busy since the previous step.</summary>
/// <remarks>Create it before the event, because it samples the load.</remarks>
internal sealed class Timeline(Deployment deployment) : IDisposable
{
    // With less than one busy core, nothing ran for a part of the step. Above that, a wait can still hide behind other work.
    private const double Computing = 1;

    private readonly List<(double At, string Name)> _steps = [];
    private readonly ProcessorLoad _load = new(deployment.Processes);

    /// <summary>The time of the event.</summary>
    public double Since { get; set; }

    /// <summary>Adds a step, unless it has not happened.</summary>
    public void Add(string name, double? at)
    {
        if (at is { } time && double.IsFinite(time))
            _steps.Add((time, name));
    }

    /// <param name="title">What happened at the time zero.</param>
    /// <param name="responses">When each actor has first responded.</param>
    public void Print(string title, Dictionary<string, double> responses)
    {
        AddRecorded(responses);
        Deployment.Say($"Timeline of {title}:");
        var previous = Since;
        foreach (var (at, name) in _steps.Where(step => step.At <= responses.Values.Max()).OrderBy(step => step.At))
        {
            var cores = _load.CoresBetween(previous, at);
            var activity = cores < Computing ? "waits" : "computes";
            Console.WriteLine($"  {at - Since,6:0.00} s {at - previous,7:+0.00} s  {activity,-8} ({cores:0.0} cores)  until {name}");
            previous = at;
        }
    }

    public void Dispose() => _load.Dispose();

    private void AddRecorded(Dictionary<string, double> responses)
    {
        Add("the last ActorSystem has started", TimesOf(Milestone.SystemStarted).Max());
        if (!TimesOf(Milestone.Removed).Any())
        {
            Add("the last node has read its journal", TimesOf(Milestone.JournalRead).Max());
            Add("the group exists", TimesOf(Milestone.VotersKnown).Min());
            Add("the group has a leader", TimesOf(Milestone.QuorumFound).Min());
        }

        Add("the first new member is up", TimesOf(Milestone.Up).Min());
        Add("the last new member is up", TimesOf(Milestone.Up).Order().Skip(1).Max());
        Add("the member is downed", TimesOf(Milestone.Downed).Min());
        Add("the member is removed", TimesOf(Milestone.Removed).Min());
        Add("all members know of the removal", TimesOf(Milestone.Removed).Max());
        Add("the coordinator has its state", TimesOf(Milestone.CoordinatorActive).Min());

        var starts = Recorded<Started>().Where(start => responses.ContainsKey(start.Actor)).OrderBy(start => start.At)
            .DistinctBy(start => start.Actor).ToList();
        var shards = starts.FindAll(start => start.Actor != ActorNames.Singleton);
        var hasStarted = deployment.Layout.HasLeases ? "has its lease" : "has started";
        Add($"the singleton {hasStarted}", starts.Find(start => start.Actor == ActorNames.Singleton)?.At);
        Add("the singleton responds", responses[ActorNames.Singleton]);
        Add($"the first of {shards.Count} shards {hasStarted}", shards.FirstOrDefault()?.At);
        Add("the first of them responds", shards.Min(shard => (double?)responses[shard.Actor]));
        Add("the last shard responds", responses.Where(response => response.Key != ActorNames.Singleton).Max(response => response.Value));
    }

    private IEnumerable<double?> TimesOf(Milestone milestone) =>
        Recorded<Passed>().Where(passed => passed.Milestone == milestone).Select(passed => (double?)passed.At);

    private IEnumerable<T> Recorded<T>()
        where T : Record => deployment.Processes.SelectMany(process => process.Recorded<T>()).Where(record => record.At > Since);
}
