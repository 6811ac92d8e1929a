using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Names;
using Akka.Consensus.Partitions;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Partitions;

/// <summary>
/// Replicas come and go, disagree on the number of partitions, and have workers that fail or end slowly, under all faults of the TestKit.
/// </summary>
public sealed class PartitionFaultsSpec
{
    private const string Balanced = "all partitions run, in even shares";
    private const int FinalCount = 10;

    private static readonly string[] Replicas = ["a", "b", "c", "d"];

    public enum Mutant
    {
        None,
        PermitsIgnoreTheCount,
        ReleaseBeforeTheWorkerHasEnded,
        SharesRoundedUp,
        SharesRoundedDown,
    }

    [Fact]
    public void No_key_should_have_two_owners_and_the_shares_should_be_even_after_the_faults() => Explore(seeds: 25, Mutant.None);

    [Fact]
    [Trait("Tier", "long")]
    public void That_should_hold_for_many_seeds() => Explore(seeds: 1000, Mutant.None);

    [Theory]
    [Trait("Tier", "gate")]
    [InlineData(Mutant.PermitsIgnoreTheCount, Ownership.OneOwner)]
    [InlineData(Mutant.ReleaseBeforeTheWorkerHasEnded, Ownership.OneOwner)]
    [InlineData(Mutant.SharesRoundedUp, Balanced)]
    [InlineData(Mutant.SharesRoundedDown, Balanced)]
    public void A_mutant_should_be_caught(Mutant mutant, string rule) =>
        Assert.Contains(rule, Assert.Throws<SimulationFailedException>(() => Explore(seeds: 25, mutant)).Message, StringComparison.Ordinal);

    private static void Explore(int seeds, Mutant mutant) => ConsensusSimulation.Explore(new() { Seeds = seeds }, async sim =>
    {
        var isCalm = false;
        var owners = new Ownership(sim)
        {
            TimeToEnd = () => TimeSpan.FromMilliseconds(sim.Random.Next(2000)),
            Fails = (_, _) => !isCalm && sim.Random.Next(10) == 0,
        };
        foreach (var name in Replicas)
        {
            sim.Process(name).Run(async process =>
            {
                while (true)
                {
                    var count = isCalm || sim.Random.Next(4) > 0 ? FinalCount : 7;
                    using var stop = new CancellationTokenSource(
                        isCalm ? Timeout.InfiniteTimeSpan : TimeSpan.FromSeconds(sim.Random.Next(1, 30)), process.Time);
                    await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(process, owners, count, mutant, stop.Token));
                }
            });
        }

        sim.Sometimes("a replica loses its partitions", () => sim.Losses > 0);
        sim.Sometimes("the other number of partitions is in use", () => owners.Starts is [.., { Partition.Count: not FinalCount }]);
        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(60));
        isCalm = true;
        sim.Heal();

        // By then, each replica has restarted for the last time, and the sessions of crashed ones have expired.
        await sim.AdvanceAsync(TimeSpan.FromSeconds(35));
        await sim.UntilAsync(Balanced, () => owners.IsBalanced(FinalCount, Replicas), TimeSpan.FromSeconds(35));
        var starts = owners.Starts.Count;
        await sim.AdvanceAsync(TimeSpan.FromSeconds(10));
        Assert.Equal(starts, owners.Starts.Count);
    });

    private static Task RunAsync(SimulatedProcess process, Ownership owners, int count, Mutant mutant, CancellationToken stop)
    {
        if (mutant == Mutant.None)
            return process.Locks.RunPartitionsAsync("relays", count, Work, stop);
        var locks = mutant == Mutant.PermitsIgnoreTheCount
            ? new FixedPermits(process.Life.Clients.Locks, count)
            : PartitionLocks.Of(process.Locks, "relays", count);
        var plan = mutant switch
        {
            Mutant.SharesRoundedUp => new EqualShares(count, replicas => (count + replicas - 1) / replicas),
            Mutant.SharesRoundedDown => new EqualShares(count, replicas => count / replicas),
            _ => new PartitionPlan(count),
        };
        return new PartitionRunner(locks, plan, Work, (_, _, _) => { }).RunAsync(stop);

        Task Work(WorkPartition partition, CancellationToken ended) => owners.WorkAsync(process, partition, ended)
            .WaitAsync(mutant == Mutant.ReleaseBeforeTheWorkerHasEnded ? ended : CancellationToken.None);
    }

    private sealed class FixedPermits(ReplicatedLocks locks, int count) : PartitionLocks(locks, new PartitionName("relays"), count)
    {
        protected override int Permits => PartitionName.PermitsFor(FinalCount);
    }

    private sealed class EqualShares(int count, Func<int, int> share) : PartitionPlan(count)
    {
        protected override int ShareOf(int rank, int replicas) => share(replicas);
    }
}
