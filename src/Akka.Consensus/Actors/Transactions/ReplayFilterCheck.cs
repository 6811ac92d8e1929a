using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Actors;

/// <summary>
/// Warns once this process hosts shards on a journal that can lose their events. Akka.Persistence.Sql has one writer id per process, so
/// Akka's replay filter takes an entity that returns for an outdated writer.
/// </summary>
internal sealed class ReplayFilterCheck(List<string> problems) : UntypedActor, IWithTimers
{
    private const string Journals = "akka.persistence.journal";

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Checks the default journal, and the others that have a database, except the voter's own.</summary>
    public static void Start(ExtendedActorSystem system)
    {
        var config = system.Settings.Config;
        var problems = (config.GetConfig(Journals)?.AsEnumerable() ?? []).Where(entry => entry.Value.IsObject())
            .Select(entry => $"{Journals}.{entry.Key}").Where(plugin => config.GetString($"{plugin}.connection-string", "") is [_, ..])
            .Except([config.GetString("akka.consensus.journal.journal-plugin-id")])
            .Append(config.GetString($"{Journals}.plugin", "")).Select(plugin => FindProblem(config, plugin)).OfType<string>().ToList();
        if (problems.Count > 0)
            system.SystemActorOf(Props.Create(() => new ReplayFilterCheck(problems)), "consensus-replay-filter");
    }

    /// <summary>Null if actors that move can use this journal plugin.</summary>
    public static string? FindProblem(Config config, string plugin)
    {
        var filter = $"{plugin}.replay-filter.mode";
        var mode = config.GetString(filter, config.GetString($"{Journals}-plugin-fallback.replay-filter.mode"));
        var isSql = config.GetString($"{plugin}.class", "").StartsWith("Akka.Persistence.Sql.", StringComparison.Ordinal);
        return !isSql || mode is "off" or "warn" ? null : "With Akka.Persistence.Sql, an entity or singleton that returns to an earlier "
            + $"node can lose acknowledged events or fail to recover, because Akka's replay filter rejects them. Set {filter} = off.";
    }

    // A region can start at any time, and Akka publishes no event for that.
    protected override void PreStart() => Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TimeSpan.FromSeconds(2));

    protected override void OnReceive(object message)
    {
        if (!AkkaSharding.TypeNames(Context.System).Any())
            return;
        Timers.CancelAll();
        problems.ForEach(problem => ParticipantProblems.Of(Context.System).Report(problem, degrades: false));
    }
}
