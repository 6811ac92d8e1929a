using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Akka.Remote.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>What a node contributes to the tokens and to the wait after its database has lost rows (rules 8 and 11).</summary>
[Trait("Tier", "gate")]
public sealed class SeatLossSpec : SeatBed
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task Tokens_should_begin_above_the_floor_of_the_wall_clock()
    {
        // An earlier day, so that a step of this machine's clock does not matter.
        var floor = BeginEpoch.FloorAt(DateTime.UtcNow.AddDays(-1) - DateTime.UnixEpoch);

        var token = await (await StartAsync()).TokenAsync();

        Assert.InRange(floor, 1, token);
    }

    [Fact]
    public async Task A_record_should_have_the_session_of_a_client_that_is_longer_than_the_nodes_own()
    {
        var replica = await StartAsync();
        await replica.TokenAsync();
        var contact = Cluster.Cluster.Get(replica.System).SelfAddress.ToString();
        var client = await StartHostAsync(TestHost.Create(akka => akka.WithRemoting("127.0.0.1", 0)
            .WithConsensus(new ConsensusOptions { ContactPoints = [contact], SessionTimeToLive = Longest })));
        await using var held = await ReplicatedLocks.Get(client.System()).Get("held").AcquireAsync(Patience);
        await UntilTheKeeperKnowsAsync(replica);

        Assert.Equal(Longest, (await LoseRowAsync(replica)).LongestSession);
    }

    [Fact]
    public async Task A_record_should_have_the_configured_session_ttl_if_the_node_knows_no_session()
    {
        var replica = await StartAsync("client.session-ttl = 5m");
        await replica.UntilVotersAsync(1);
        await UntilTheKeeperKnowsAsync(replica);

        Assert.Equal(Longest, (await LoseRowAsync(replica)).LongestSession);
    }

    [Fact]
    public async Task Lost_votes_should_mark_a_seat_as_damaged_only_if_the_group_has_kept_them()
    {
        var (replica, amnesia) = (await StartAsync(), new AmnesiaException("Another node remembers later votes."));
        await UntilIdleAsync(replica);

        replica.Consensus.Setup.MarkDamaged(amnesia);
        Assert.False(replica.Keeper.Farewell.IsDamaged);

        Assert.True((await LoseRowAsync(replica)).IsRepaired);
        replica.Consensus.Setup.MarkDamaged(amnesia);
        Assert.True(replica.Keeper.Farewell.IsDamaged);
    }

    [Fact]
    public async Task A_voter_that_alone_has_lost_votes_should_be_replaced()
    {
        var replicas = await Task.WhenAll(StartAsync(), StartAsync(), StartAsync());
        await Task.WhenAll(replicas.Select(replica => replica.UntilVotersAsync(3)));
        var last = replicas.MaxBy(replica => replica.Keeper.Opened.Result.TakenIn)!;

        // The take of a voter's seat would have challenged both others.
        await StartAsync();
        await UntilAsync(() => last.Keeper.Read(holder => holder.View.Table is { Voters.Length: 3 } table
            && table.OfVoters.All(seat => seat.AnsweredIn > holder.Seat!.TakenIn)));
        var failure = last.Consensus.Setup.MarkDamaged(new AmnesiaException("Another node remembers later votes."));

        Assert.True(last.Keeper.Farewell.IsDamaged);
        Assert.Contains("no process takes this seat again", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("default-register-acceptor")]
    [InlineData("default-acceptor")]
    [InlineData("snapshot")]
    public async Task A_voter_should_exit_if_the_tables_are_emptied_while_it_loads_its_seat(string reading)
    {
        await using (var first = await StartAsync("snapshot-interval = 1"))
        {
            await first.DecideAsync("first");
            await first.TokenAsync();
        }

        var emptied = new TaskCompletionSource();
        var delayed = Faults.DelayAsync<Statement>(
            read => reading == "snapshot" ? read is CheckSnapshots : read is ReadRows rows && rows.Stream.EndsWith($"/{reading}",
                StringComparison.Ordinal), emptied.Task);
        var replica = await StartAsync();
        var node = replica.Consensus;
        await delayed;
        Assert.False(node.JournalOpened.IsCompleted);
        Execute("BEGIN; DELETE FROM journal; DELETE FROM snapshot; COMMIT");
        emptied.SetResult();

        Assert.Contains("has lost the journal of the voter", await node.Failed.WaitAsync(Patience), StringComparison.Ordinal);
        Assert.False(node.JournalOpened.IsCompleted);
    }

    /// <summary>The keeper reads the node's status once in each step.</summary>
    private static Task UntilTheKeeperKnowsAsync(Replica replica)
    {
        return UntilAsync(() => Known() == Longest, () => $"a longest session of {Known()}");

        TimeSpan Known() => replica.Keeper.Read(holder => holder.Node.LongestSession);
    }

    private async Task<DataLoss> LoseRowAsync(Replica replica)
    {
        await ForeignRow.WriteAsync(JournalExtension.Get(replica.System).Journal);
        Execute("DELETE FROM journal WHERE persistence_id LIKE '%/role'");
        await UntilRepairedAsync(replica, () => Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%/role'") is 1L);
        return replica.Keeper.Read(holder => holder.View.Table.Loss!);
    }
}
