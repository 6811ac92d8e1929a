using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Judges a run by the records of its members. Each method returns the violations.</summary>
internal sealed class Oracles(Deployment deployment, Faults faults)
{
    // A process that resumes needs a moment to notice that its leases have expired. The manual names this.
    private const double AfterPause = 1;

    // The age at which a response or a view no longer shows the present state.
    private const double Recent = 2;

    // A health check that began before an outage has ended by then.
    private const double HealthDelay = 5;

    private const string Unhealthy = "is not healthy.";

    /// <summary>Whether a line of <see cref="Unrecovered(double, string)"/> only repeats a member's health checks.</summary>
    public static bool IsAboutHealth(string missing) => missing.Contains(Unhealthy, StringComparison.Ordinal);

    /// <summary>No instance begins a message after its successor has started, and a successor's token is not lower.</summary>
    public IEnumerable<string> Overlaps()
    {
        foreach (var instances in Instance.In(deployment.Processes).GroupBy(instance => instance.Actor))
        {
            foreach (var (former, next) in instances.Zip(instances.Skip(1)))
            {
                var late = former.Messages.Count(at => at > next.Start.At && !MayHaveMissed(former.Process, next.Start.At, at));
                if (MayHaveMissed(next.Process, former.Start.At, next.Start.At) && next.Start.Token < former.Start.Token)
                    continue;
                if (late > 0)
                    yield return $"{former.Actor} on member {former.Process.Index} began {late} messages after its successor had started.";
                if (next.Start.Token > 0 && next.Start.Token < former.Start.Token)
                    yield return $"{next.Actor} started with the token {next.Start.Token}, after {former.Start.Token}.";
            }
        }
    }

    public IEnumerable<string> NeedlessExits(double since) => deployment.Processes
        .Where(process => !(faults.MayCostSeats && process.ExitCode == 1))
        .Where(process => process.IsLost && process.ExitedAt > since && !faults.SingledOut.Contains(process.Index))
        .Select(process => $"Member {process.Index} exited, although no fault had singled it out.");

    public IEnumerable<string> FalseHealth() =>
        from isolation in faults.Isolations
        from process in deployment.Processes
        where process.Index == isolation.Member
        where process.Recorded<View>().Any(view => view.Problems.Length == 0 && view.At > isolation.From + HealthDelay
            && view.At < isolation.To && !MayHaveMissed(process, isolation.From + HealthDelay, view.At))
        select $"Member {process.Index} reported that it was healthy while it was cut off.";

    /// <summary>What is missing for one whole, healthy cluster in which every member reaches every actor.</summary>
    /// <param name="since">Only responses to later requests count.</param>
    /// <param name="newShard">An entity whose shard has never run. Reaching it proves that the coordinator works.</param>
    public List<string> Unrecovered(double since, string newShard)
    {
        var running = Instance.In(deployment.Processes).FindAll(instance => instance.End is null);
        var missing = deployment.Replicas
            .SelectMany(member => Unrecovered(deployment[member], since, newShard, running), (member, what) => $"Member {member} {what}")
            .ToList();

        // The memory of entities is not durable here, so it is certain only while a process of the first start runs.
        var isRemembered = deployment.Layout.Replicas.Any(first => deployment.Processes.ElementAt(first).ExitedAt is null);
        if (isRemembered && !running.Exists(instance => instance.Actor == ActorNames.Remembered))
            missing.Add("The remembered entity runs nowhere.");
        if (deployment.Layout.HasLeases && !running.Exists(instance => instance.Actor == RecordingWorker.Name))
            missing.Add("The worker runs nowhere.");
        if (deployment.Layout.Partitions > 0 && !PartitionScenarios.IsBalanced(deployment, deployment.Replicas))
            missing.Add("The partitions do not all run in even shares.");
        return missing;
    }

    private IEnumerable<string> Unrecovered(MemberProcess process, double since, string newShard, List<Instance> running)
    {
        var replicas = deployment.Replicas;
        var voters = replicas.Count < Layout.Voters ? 1 : Layout.Voters;
        var (layout, recently) = (deployment.Layout, Math.Max(since, Record.Now - deployment.Layout.Slowdown * Recent));
        if (process.ExitedAt is not null || process.Recorded<View>().LastOrDefault() is not { } view || view.At < recently)
        {
            yield return "reports nothing.";
            yield break;
        }

        var reached = process.Recorded<Reached>().Where(r => r.SentAt > since && (r.At > recently || r.Actor == newShard));
        if (ActorNames.Probed(replicas).Append(newShard).Except(reached.Select(r => r.Actor)).ToList() is [_, ..] unreached)
            yield return $"does not reach {string.Join(", ", unreached)}.";
        if (layout.HasSeats && !process.Recorded<Decided>().Any(decided => decided.At > recently))
            yield return "does not write to the ledger.";
        if (view.Unanswered > 0)
            yield return $"waits for {view.Unanswered} new shards.";
        if (view.Up.Length != replicas.Count || view.Members != replicas.Count)
            yield return $"sees {view.Up.Length} of {view.Members} members as up and reachable.";
        else if (deployment[replicas[0]].Recorded<View>().LastOrDefault() is { } first && !first.Up.SequenceEqual(view.Up))
            yield return "disagrees with the first member about the members.";
        if (view.Watched.Except(running.Select(instance => instance.Start.Instance)).Count() is > 0 and var stopped)
            yield return $"has no Terminated for {stopped} stopped actors that it watches.";
        if (view.Problems.Length > 0)
            yield return $"{Unhealthy} {string.Join(' ', view.Problems)}";
        else if (!layout.IsPlain && (view.Voters.Count < voters || view.Voters.ContainsValue(false)))
            yield return "reports that a voter does not vote.";
    }

    /// <summary>
    /// Whether a process has just resumed from a pause that began before an event. A later pause is no excuse, because the process has run
    /// since the event. Otherwise, a series of short pauses would excuse everything.
    /// </summary>
    private bool MayHaveMissed(MemberProcess process, double eventAt, double at) =>
        faults.Pauses.Any(pause => pause.Member == process.Index && pause.From < eventAt && at < pause.To + AfterPause);
}
