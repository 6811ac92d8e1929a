using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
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
        Assert.InRange(owners.Starts.Count, 10, 30);
    });

    [Fact]
    public void A_replica_whose_workers_all_fail_should_pass_its_share_on_and_return_when_they_work() => Run(async (sim, owners) =>
    {
        await StartAsync(sim, owners, "a", "b");
        owners.Fails = (process, _) => process.Name == "c";
        Start(sim, owners, "c");
        await sim.UntilAsync("c has a share", () => owners.Starts.Exists(start => start.Process == "c"));

        await sim.UntilAsync("the others run everything", () => owners.IsBalanced(Count, "a", "b"), 90 * Second);
        await sim.AdvanceAsync(600 * Second);
        var tries = owners.Starts.Where(start => start.Process == "c").DistinctBy(start => start.Partition.Token).Count() / (Count / 3);
        Assert.InRange(tries, 3, 6);

        owners.Fails = (_, _) => false;
        await sim.UntilAsync("c is back", () => owners.IsBalanced(Count, "a", "b", "c"), 310 * Second);
    });

    [Fact]
    public void A_replica_that_may_hold_no_more_locks_should_pass_its_share_on() => ConsensusSimulation.Run(
        new() { Hocon = "akka.consensus.client.max-operations = 32" }, async sim =>
        {
            var owners = new Ownership(sim);
            await StartAsync(sim, owners, "a");
            for (var i = 0; i < 30; i++)
                await sim.Process("b").Locks.Get($"other/{i}").AcquireAsync();

            Start(sim, owners, "b");
            await sim.UntilAsync("a gives up half", () => owners.PartitionsOf("a").Count == Count / 2);

            await sim.UntilAsync("a runs everything again", () => owners.IsBalanced(Count, "a"), 40 * Second);
        });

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
        new() { Hocon = "akka.consensus.client.max-operations = 4" }, async sim =>
        {
            var (owners, commands) = (new Ownership(sim), new ConsensusCommands(sim.Process("operator").Locks));
            Assert.Equal([PartitionedWork.NoneKnown], await commands.RunAsync("partitions"));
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
