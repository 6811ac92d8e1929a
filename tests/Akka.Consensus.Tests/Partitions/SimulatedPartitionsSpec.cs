using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Partitions;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>Hosts with a partitioned worker, in virtual time, under one event at a time.</summary>
public sealed class SimulatedPartitionsSpec
{
    private const int Count = 20;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Only_the_partitions_of_a_replica_that_comes_or_goes_should_move() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b", "c");
        owners.Starts.Clear();

        Start(sim, owners, "d");
        await sim.UntilAsync("d has its share", () => owners.IsBalanced(Count, "a", "b", "c", "d"), Second);
        await sim.AdvanceAsync(10 * Second);
        Assert.Equal(Enumerable.Repeat("d", Count / 4), owners.Starts.Select(start => start.Process));

        var ofLeaver = owners.PartitionsOf("b");
        owners.Starts.Clear();
        await sim.Process("b").StopAsync();
        await sim.UntilAsync("the others have taken over", () => owners.IsBalanced(Count, "a", "c", "d"), Second);
        await sim.AdvanceAsync(10 * Second);
        Assert.Equal(ofLeaver, owners.Starts.Select(start => start.Partition.Index).Order());
    });

    [Fact]
    public void The_partitions_of_a_crashed_replica_should_run_within_a_second_after_its_session_has_ended() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b", "c");
        var session = sim.Process("a").Life.Clients.Locks.Client.Current.Lease!.Session;

        sim.Process("a").Crash();
        await sim.UntilAsync("the session ends", () => sim.Voters.HaveEnded(session));

        await sim.UntilAsync("the others have taken over", () => owners.IsBalanced(Count, "b", "c"), Second);
    });

    [Fact]
    public void Idle_replicas_should_write_nothing() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b", "c");
        var before = await PositionAsync();

        await sim.AdvanceAsync(60 * Second);

        Assert.Equal(before, await PositionAsync());

        async Task<Core.Locks.EventPosition> PositionAsync() =>
            (await sim.Process("a").Locks.ListEventsAsync(Core.Locks.EventPosition.End)).UpTo;
    });

    [Fact]
    public void A_worker_that_throws_should_be_restarted_and_disturb_no_other() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b");
        owners.Fails = (_, partition) => partition.Index == Count - 1;
        owners.Revoked(Count - 1);
        await ForceReleaseAsync(sim, Count - 1);
        owners.Starts.Clear();

        await sim.AdvanceAsync(300 * Second);
        owners.Fails = (_, _) => false;
        await sim.UntilAsync("it runs again", () => owners.IsBalanced(Count, "a", "b"));

        Assert.Equal(Count - 1, Assert.Single(owners.Starts.Distinct()).Partition.Index);
        Assert.InRange(owners.Starts.Count, 100, 200);
    });

    [Fact]
    public void A_shared_fault_should_degrade_health_move_nothing_and_be_over_within_five_seconds() => Run(async (sim, owners) =>
    {
        owners.Fails = (_, _) => true;
        Array.ForEach(["a", "b", "c"], name => Start(sim, owners, name));
        await sim.AdvanceAsync(5 * Second);
        var tokens = owners.Starts.Select(start => start.Partition.Token).ToHashSet();

        await sim.AdvanceAsync(120 * Second);
        Assert.StartsWith("The worker 'relays' keeps throwing IOException", ProblemsOf(sim, "a"), StringComparison.Ordinal);
        owners.Fails = (_, _) => false;
        await sim.AdvanceAsync(5 * Second);

        Assert.True(owners.IsBalanced(Count, "a", "b", "c"));
        Assert.All(owners.Starts, start => Assert.Contains(start.Partition.Token, tokens));
        await sim.UntilAsync("health recovers", () => ProblemsOf(sim, "a") is null, 15 * Second);
    });

    [Fact]
    public void All_partitions_should_run_within_five_seconds_after_the_quorum_is_back() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b", "c");
        sim.LoseQuorum();
        await sim.AdvanceAsync(45 * Second);

        sim.Heal();

        await sim.UntilAsync("all run", () => owners.IsBalanced(Count, "a", "b", "c"), 5 * Second);
    });

    [Fact]
    public void Partitions_without_an_owner_should_degrade_health_until_their_replica_has_room() => ConsensusSimulation.Run(
        new() { Hocon = "akka.consensus.client.max-operations = 32" }, async sim =>
        {
            var owners = new Ownership(sim);
            await StartAsync(sim, owners, "a");
            var others = await HoldAsync(sim, "b", 30);

            Start(sim, owners, "b");
            await sim.AdvanceAsync(5 * Second);
            Assert.Null(ProblemsOf(sim, "a"));
            await sim.AdvanceAsync(10 * Second);
            Assert.Contains("No replica owns 9 of the partitions of the worker 'relays'.", ProblemsOf(sim, "a"), StringComparison.Ordinal);
            await Task.WhenAll(others.Select(held => held.ReleaseAsync()));

            await sim.UntilAsync("all run", () => owners.IsBalanced(Count, "a", "b") && ProblemsOf(sim, "a") is null, 3 * Second);
        });

    [Fact]
    public void A_sum_that_leaves_no_room_should_be_refused_until_the_other_partitions_have_stopped() => ConsensusSimulation.Run(
        new() { Hocon = "akka.consensus.client.max-operations = 32" }, async sim =>
        {
            var locks = sim.Process("a").Locks;
            using var stop = new CancellationTokenSource();
            var first = RunAsync("first", 20, stop.Token);

            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => RunAsync("second", 3, default));
            Assert.Contains("max-operations to at least 34.", refusal.Message, StringComparison.Ordinal);
            _ = RunAsync("fits", 2, default);
            await sim.AdvanceAsync(Second);
            await HoldAsync(sim, "a", 8);
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

            Assert.False(RunAsync("second", 3, default).IsCompleted);

            Task RunAsync(string name, int count, CancellationToken token) =>
                locks.RunPartitionsAsync(name, count, (_, _) => Task.CompletedTask, token);
        });

    [Fact]
    public void A_host_should_fail_to_start_if_its_workers_exceed_a_lowered_limit()
    {
        var failure = Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Run(
            new() { Hocon = "akka.consensus.client.max-operations = 20" }, sim => StartAsync(sim, new Ownership(sim), "a")));

        Assert.Contains("need 21 locks, but they may use only 15.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rollout_should_change_the_number_of_partitions_when_the_last_former_replica_stops() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b");
        Start(sim, owners, "c", count: 7);
        await sim.Process("a").StopAsync();
        Start(sim, owners, "d", count: 7);
        await sim.AdvanceAsync(30 * Second);
        Assert.True(owners.IsBalanced(Count, "b"));

        await sim.Process("b").StopAsync();

        await sim.UntilAsync("the new number is in use", () => owners.IsBalanced(7, "c", "d"), Second);
    });

    [Fact]
    public void A_worker_that_ignores_its_cancellation_should_keep_its_partition_until_a_force_release() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a");
        var ends = 0;
        owners.TimeToEnd = () => ends++ == 0 ? 100 * Second : TimeSpan.Zero;
        Start(sim, owners, "b");
        await sim.AdvanceAsync(60 * Second);
        var stuck = Assert.Single(Enumerable.Range(0, Count).Except([.. owners.PartitionsOf("a"), .. owners.PartitionsOf("b")]));

        owners.Revoked(stuck);
        await ForceReleaseAsync(sim, stuck);

        await sim.UntilAsync("b runs it", () => owners.IsBalanced(Count, "a", "b"), Second);
    });

    [Fact]
    public void A_force_released_partition_should_run_again_even_if_its_worker_is_stuck() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a");
        owners.TimeToEnd = () => 100 * Second;
        owners.Starts.Clear();

        owners.Revoked(3);
        await ForceReleaseAsync(sim, 3);
        await sim.AdvanceAsync(10 * Second);
        Assert.Empty(owners.Starts);

        await sim.UntilAsync("it runs again", () => owners.Starts.Count == 1, 10 * Second);
    });

    [Fact]
    public void A_worker_that_returns_should_keep_its_partition_and_not_run_again() => ConsensusSimulation.Run(async sim =>
    {
        var runs = 0;
        sim.Process("a").Run(p => p.Locks.RunPartitionsAsync("relays", 3, (_, _) => Task.FromResult(++runs), p.Stopping));

        await sim.AdvanceAsync(60 * Second);

        Assert.Equal(3, runs);
        var lines = await new ConsensusCommands(sim.Process("a").Locks).RunAsync("partitions");
        Assert.Equal("Count: 1 worker, 3 partitions, 0 unowned", lines[^1]);
    });

    [Fact]
    public void The_command_should_show_the_owners_and_the_unowned_partitions() => ConsensusSimulation.Run(
        new() { Hocon = "akka.consensus.client.max-operations = 32" }, async sim =>
        {
            var (owners, commands) = (new Ownership(sim), new ConsensusCommands(sim.Process("operator").Locks));
            Assert.Equal([PartitionedWork.NoneKnown], await commands.RunAsync("partitions"));
            await HoldAsync(sim, "a", 28);
            Start(sim, owners, "a");
            await sim.AdvanceAsync(5 * Second);

            var lines = await commands.RunAsync("partitions");

            Assert.Matches(@"^relays +a +\d+ +active +3 +0-2$", lines[1]);
            Assert.Matches("^relays +- +- +unowned +17 +3-19$", lines[2]);
            Assert.Equal("Count: 1 worker, 20 partitions, 17 unowned", lines[3]);
        });

    private static void Run(Func<ConsensusSimulation, Ownership, Task> test) => ConsensusSimulation.Run(sim => test(sim, new(sim)));

    private static void Start(ConsensusSimulation sim, Ownership owners, string name, int count = Count) => sim.Process(name).RunHost(
        services => services.AddSingleton(owners).AddSingleton(sim.Process(name)).AddPartitionedWorker<Relay>("relays", count));

    private static async Task StartAsync(ConsensusSimulation sim, Ownership owners, params string[] names)
    {
        foreach (var name in names)
            Start(sim, owners, name);
        await sim.UntilAsync("all run", () => owners.IsBalanced(Count, names), 2 * Second);
        await sim.AdvanceAsync(Second);
    }

    private static string? ProblemsOf(ConsensusSimulation sim, string name) => WorkerProblems.Of(sim.Process(name).Locks)!.Text;

    private static Task<LockHandle[]> HoldAsync(ConsensusSimulation sim, string name, int count) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => sim.Process(name).Locks.Get($"other/{i}").AcquireAsync()));

    private static async Task ForceReleaseAsync(ConsensusSimulation sim, int partition)
    {
        var (locks, name) = (sim.Process("operator").Locks, $"akka.consensus.partitions/relays#{partition:D4}");
        Assert.True(await locks.ForceReleaseAsync(name, Assert.Single(await locks.ListAsync(name)).Token, "test"));
    }

    private sealed class Relay(Ownership owners, SimulatedProcess process) : IPartitionedWorker
    {
        public Task RunAsync(WorkPartition partition, CancellationToken cancellationToken) =>
            owners.WorkAsync(process, partition, cancellationToken);
    }
}
