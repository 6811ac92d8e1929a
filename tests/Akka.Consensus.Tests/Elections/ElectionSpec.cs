using Akka.Actor;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Locks;
using Akka.Consensus.Names;
using Akka.Consensus.TestKit;
using Akka.Consensus.Tests.Owners;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using static Akka.Consensus.LeaderChangeKind;

namespace Akka.Consensus.Tests.Elections;

/// <summary>Elections, on three voters with journals.</summary>
[Collection(OwnersCluster.Name)]
public sealed class ElectionSpec(OwnersCluster owners)
{
    [Fact(DisplayName = "Candidates should lead one at a time, in order, with increasing terms, each inheriting its predecessor's note")]
    public async Task Candidates_should_lead_one_at_a_time()
    {
        var (here, there) = (owners.First.GetElection("one"), owners.Second.GetElection("one"));
        Assert.Null(await here.GetLeaderAsync());
        await using var first = await here.CampaignAsync("a", Patience);
        Assert.Equal(("one", "a", LockState.Held, null), (first.Election, first.Value, first.State, first.Inherited));
        var second = there.CampaignAsync("b", Patience);
        await owners.WaitingAsync(ElectionName.ToLock("one"), 1);
        var third = here.CampaignAsync("c", Patience);
        await owners.WaitingAsync(ElectionName.ToLock("one"), 2);
        Assert.Equal(LeaderOf(first), await there.GetLeaderAsync());
        await Assert.ThrowsAnyAsync<TimeoutException>(() => there.CampaignAsync("d", TimeSpan.FromMilliseconds(100)));

        await first.ResignAsync("up to 17");

        Assert.Equal("up to 17", (await second).Inherited);
        Assert.True((await second).Term > first.Term);
        Assert.False(third.IsCompleted);
        Assert.True(await (await second).ConfirmAsync());
        await (await second).DisposeAsync();
        Assert.Null((await third).Inherited);
        Assert.Equal(LeaderOf(await third), await there.GetLeaderAsync());
        await (await third).ResignAsync();
        Assert.Null(await there.GetLeaderAsync());
    }

