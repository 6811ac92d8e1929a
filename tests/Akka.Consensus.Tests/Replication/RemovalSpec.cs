using Akka.Actor;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Removal, which every strategy has.</summary>
[Collection(nameof(AllMaps))]
public sealed class RemovalSpec(AllMaps cluster)
{
    [Theory(DisplayName = "A removed key should be absent at every copy, and come back with a higher version")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    [InlineData("backups")]
    [InlineData("multi-master")]
    [InlineData("two-phase")]
    [InlineData("three-phase")]
    [InlineData("paxos-commit")]
    public async Task A_removed_key_should_be_absent(string strategy)
    {
        var map = cluster.OfMember(strategy);
        var first = await map.PutAsync("gone", "1");
        for (var node = 0; node < 3; node++)
            await MapCluster.UntilReadAsync(cluster[node, strategy], "gone", "1");

        Assert.True(await map.RemoveAsync("gone", Patience));
        Assert.False(await map.RemoveAsync("gone", Patience));

        foreach (var copy in Enumerable.Range(0, 3).Select(node => cluster[node, strategy]))
            await UntilAsync(async () => (await copy.GetAsync("gone", Consistency.Eventual, Patience)).Version == 0);
        Assert.True(await map.PutAsync("gone", "2") > first);
        await MapCluster.UntilReadAsync(cluster[0, strategy], "gone", "2");
    }

    [Theory(DisplayName = "A conditional removal, alone or in a transaction, should happen only at the expected version")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    [InlineData("two-phase")]
    public async Task A_removal_should_be_conditional(string strategy)
    {
        var map = new TypedMap<int>(cluster.OfMember(strategy));
        var first = await map.PutAsync("from", 1, Patience);

        Assert.Equal(new WriteResult(false, first, "from"), await map.CompareAndRemoveAsync("from", first + 1, Patience));
        Assert.False((await map.TransactWithRemovalsAsync([new("to", 1)], [], ["from"], Patience)).IsWritten);
        var moved = await map.TransactWithRemovalsAsync([new("from", first)], [("to", 1)], ["from"], Patience);

        Assert.Equal((0, 0), await map.GetAsync("from", timeout: Patience));
        Assert.True((await map.CompareAndRemoveAsync("to", moved.Version, Patience)).IsWritten);
        Assert.True((await map.CompareAndSetAsync("from", 2, expected: 0, Patience)).IsWritten);
        Assert.False((await map.CompareAndSetAsync("from", 3, first, Patience)).IsWritten);
        await Assert.ThrowsAsync<ArgumentException>(() => map.TransactWithRemovalsAsync([], [("to", 1)], ["to"]));
    }

    [Fact(DisplayName = "With atomic commit, a writer that does not know of a removal should not repeat a version")]
    public async Task A_late_writer_should_not_repeat_a_version()
    {
        var (map, system) = (cluster[0, "two-phase"], (ExtendedActorSystem)cluster.System(0));
        var places = new CopyPlaces(system, Consensus.Get(system), "consensus-map-two-phase");
        var first = await map.PutAsync("late", "1");
        await map.RemoveAsync("late", Patience);
        var command = new MapCommand { Reads = { new MapRead { Key = "late" } }, Writes = { MapMachine.Put("late", "2") } };
        (command.Version, command.Copies) = (first, places.Nodes.Length);
        for (var node = 0; node < 3; node++)
            await cluster[node, "two-phase"].GetAsync("late", timeout: Patience); // waits until the key is no longer held

        var transaction = Akka.Consensus.Transactions.AtomicCommit.Get(system).Begin();
        foreach (var node in places.Nodes)
            transaction.Enlist(places.Find(node)!, command);

        Assert.IsType<Aborted>(await transaction.CommitAsync(Patience));
    }

    [Theory(DisplayName = "Another strategy should refuse what only Paxos has, and say so")]
    [InlineData("master-slave")]
    [InlineData("multi-master")]
    [InlineData("two-phase")]
    public async Task Another_strategy_should_have_nothing_more(string strategy)
    {
        var map = cluster[0, strategy];
        Func<Task>[] calls =
        [
            () => map.ListAsync(), () => map.IncrementAsync("a"), () => map.PutEphemeralAsync("a", default),
            () => Task.FromResult(map.WatchAsync("a")), () => Task.FromResult(map.WatchPrefixAsync("a")),
        ];

        foreach (var call in calls)
            Assert.Matches($"{strategy}.*strategy paxos", (await Assert.ThrowsAsync<NotSupportedException>(call)).Message);
    }
}
