using Akka.Consensus.Core.Locks;
using Akka.Consensus.Partitions;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>Many locked workers, and many partitioned workers with few partitions, in virtual time.</summary>
public sealed class SpreadWorkersSpec
{
    private const string Even = "the workers are spread evenly";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly string[] Twelve = Jobs.Names(12);

    [Fact]
    public void Locked_workers_should_be_spread_with_few_moves_and_again_after_a_rollout() => Run(async (sim, jobs) =>
    {
        await StartLockedAsync(sim, jobs, Twelve, "a", "b", "c");
        Assert.Equal("4 4 4", jobs.Shares("", "a", "b", "c"));
        Assert.Equal(12 + 6 + 4, jobs.Starts.Count);

        foreach (var (former, next) in new[] { ("a", "d"), ("b", "e"), ("c", "f") })
        {
            await StartLockedAsync(sim, jobs, Twelve, next);
            await sim.Process(former).StopAsync();
        }

        await sim.UntilAsync(Even, () => jobs.Shares("", "d", "e", "f") == "4 4 4", 10 * Second);
        await AssertIdleAsync(sim);
    });

    [Fact]
    public void A_single_locked_worker_should_stay_when_replicas_join() => Run(async (sim, jobs) =>
    {
        await StartLockedAsync(sim, jobs, ["report"], "a", "b", "c");

        Assert.Equal([("report", "a")], jobs.Starts);
    });

    [Fact]
    public void Replicas_with_different_workers_should_settle() => Run(async (sim, jobs) =>
    {
        await StartLockedAsync(sim, jobs, ["all", "ab", "ac"], "a");
        await StartLockedAsync(sim, jobs, ["all", "ab", .. Twelve], "b");
        await StartLockedAsync(sim, jobs, ["all", "ac", .. Twelve], "c");

        Assert.Equal("6 6", jobs.Shares("job", "b", "c"));
        await AssertIdleAsync(sim);
    });

    [Fact]
    public void A_lock_should_stay_while_a_replica_of_2_0_or_the_application_waits_for_it() => Run(async (sim, jobs) =>
    {
        await StartLockedAsync(sim, jobs, Twelve, "a");
        sim.Process("old").Run(old => Task.WhenAll(Twelve.Select(name =>
            old.Locks.Get(name).RunWhileHeldAsync((_, ended) => jobs.RunAsync(old, name, ended), old.Stopping))));
        await sim.AdvanceAsync(Second);
        await StartLockedAsync(sim, jobs, Twelve, "b");
        Assert.Equal(12, jobs.Starts.Count);

        await sim.Process("old").StopAsync();

        await sim.UntilAsync(Even, () => jobs.Shares("", "a", "b") == "6 6", 5 * Second);
    });

    [Fact]
    public void A_locked_worker_that_returns_should_run_once_in_each_replica() => Run(async (sim, jobs) =>
    {
        jobs.Begin = (job, _) => job != "once";

        await StartLockedAsync(sim, jobs, ["once", .. Twelve], "a", "b");

        Assert.Equal(["a", "b"], jobs.Starts.Where(start => start.Job == "once").Select(start => start.Process));
        Assert.Empty(await sim.Process("a").Locks.ListAsync("once"));
    });

    [Fact]
    public void Workers_should_rarely_be_moved_to_a_replica_where_they_throw_and_return_after_its_repair() => Run(async (sim, jobs) =>
    {
        jobs.Begin = (_, process) => process == "a" ? true : throw new IOException();
        await StartLockedAsync(sim, jobs, Jobs.Names(4), "a", "b");

        await sim.AdvanceAsync(200 * Second);
        Assert.Equal("4", jobs.Shares("", "a"));
        Assert.All(jobs.Starts.CountBy(start => start), starts => Assert.InRange(starts.Value, 1, 3));
        jobs.Begin = (_, _) => true;

        await sim.UntilAsync(Even, () => jobs.Shares("", "a", "b") == "2 2", 200 * Second);
    });

    [Fact]
    public void Locked_workers_should_run_within_five_seconds_after_an_outage() => Run(async (sim, jobs) =>
    {
        jobs.Begin = (_, _) => throw new IOException();
        jobs.StartLocked("a", Twelve);
        await sim.AdvanceAsync(45 * Second);
        Assert.Contains("'job-0' keeps throwing", WorkerProblems.Of(sim.Process("a").Locks)!.Text, StringComparison.Ordinal);

        jobs.Begin = (_, _) => true;

        await sim.UntilAsync("all run", () => jobs.Shares("", "a") == "12", 5 * Second);
        await sim.UntilAsync("health recovers", () => WorkerProblems.Of(sim.Process("a").Locks)!.Text is null, 15 * Second);
    });

