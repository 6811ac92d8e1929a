using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Akka.Persistence.Sql;
using Xunit;
using Refusal = Akka.Consensus.Replication.Wire.Refusal;

namespace Akka.Consensus.Tests.Replication;

/// <summary>With atomic commit, a copy that has lost its journal must not be mistaken for one that has seen no write.</summary>
public sealed class LostDiskSpec : TestBed
{
    [Fact(DisplayName = "A copy that has lost its disk should neither abort nor vote on a transaction in which it may have voted yes")]
    public async Task It_should_not_abort_what_it_has_forgotten()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase", voters: 2);
        await cluster[0].PutAsync("ada", "100");
        await cluster.StopAsync(1, losesMaps: true);
        cluster.StartAgain(1);
        var peer = new RoleAddress(Role.Participant, "fellow");
        var earlier = new Transaction(new TransactionId("earlier"), 1, CommitProtocol.TwoPhase, new NodeId("node-1"), [peer.Name], [], 1);
        var byPaxos = earlier with { Id = new TransactionId("other"), Protocol = CommitProtocol.PaxosCommit, Acceptors = [new("node-1")] };
        await cluster.AskCopyAsync(1, "ada");

        cluster.Copy(1).Tell(new Packet(peer, new NeedDecision(earlier)).Local());
        cluster.Copy(1).Tell(new Packet(new RoleAddress(Role.Coordinator, "node-1"), new Prepare(byPaxos, Operation.None)).Local());

        // A response to either message would have been stored before this refusal, which is the only event.
        var write = AtomicCommit.Get(cluster.System(1)).Begin(new TransactionOptions { Protocol = CommitProtocol.TwoPhase });
        write.Enlist(await cluster.Copy(1).ResolveOne(Patience), WriteOf("ada"));
        Assert.Matches("may have lost its disk", Assert.IsType<Aborted>(await write.CommitAsync(Patience)).Reason);
        Assert.Equal(1, cluster.CountEvents(1));
    }

    [Fact(DisplayName = "A node that stops should close the journal of its maps, because Windows cannot delete an open file")]
    public async Task A_node_that_stops_should_close_its_journal()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase", voters: 1);
        await cluster[0].PutAsync("ada", "100");
        Assert.True(cluster.IsJournalOpen(0));

        await cluster.StopAsync(0);

        await UntilAsync(() => !cluster.IsJournalOpen(0));
    }

    [Fact(DisplayName = "A copy that is in doubt about the first write should not report that it is empty")]
    public async Task A_copy_in_doubt_should_not_say_that_it_is_empty()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase", voters: 1);
        var system = (ExtendedActorSystem)cluster.System(0);
        var copy = await cluster.Copy(0).ResolveOne(Patience);
        using var inbox = Inbox.Create(system);
        var status = new MapMessage { Status = new StatusRequest() };
        Assert.NotNull((await copy.Ask<MapMessage>(status, Patience)).Copy);

        // Its coordinator does not exist, so it stays undecided.
        var first = new Transaction(new TransactionId("first"), 1, CommitProtocol.TwoPhase, new NodeId("node-9"),
            [ParticipantWiring.NameOf(system, copy)], [], 1);
        var prepare = new Prepare(first, Operations.Write(system, WriteOf("ada")));
        copy.Tell(new Packet(new RoleAddress(Role.Coordinator, "node-9"), prepare).Local());
        inbox.Send(copy, status);
        inbox.Send(copy, new MapMessage { Get = new GetRequest { Key = "ada", IsLatest = true } });

        Assert.Equal(Refusal.Types.Reason.Held, Assert.IsType<MapMessage>(await inbox.ReceiveAsync(Patience)).Refusal?.Reason);
    }

    [Fact(DisplayName = "A copy should answer from a snapshot only if it still has its journal")]
    public async Task A_snapshot_should_not_replace_the_journal()
    {
        var store = ConfigurationFactory.ParseString($$"""
            akka.persistence.snapshot-store {
              plugin = "akka.persistence.snapshot-store.sql"
              sql { connection-string = {{Quoted($"Data Source={Path.Combine(Folder, "snapshots.db")};Pooling=false")}}
                    provider-name = "SQLite.MS" }
            }
            """).WithFallback(SqlPersistence.DefaultConfiguration);
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase", voters: 1,
            further: "transactions.snapshot-interval = 2", config: store);
        var last = 0L;
        await UntilAsync(async () =>
        {
            last = await cluster[0].PutAsync("ada", "100");
            return cluster.IsTrimmed(0);
        });
        await cluster.StopAsync(0);
        cluster.StartAgain(0);
        await UntilAsync(async () => (await cluster.AskCopyAsync(0, "ada")).Answer.Version == last);

        await cluster.StopAsync(0, losesMaps: true);
        cluster.StartAgain(0);

        Assert.Equal(Refusal.Types.Reason.Empty, (await cluster.AskCopyAsync(0, "ada")).Refusal?.Reason);
    }

    [Fact(DisplayName = "Without a snapshot store, a copy should not need the folder of Akka's default store")]
    public async Task A_copy_should_not_need_the_default_snapshot_store()
    {
        var snapshots = Path.Combine(Folder, "snapshots");
        await using var cluster = await MapCluster.StartAsync("strategy = two-phase", voters: 1,
            config: ConfigurationFactory.ParseString($"akka.persistence.snapshot-store.local.dir = {Quoted(snapshots)}"));

        await cluster[0].PutAsync("ada", "100");

        Assert.False(Directory.Exists(snapshots));
    }

    private static MapCommand WriteOf(string key) => new() { Writes = { new MapWrite { Key = key } }, Version = 1, Copies = 1 };
}