    [Fact(DisplayName = "Every observer should see the current leader, and then each change once and in order")]
    public async Task Observers_should_see_every_change()
    {
        await using var outside = new Changes(ReplicatedLocks.Get(owners.Cluster.Outsider()).GetElection("seen")
            .ObserveAsync(Consistency.Eventual));
        await using var inside = new Changes(owners.Second.GetElection("seen").ObserveAsync());
        await outside.ExpectAsync((Present, null));
        await inside.ExpectAsync((Present, null));
        var election = owners.First.GetElection("seen");
        var terms = new List<(LeaderChangeKind, ElectedLeader?)>();
        for (var i = 0; i < 10; i++)
        {
            await using var leadership = await election.CampaignAsync($"leader {i}", Patience);
            terms.AddRange([(Elected, LeaderOf(leadership)), (Resigned, null)]);
        }

        var last = await election.CampaignAsync("last", Patience);
        await using var late = new Changes(owners.Second.GetElection("seen").ObserveAsync());
        await late.ExpectAsync((Present, LeaderOf(last)));
        Assert.True(await owners.First.ForceReleaseAsync(ElectionName.ToLock("seen"), last.Term, "ops"));

        await outside.ExpectAsync([.. terms, (Elected, LeaderOf(last)), (Removed, null)]);
        await inside.ExpectAsync([.. terms, (Elected, LeaderOf(last)), (Removed, null)]);
        await late.ExpectAsync((Removed, null));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.Delay(Patience, last.Lost));
        Assert.Equal(new Loss(LossReason.Revoked, "ops"), last.Loss);
    }

    [Fact(DisplayName = "An observer should see every change of leader while another node takes over the log")]
    public async Task An_observer_should_see_every_change_while_another_node_takes_over()
    {
        await using var changes = new Changes(owners.Second.GetElection("moved").ObserveAsync());
        await changes.ExpectAsync((Present, null));
        var election = owners.First.GetElection("moved");
        var first = await election.CampaignAsync("first", Patience);
        await changes.ExpectAsync((Elected, LeaderOf(first)));
        var before = await owners.Cluster.AgreedBallotAsync();
        var next = election.CampaignAsync("next", Patience);
        await owners.WaitingAsync(ElectionName.ToLock("moved"), 1);

        var leading = Enumerable.Range(0, 3).Select(owners.Cluster.Node).Single(n => Consensus.Get(n).Settings.NodeId == before.Node);
        await leading.ActorSelection("/system/consensus").Ask<LeadershipHandedOver>(HandOverLeadership.Instance, Patience);
        await first.ResignAsync();

        await changes.ExpectAsync((Resigned, null), (Elected, LeaderOf(await next)));

        // A new ballot, not always another node: if the successor stalls, the hand-over is withdrawn and the old leader may win again.
        Assert.True(await owners.Cluster.AgreedBallotAsync() > before);
        await (await next).DisposeAsync();
    }

    [Fact(DisplayName = "A partitioned leader should lose leadership by its own clock before another is elected; observers see the loss")]
    public void A_leader_that_is_cut_off_should_know_first() => ConsensusSimulation.Run(async sim =>
    {
        var (far, near) = (sim.Process("far"), sim.Process("near").Locks.GetElection("cut"));
        var leadership = await far.Locks.GetElection("cut").CampaignAsync("far");
        await using var changes = near.ObserveAsync().GetAsyncEnumerator();
        await ExpectAsync(Present, LeaderOf(leadership));
        var isTold = false;
        leadership.Lost.Register(() => isTold = true);

        far.Isolate();

        await using var elected = await near.CampaignAsync("near");
        Assert.Equal((true, new Loss(LossReason.SessionEnded, null), null), (isTold, leadership.Loss, elected.Inherited));
        await ExpectAsync(LeaderChangeKind.Lost, null);
        await ExpectAsync(Elected, LeaderOf(elected));

        async Task ExpectAsync(LeaderChangeKind kind, ElectedLeader? leader) =>
            Assert.Equal((true, new LeaderChange(kind, leader)), (await changes.MoveNextAsync(), changes.Current));
    });

    [Fact(DisplayName = "An election's lock name should be rejected for a lock, and so should invalid election names and values")]
    public async Task What_cannot_be_used_should_be_refused()
    {
        var refusal = Assert.Throws<ArgumentException>(() => owners.First.Get(ElectionName.ToLock("x")));
        Assert.Contains("GetElection", refusal.Message, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => owners.First.GetElection(""));
        Assert.Throws<ArgumentException>(() => owners.First.GetElection(new string('x', 489)));
        Assert.Equal(new string('x', 488), owners.First.GetElection(new string('x', 488)).Name);
        await Assert.ThrowsAsync<ArgumentException>(() => owners.First.GetElection("x").CampaignAsync(new string('x', 1025)));
    }

    [Fact(DisplayName = "An observer should end when it is cancelled or its ActorSystem terminates")]
    public async Task An_observer_should_end()
    {
        var process = owners.Cluster.Outsider();
        var election = ReplicatedLocks.Get(process).GetElection("ended");
        using var cancel = new CancellationTokenSource();
        await using var cancelled = new Changes(election.ObserveAsync(cancellationToken: cancel.Token));
        await using var ended = new Changes(election.ObserveAsync());
        await cancelled.ExpectAsync((Present, null));
        await ended.ExpectAsync((Present, null));

        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(cancelled.NextAsync);
        await process.Terminate();
        await Assert.ThrowsAsync<ObjectDisposedException>(ended.NextAsync);
    }

    private static ElectedLeader LeaderOf(Leadership leadership) => new(leadership.Term, leadership.Value);
}