    [Fact]
    public void Work_that_is_asked_to_move_should_keep_its_lock_until_it_returns() => Run(async (sim, jobs) =>
    {
        using var finished = new CancellationTokenSource(100 * Second, sim.Time);
        string[] replicas = ["a", "b"];
        foreach (var replica in replicas)
        {
            sim.Process(replica).Run(process => Task.WhenAll(Twelve.Select(name => SpreadLocks.RunAsync(process.Locks, name,
                async (_, ended, moving) =>
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, finished.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    Assert.False(ended.IsCancellationRequested);
                    await jobs.RunAsync(process, name, moving);
                }, process.Stopping))));
            await sim.AdvanceAsync(40 * Second);
        }

        Assert.Single((await sim.Process("a").Locks.ListAsync()).DistinctBy(held => held.Session));

        await sim.UntilAsync(Even, () => jobs.Shares("", "a", "b") == "6 6", 25 * Second);
    });

    [Fact]
    public void Small_partitioned_workers_should_be_spread_by_size_and_in_total() => Run(async (sim, jobs) =>
    {
        await StartSmallAsync(sim, jobs, "a", "b", "c");

        string[] sets = ["one", "two", "four", ""];
        Assert.Equal(["4 4 4", "4 4 4", "8 8 8", "21 21 22"], sets.Select(set => jobs.Shares(set, "a", "b", "c")));
        await AssertIdleAsync(sim);
    });

    [Fact]
    public void Each_step_of_an_upgrade_from_2_0_should_run_all_partitions_and_settle() => Run(async (sim, jobs) =>
    {
        List<string> replicas = ["a", "b", "c"];
        replicas.ForEach(old => Jobs.LimitSteps(sim.Process(old), _ => false));
        await StartSmallAsync(sim, jobs, [.. replicas]);

        foreach (var (former, next) in new[] { ("b", "d"), ("a", "e"), ("c", "f") })
        {
            await StartSmallAsync(sim, jobs, next);
            await sim.Process(former).StopAsync();
            replicas[replicas.IndexOf(former)] = next;
            await sim.AdvanceAsync(10 * Second);
            await AssertIdleAsync(sim);
            Assert.Equal(64, jobs.Shares("", [.. replicas]).Split(' ').Sum(int.Parse));
        }

        Assert.Equal("21 21 22", jobs.Shares("", "d", "e", "f"));
    });

    [Fact]
    public void No_job_should_have_two_owners_and_the_spread_should_be_even_after_faults() => Explore(seeds: 10, _ => true);

    [Fact]
    [Trait("Tier", "long")]
    public void That_should_hold_for_many_seeds() => Explore(seeds: 300, _ => true);

    [Theory]
    [Trait("Tier", "gate")]
    [InlineData(true)]
    [InlineData(false)]
    public void A_mutant_in_which_only_holders_or_only_standbys_step_back_should_be_caught(bool holders) => Assert.Contains(Even,
        Assert.Throws<SimulationFailedException>(() => Explore(seeds: 10, isHolder => isHolder == holders)).Message,
        StringComparison.Ordinal);

    private static void Run(Func<ConsensusSimulation, Jobs, Task> test) => ConsensusSimulation.Run(sim => test(sim, new(sim)));

    private static void Explore(int seeds, Func<bool, bool> takesStep) => ConsensusSimulation.Explore(new() { Seeds = seeds }, async sim =>
    {
        var jobs = new Jobs(sim);
        string[] replicas = ["a", "b", "c", "d"];
        foreach (var name in replicas)
        {
            sim.Process(name).Run(process =>
            {
                Jobs.LimitSteps(process, takesStep);
                return Task.WhenAll(Jobs.Names(4).Select(job => SpreadLocks.RunAsync(process.Locks, job, async (_, lost, moving) =>
                {
                    using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost, moving);
                    await jobs.RunAsync(process, job, ended.Token);
                }, process.Stopping)).Append(jobs.RunPartitionsAsync(process, Jobs.Names(4, "two"), 2)));
            });
        }

        await sim.RunWithFaultsAsync(40 * Second);
        sim.Heal();

        // By then, the sessions of crashed replicas have expired.
        await sim.AdvanceAsync(25 * Second);
        await sim.UntilAsync(Even, () => (jobs.Shares("job", replicas), jobs.Shares("two", replicas)) is ("1 1 1 1", "2 2 2 2"),
            70 * Second);
        var starts = jobs.Starts.Count;
        await sim.AdvanceAsync(10 * Second);
        Assert.Equal(starts, jobs.Starts.Count);
    });

    private static async Task StartLockedAsync(ConsensusSimulation sim, Jobs jobs, string[] names, params string[] replicas)
    {
        foreach (var replica in replicas)
        {
            jobs.StartLocked(replica, names);
            await sim.AdvanceAsync(8 * Second);
        }
    }

    private static async Task StartSmallAsync(ConsensusSimulation sim, Jobs jobs, params string[] replicas)
    {
        foreach (var replica in replicas)
        {
            sim.Process(replica).Run(process => Task.WhenAll(
                jobs.RunPartitionsAsync(process, Jobs.Names(12, "one"), 1), jobs.RunPartitionsAsync(process, Jobs.Names(6, "two"), 2),
                jobs.RunPartitionsAsync(process, Jobs.Names(6, "four"), 4), jobs.RunPartitionsAsync(process, ["seven"], 7),
                jobs.RunPartitionsAsync(process, ["five"], 5), jobs.RunPartitionsAsync(process, ["other"], 4)));
            await sim.AdvanceAsync(8 * Second);
        }
    }

    private static async Task AssertIdleAsync(ConsensusSimulation sim)
    {
        await sim.AdvanceAsync(Second);
        var before = await PositionAsync();
        await sim.AdvanceAsync(70 * Second);
        Assert.Equal(before, await PositionAsync());

        async Task<EventPosition> PositionAsync() => (await sim.Process("operator").Locks.ListEventsAsync(EventPosition.End)).UpTo;
    }
}
