using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Log;
using Akka.Consensus.Simulation.Log.Mutants;
using Xunit;

namespace Akka.Consensus.Core.Tests.Scenarios;

/// <summary>Leader changes that come faster than a session's time to live.</summary>
public sealed class ChangesOfLeaderSpec
{
    // Three nodes elect a new leader within three election timeouts. A time to live shorter than that plus the keep-alives would make the
    // test meaningless.
    private const long LongestChange = 3 * Schedule.Second;
    private const long LeastTimeToLive = 4500 * Schedule.Millisecond;

    private static readonly PlanChanges Plan = new() { Nodes = 3, Without = Enum.GetValues<Fault>(), HasUsualLimits = true };

    private static readonly List<ulong> Seeds =
        [.. Enumerable.Range(1, 100).Select(s => (ulong)s).Where(s => TimeToLive(Cluster(s, LogCores.Correct)) >= LeastTimeToLive)
            .Take(10)];

    [Fact(DisplayName = "A dead session should expire despite repeated leader changes, and its lock go to the next waiter")]
    public void Changes_of_leader_should_not_prolong_a_dead_session() => Assert.All(Outcomes(LogCores.Correct), Assert.True);

    [Fact(DisplayName = "Without idleness entries in the log, repeated leader changes should keep a dead session alive")]
    public void Without_a_word_in_the_log_they_should() => Assert.All(Outcomes(new IdlenessNotReported()), Assert.False);

    [Fact(DisplayName = "A live session should survive repeated leader changes and keep its lock")]
    public void Changes_of_leader_should_cost_no_living_session()
    {
        foreach (var seed in Seeds)
        {
            var cluster = Cluster(seed, LogCores.Correct);
            var holder = Holder(cluster);
            ChangeLeaders(cluster);

            RunUntil(cluster, 6 * (TimeToLive(cluster) + LongestChange), () => false);

            Assert.True(holder.Believes(Assert.Single(holder.Holds)), $"seed {seed}");
        }
    }

    /// <summary>For each seed, whether the waiter gets the lock of a crashed holder while the leader keeps changing.</summary>
    private static List<bool> Outcomes(LogCores cores)
    {
        var outcomes = new List<bool>();
        foreach (var seed in Seeds)
        {
            var cluster = Cluster(seed, cores);
            var holder = Holder(cluster);
            var waiter = cluster.AddClient();
            waiter.Acquire(1, "x", waits: true, timeout: null);
            RunUntil(cluster, Schedule.Second, () => false);

            holder.Crash();
            ChangeLeaders(cluster);

            outcomes.Add(RunUntil(cluster, 6 * (TimeToLive(cluster) + LongestChange), () => waiter.Holds.Count > 0));
        }

        return outcomes;
    }

    private static LogCluster Cluster(ulong seed, LogCores cores)
    {
        var cluster = LogCluster.New(new RunRequest(seed) { Changes = Plan }, cores);
        foreach (var node in cluster.World.Nodes)
            node.Start();
        return cluster;
    }

    private static long TimeToLive(LogCluster cluster) => (long)cluster.Plan.Client.SessionTimeToLive.TotalMicroseconds;

    private static ClientProcess Holder(LogCluster cluster)
    {
        var holder = cluster.AddClient();
        holder.Acquire(1, "x", waits: true, timeout: null);
        Assert.True(RunUntil(cluster, 10 * Schedule.Second, () => holder.Holds.Count > 0));
        return holder;
    }

    /// <summary>Crashes each leader after it has led for 70% of a time to live, and restarts it 1.5 s later.</summary>
    private static void ChangeLeaders(LogCluster cluster)
    {
        var since = (Leader: default(Voter), Time: 0L);
        Look();

        void Look()
        {
            var leader = cluster.Voters.Where(n => n.ProposerCore is { IsEstablished: true }).MaxBy(n => n.ProposerCore!.Proposer.Ballot);
            if (leader != since.Leader)
                since = (leader, cluster.World.Schedule.Now);
            if (leader is not null && cluster.World.Schedule.Now - since.Time >= TimeToLive(cluster) * 7 / 10)
            {
                leader.Node.Crash();
                cluster.World.Schedule.After(LongestChange / 2, leader.Node.Start);
            }

            cluster.World.Schedule.After(10 * Schedule.Millisecond, Look);
        }
    }

    private static bool RunUntil(LogCluster cluster, long time, Func<bool> condition)
    {
        var end = cluster.World.Schedule.Now + time;
        while (!condition())
        {
            if (!cluster.World.Schedule.Step(end))
                return false;
        }

        return true;
    }
}
