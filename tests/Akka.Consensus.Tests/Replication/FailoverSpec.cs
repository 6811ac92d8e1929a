using System.Security.Cryptography;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Replication.Primary;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Transactions;
using Xunit;
using Refusal = Akka.Consensus.Replication.Wire.Refusal;

namespace Akka.Consensus.Tests.Replication;

/// <summary>The loss of the most important node, and how an operator recovers from it.</summary>
[Trait("Tier", "gate")]
public sealed class FailoverSpec
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1);

    [Fact(DisplayName = "With Paxos, a map should stay readable and writable after the loss of any node, without an operator")]
    public async Task Paxos_should_go_on()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos");
        for (var lost = 0; lost < 3; lost++)
        {
            await cluster[lost].PutAsync("ada", $"{lost}");
            await cluster.StopAsync(lost);
            var other = cluster[(lost + 1) % 3];

            Assert.Equal($"{lost}", (await other.GetAsync("ada", timeout: Patience)).Text());
            await other.PutAsync("ada", "after");
            cluster.StartAgain(lost);
        }
    }

    [Fact(DisplayName = "Slaves should serve reads without a master, a promoted slave should take writes, and the old master follow it")]
    public async Task A_slave_should_be_promoted()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = master-slave", canBeCut: true);
        await MapCluster.UntilShippedAsync(cluster[0], await cluster[0].PutAsync("ada", "shipped"));
        for (var slave = 1; slave < 3; slave++)
            await MapCluster.UntilReadAsync(cluster[slave], "ada", "shipped");

        await cluster.CutAsync(0);
        await cluster[0].PutAsync("ada", "not shipped");
        await cluster[0].PutAsync("bob", "not shipped");
        Assert.Equal("shipped", (await cluster[1].GetAsync("ada", Consistency.Eventual)).Text());
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => cluster[1].GetAsync("ada", timeout: Short));
        await Assert.ThrowsAnyAsync<Exception>(() => cluster[1].PutAsync("ada", default, timeout: Short));

        await cluster[1].PromoteAsync("node-2", Patience);
        var after = await cluster[2].PutAsync("ada", "after");
        await cluster.HealAsync(0);

        await MapCluster.UntilShippedAsync(cluster[2], after);
        await MapCluster.UntilReadAsync(cluster[0], "ada", "after");
        await MapCluster.UntilReadAsync(cluster[0], "bob", "");
        Assert.Equal([("ada", "not shipped", "node-1"), ("bob", "not shipped", "node-1")],
            from write in await cluster[2].ListDiscardedAsync(Patience) select (write.Key, TextOf(write), write.Node));
        await cluster[0].PutAsync("ada", "by the old master's clients");
        Assert.Equal("node-2", Assert.Single(await cluster[0].ListCopiesAsync(Patience), c => c.Serves).Node);
    }

    [Fact(DisplayName = "A master that has lost its disk should not serve an empty map, but get its copy from the promoted node")]
    public async Task A_master_without_memory_should_not_serve()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = master-slave");
        await MapCluster.UntilShippedAsync(cluster[0], await cluster[0].PutAsync("ada", "100"));

        await cluster.StopAsync(0, losesMaps: true);
        cluster.StartAgain(0);
        await Assert.ThrowsAnyAsync<TimeoutException>(() => cluster[0].GetAsync("ada", timeout: Short));

        // A promotion is sent only once, and the restarted node may not reach the others yet.
        await UntilAsync(async () => (await cluster[0].ListCopiesAsync()).All(c => c.Node == "node-1" || !c.IsSilent));
        await Assert.ThrowsAsync<InvalidOperationException>(() => cluster[0].PromoteAsync("node-1", Patience));
        await cluster[0].PromoteAsync("node-3", Patience);

        await MapCluster.UntilReadAsync(cluster[0], "ada", "100");
        Assert.Empty(await cluster[0].ListDiscardedAsync(Patience));
    }

    [Fact(DisplayName = "After the serving node loses its disk, an operator should be able to restore the last backup")]
    public async Task The_last_backup_should_be_restored()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = backups, backup-interval = 200ms");
        var large = new byte[10_000];
        for (var i = 0; i < 30; i++)
            await cluster[1].PutAsync($"account-{i}", large, timeout: Patience);
        var last = await cluster[1].PutAsync("ada", "100");
        await UntilAsync(async () => (await cluster[1].ListCopiesAsync()).All(c => c.Position == last));

        await cluster.StopAsync(0, losesMaps: true);
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => cluster[1].GetAsync("ada", Consistency.Eventual, timeout: Short));
        await cluster[1].PromoteAsync("node-2", Patience);

        Assert.Equal("100", (await cluster[2].GetAsync("ada", timeout: Patience)).Text());
        Assert.Equal(large.Length, (await cluster[2].GetAsync("account-29", timeout: Patience)).Value.Length);
        cluster.StartAgain(0);
        await UntilAsync(async () =>
            (await cluster[1].ListCopiesAsync()).Select(c => (c.IsSilent, c.Position)).Distinct().Count() == 1);
    }

    [Fact(DisplayName = "Both sides of a partition should accept writes, then converge and list the discarded writes")]
    public async Task Both_sides_should_take_writes()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", canBeCut: true);
        await cluster[0].PutAsync("ada", "before");
        for (var node = 1; node < 3; node++)
            await MapCluster.UntilReadAsync(cluster[node], "ada", "before");

        // A write that timed out must not make the node switch away from its own copy.
        using (cluster.HoldJournal(0))
            await Assert.ThrowsAsync<OutcomeUnknownException>(() => cluster[0].PutAsync("slow", default, Short / 10));

        await cluster.CutAsync(0);
        await cluster[0].PutAsync("ada", "alone");
        await cluster[0].PutAsync("bob", "alone");
        await Task.WhenAll(Enumerable.Range(0, 50).Select(i => cluster[0].PutAsync($"large-{i}", new string('x', 10_000))));
        await cluster[1].PutAsync("ada", "of two");
        await MapCluster.UntilReadAsync(cluster[2], "ada", "of two");
        Assert.Equal("alone", (await cluster[0].GetAsync("ada", Consistency.Eventual)).Text());
        await cluster.HealAsync(0);

        for (var node = 0; node < 3; node++)
        {
            await MapCluster.UntilReadAsync(cluster[node], "ada", "of two");
            await MapCluster.UntilReadAsync(cluster[node], "bob", "alone");
            for (var i = 0; i < 50; i++)
                await MapCluster.UntilReadAsync(cluster[node], $"large-{i}", new string('x', 10_000));
        }

        var lost = Assert.Single(await cluster[2].ListDiscardedAsync(Patience));
        Assert.Equal(("ada", "alone", "node-1"), (lost.Key, TextOf(lost), lost.Node));
    }

    [Fact(DisplayName = "With several masters, a copy should get the writes that it has missed while its node stayed reachable")]
    public async Task A_copy_should_get_what_it_has_missed()
    {
        const int keys = 12; // more than gossip can carry
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", voters: 2,
            further: "restart { min-backoff = 2s, max-backoff = 2s }");
        var system = (ExtendedActorSystem)cluster.System(1);
        await UntilAsync(() => Task.FromResult(
            Cluster.Cluster.Get(cluster.System(0)).State.Members.Count(m => m.Status == Cluster.MemberStatus.Up) == 2));
        await cluster[0].PutAsync("ada", "100");
        await MapCluster.UntilReadAsync(cluster[1], "ada", "100");
        var copy = await system.ActorSelection($"/system/{MapCluster.CopyName}/copy").ResolveOne(Patience);

        await copy.GracefulStop(Patience);
        await Task.WhenAll(Enumerable.Range(0, keys).Select(i =>
            cluster[0].PutAsync($"large-{i}", RandomNumberGenerator.GetBytes(16 * 1024), Patience)));

        var client = new CopyClient(new CopyPlaces(system, Consensus.Get(system), MapCluster.CopyName), Short);
        for (var i = 0; i < keys; i++)
        {
            var question = new MapMessage { Get = new GetRequest { Key = $"large-{i}" } };
            await UntilAsync(async () => await client.AskAsync("node-2", question, Short, default) is { Answer.Version: > 0 });
        }
    }

    [Fact(DisplayName = "With several masters, a node that has an id but no copy should write to another copy when one is silent")]
    public async Task A_node_without_a_copy_should_fail_over()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master");
        var system = (ExtendedActorSystem)cluster.System(1);
        var joined = ConsensusSettings.Create(ConfigurationFactory.ParseString("akka.consensus { node-id = node-4, join = on }")
            .WithFallback(system.Settings.Config));
        var places = new CopyPlaces(system, Consensus.Get(system), MapCluster.CopyName);
        var map = new MultiMasterMap(new MapSettings("accounts", Strategies.MultiMaster, "", Short), joined, places);
        await UntilAsync(() => Task.FromResult(places.Find("node-1") is not null));
        await cluster.StopAsync(0);

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => map.PutAsync("ada", default, Short / 10));

        await map.PutAsync("ada", "60");
    }

    [Theory(DisplayName = "Acknowledged writes should survive when all nodes are killed")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    [InlineData("backups")]
    [InlineData("multi-master")]
    [InlineData("three-phase")]
    public async Task A_map_should_survive_all_its_nodes(string strategy)
    {
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}");
        for (var i = 0; i < 20; i++)
            await cluster[0].PutAsync($"account-{i}", $"{i}");

        for (var node = 0; node < 3; node++)
            await cluster.StopAsync(node);
        for (var node = 0; node < 3; node++)
            cluster.StartAgain(node);

        for (var i = 0; i < 20; i++)
            await MapCluster.UntilReadAsync(cluster[0], $"account-{i}", $"{i}");
    }

    [Theory(DisplayName = "With one copy down, atomic commit should refuse writes and serve the latest value")]
    [InlineData("two-phase")]
    [InlineData("paxos-commit")]
    public async Task Without_one_copy_writes_should_be_refused(string strategy)
    {
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}");
        await cluster[0].PutAsync("ada", "100");
        await cluster.StopAsync(2);

        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => cluster[0].PutAsync("ada", Texts.Bytes("0"), timeout: Short));
        Assert.Equal("100", (await cluster[1].GetAsync("ada", timeout: Patience)).Text());

        cluster.StartAgain(2);
        await cluster[1].PutAsync("ada", "60");
        Assert.Equal("60", (await cluster[2].GetAsync("ada", timeout: Patience)).Text());
    }

    [Fact(DisplayName = "With atomic commit, a copy that has lost its disk should not answer from an empty map")]
    public async Task A_copy_without_memory_should_not_answer()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase");
        await cluster[0].PutAsync("ada", "100");
        await cluster.StopAsync(2, losesMaps: true);
        cluster.StartAgain(2);

        var answer = await cluster.AskCopyAsync(2, "ada");

        Assert.Equal(Refusal.Types.Reason.Empty, answer.Refusal?.Reason);
        Assert.Equal("100", (await cluster[2].GetAsync("ada", timeout: Patience)).Text());
    }

    [Fact(DisplayName = "With atomic commit, a write that leaves out a copy should be refused")]
    public async Task A_write_to_some_copies_should_be_refused()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase");
        await cluster[0].PutAsync("ada", "100");
        var copy = await cluster.Copy(0).ResolveOne(Patience);
        var transaction = AtomicCommit.Get(cluster.System(0)).Begin();
        transaction.Enlist(copy, new MapCommand { Writes = { new MapWrite { Key = "bob" } }, Version = 1, Copies = 1 });

        Assert.Matches("knows 1 of the 3 copies", Assert.IsType<Aborted>(await transaction.CommitAsync(Patience)).Reason);
    }

    [Fact(DisplayName = "A copy that was promoted while it was behind should not claim the writes that it lacks")]
    public void A_copy_should_not_claim_writes_that_it_lacks()
    {
        Epoch[] epochs = [new(), new() { Number = 65, After = 100 }, new() { Number = 130, After = 70 }];

        Assert.True(Positions.Contains([.. epochs], Positions.Next(130, 70), 70));
        Assert.False(Positions.Contains([.. epochs], Positions.Next(130, 70), 71));
    }

    [Fact(DisplayName = "With several masters, an old value that a checkpoint stored late should not undo a write")]
    public async Task An_old_value_should_not_undo_a_write()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", voters: 1);
        await cluster[0].PutAsync("ada", "old");
        await cluster[0].PutAsync("ada", "new");
        await cluster.StopAsync(0);

        cluster.Execute(0, "UPDATE journal SET sequence_number = 3, ordering = 3 WHERE sequence_number = 1");
        cluster.StartAgain(0);

        Assert.Equal("new", (await cluster[0].GetAsync("ada", Consistency.Eventual, Patience)).Text());
    }

    [Theory(DisplayName = "The journal should not grow with the number of writes")]
    [InlineData("master-slave")]
    [InlineData("multi-master")]
    [Trait("Tier", "long")]
    public async Task The_journal_should_not_grow(string strategy)
    {
        const int writers = 100;
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}");
        async Task WriteAsync(int writer)
        {
            for (var i = 0; i < 110; i++)
                await cluster[0].PutAsync($"account-{writer}", $"{i}");
        }

        await Task.WhenAll(Enumerable.Range(0, writers).Select(WriteAsync));

        await UntilAsync(() => Task.FromResult(cluster.CountEvents(0) < 5000));
        await cluster.StopAsync(0);
        cluster.StartAgain(0);
        for (var i = 0; i < writers; i++)
            await MapCluster.UntilReadAsync(cluster[0], $"account-{i}", "109");
    }

    [Fact(DisplayName = "The journal of a backup should be trimmed after a few copies of a map with many keys")]
    public async Task The_journal_of_a_backup_should_not_grow()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = backups, backup-interval = 10ms", voters: 2);
        var last = 0L;
        foreach (var keys in Enumerable.Range(0, 11_000).Chunk(1000))
            last = (await cluster[0].TransactAsync([], [.. keys.Select(k => new KeyValue($"{k}", default))], Patience)).Version;
        await MapCluster.UntilShippedAsync(cluster[0], last);

        await UntilAsync(() => Task.FromResult(cluster.IsTrimmed(1)));

        await cluster.StopAsync(0);
        await cluster.StopAsync(1);
        cluster.StartAgain(1);
        await cluster[1].PromoteAsync("node-2", Patience);
        Assert.Equal(last, (await cluster[1].GetAsync("10999", timeout: Patience)).Version);
    }

    private static string TextOf(DiscardedWrite write) => System.Text.Encoding.UTF8.GetString(write.Value.Span);
}
