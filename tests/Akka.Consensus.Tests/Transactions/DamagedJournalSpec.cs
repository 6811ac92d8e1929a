using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A journal that has lost events, or has those of another participant.</summary>
public sealed class DamagedJournalSpec(TransactionNode node) : EntitySpec(node)
{
    [Fact]
    public async Task A_gap_should_be_reported()
    {
        await StoreAsync(Change(1), Change(2), Change(4));
        Node.Execute($"DELETE FROM journal WHERE persistence_id = '{Id}' AND sequence_number = 2");

        await StartAsync(Sum);

        await AssertShowsNoStateAsync();
        Assert.Matches("lacks the events 2 to 2", Problem);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_report_should_last_if_another_actor_with_that_id_recovers(bool afterAnotherReport)
    {
        await StoreAsync(Change(1), Change(2), Change(4));
        Node.Execute($"UPDATE journal SET persistence_id = 'aside-{Id}' WHERE persistence_id = '{Id}' AND sequence_number = 2");
        await StartAsync(Sum);
        await AssertShowsNoStateAsync();
        if (afterAnotherReport)
        {
            var other = System.ActorOf(Sum.PropsOf(Id));
            await AssertShowsNoStateAsync(other);
            await Node.CrashAsync(other);
        }

        Node.Execute($"UPDATE journal SET persistence_id = '{Id}' WHERE persistence_id = 'aside-{Id}'");

        Assert.Equal(7, await System.ActorOf(Sum.PropsOf(Id)).Ask<long>("balance", Patience));

        Assert.Matches("lacks the events 2 to 2", Problem);
        await AssertHealthyAsync(Sum, 7);
    }

    [Fact]
    public async Task A_replayed_commit_without_its_vote_should_be_reported()
    {
        await StoreAsync(new BranchDecided(new("lost"), Decision.Commit));

        await StartAsync(Sum);

        await AssertShowsNoStateAsync();
        Assert.Matches("commit of transaction lost, but not the vote", Problem);
    }

    [Fact]
    public async Task An_arriving_commit_without_its_vote_should_be_reported_beyond_a_restart()
    {
        await StartAsync(Sum);
        var gate = System.ActorOf(Props.Create<Gate>(Id));
        var committing = Node.Begin(new() { Protocol = CommitProtocol.TwoPhase }, (Actor, new Move("a", 1)), (gate, 1))
            .CommitAsync(Patience);
        await UntilAsync(() => Node.CountEvents(Id) == 1);
        await PeekAsync();
        await Node.CrashAsync(Actor);
        DeleteFirstEvent();
        gate.Tell(Vote.Yes);
        Assert.IsType<Committed>(await committing);
        var error = Node.ErrorAsync($"{Id} has lost its vote");

        await StartAsync(Sum);
        await error.WaitAsync(Patience);
        await StartAsync(Sum);

        await BalanceAsync();
        Assert.Matches("has lost its vote", Problem);
    }

    [Theory]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public async Task Entities_with_one_persistence_id_should_not_take_each_others_vote(CommitProtocol protocol)
    {
        // "ADA" begins as an actor that does not vote, so that it recovers after the vote of "ada".
        var starts = 0;
        var region = await StartRegionAsync($"shared-{protocol}",
            id => id == "ADA" && starts++ == 0 ? Props.Create<Gate>(Id) : Sum.PropsOf(Id));
        var silent = await region.Ask<ActorIdentity>(new ShardingEnvelope("ADA", new Identify(1)), Patience);
        var transfer = Node.Begin(new() { Protocol = protocol });
        transfer.EnlistEntity(region, "ada", new Move("a", -40));
        transfer.EnlistEntity(region, "ADA", new Move("a", 40));
        var committing = transfer.CommitAsync(Patience);
        await UntilAsync(() => Node.CountEvents(Id) > 0);

        System.Stop(silent.Subject);

        Assert.IsType<Aborted>(await committing);
        await UntilAsync(() =>
        {
            region.Tell(new ShardingEnvelope("ADA", "balance"));
            return Problem is not null;
        });
        Assert.Matches("its own persistence id", Problem);

        // Each message that is still queued would report the problem again, during a later test.
        System.Stop(region);
    }

    [Theory]
    [InlineData(CommitProtocol.TwoPhase, 0)]
    [InlineData(CommitProtocol.PaxosCommit, 10)]
    public async Task An_actor_should_not_repeat_the_vote_of_another_from_an_event_or_a_snapshot(CommitProtocol protocol, int changes)
    {
        await StartAsync(Sum);
        await BalanceAsync();
        var other = System.ActorOf(Props.Create<Gate>(Id), $"other-{Id}");
        var committing = Node.Begin(new() { Protocol = protocol }, (Actor, new Move("a", -40)), (other, new Move("a", 40)))
            .CommitAsync(TimeSpan.FromSeconds(4));
        await UntilAsync(() => Node.CountEvents(Id) > 0);
        for (var i = 0; i < changes; i++)
            await ChangeAsync(1);

        await Node.CrashAsync(other);
        System.ActorOf(Sum.PropsOf(Id), other.Path.Name);

        Assert.IsNotType<Committed>(await committing);
    }

    [Fact]
    public async Task An_entity_should_not_start_with_the_votes_of_another_of_its_region()
    {
        var (region, deposit) = (await StartRegionAsync("one id", _ => Sum.PropsOf(Id)), Node.Begin(new()));
        deposit.EnlistEntity(region, "ada", new Move("a", 100));
        Assert.IsType<Committed>(await deposit.ExecuteAsync(Patience));

        var theft = Node.Begin(new());
        theft.EnlistEntity(region, "bob", new Move("a", -100));

        Assert.Matches("refuses to start.*vote of entity:one%20id/ada", Assert.IsType<Aborted>(await theft.ExecuteAsync(Patience)).Reason);
        System.Stop(region);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entity_should_not_start_with_the_rows_of_an_id_in_another_case(bool isInSnapshot)
    {
        var (node, table) = (new TransactionNode(), isInSnapshot ? "snapshot" : "journal");
        await node.InitializeAsync();
        try
        {
            await node.System.ActorOf(Props.Create<JournalWriterActor>("ada")).Ask<string>(new PayIn("", 100), Patience);
            await Persistence.Persistence.Instance.Apply(node.System).SnapshotStoreFor("")
                .Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("ada", 1, DateTime.UtcNow), new PayIn("", 100)), Patience);
            node.Execute($"""
                PRAGMA writable_schema = on;
                UPDATE sqlite_schema SET sql = replace(sql, 'NVarChar(255)', 'TEXT COLLATE NOCASE') WHERE name = '{table}';
                """);
            node.Execute("VACUUM");

            await node.System.ActorOf(Converted.PropsOf("ADA")).WatchAsync().WaitAsync(Patience);

            Assert.Matches("ADA refuses to start. It has read the rows of 'ada'", ParticipantProblems.Of(node.System).Degrading.Single());
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_participant_with_a_new_name_should_continue()
    {
        Actor = System.ActorOf(Sum.PropsOf(Id), $"before-{Id}");
        await (await PrepareAsync("a", 40))(Vote.Yes);
        await AssertHealthyAsync(Sum, 40);
        await Node.CrashAsync(Actor);

        foreach (var name in new[] { "old", "new" })
        {
            var (region, deposit) = (await StartRegionAsync(name, _ => Sum.PropsOf(Id)), Node.Begin(new()));
            deposit.EnlistEntity(region, "ada", new Move(name, 1));
            Assert.IsType<Committed>(await deposit.ExecuteAsync(Patience));
            Assert.Null(Problem);
            await region.GracefulStop(Patience, GracefulShutdown.Instance);
        }
    }

    private Task<IActorRef> StartRegionAsync(string type, Func<string, Props> propsOf) => ClusterSharding.Get(System)
        .StartAsync(type, propsOf, ClusterShardingSettings.Create(System), HashCodeMessageExtractor.Create(1, _ => null));
}
