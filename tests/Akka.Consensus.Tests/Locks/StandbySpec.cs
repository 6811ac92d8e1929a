using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>Clients that wait for a lock during an outage that outlasts their session.</summary>
public sealed class StandbySpec
{
    private static readonly TimeSpan Moment = TimeSpan.FromSeconds(2);

    [Fact(DisplayName = "A waiter should rejoin the queue after an outage that outlasted its session, and get the lock")]
    public void Who_waits_should_go_on_waiting_after_an_outage() => ConsensusSimulation.Run(async sim =>
    {
        var (holder, standby) = (sim.Process("holder").Locks, sim.Process("standby"));
        var held = await holder.Get("x").AcquireAsync();
        var leads = await holder.GetElection("x").CampaignAsync("holder");
        var endless = standby.Locks.Get("x").AcquireAsync();
        var limited = standby.Locks.Get("x").TryAcquireAsync(TimeSpan.FromHours(1));
        var campaign = standby.Locks.GetElection("x").CampaignAsync("standby");
        var first = await WaitingAsync(sim, holder);

        await standby.ExpireSessionAsync();

        var again = await WaitingAsync(sim, holder);
        Assert.Equal((2, 2), (first.Count, again.Except(first).Count()));
        Assert.False(endless.IsCompleted || limited.IsCompleted || campaign.IsCompleted);
        await held.ReleaseAsync();
        await leads.ResignAsync();
        await (await await Task.WhenAny(endless, limited!)).ReleaseAsync();
        await Task.WhenAll(endless, limited, campaign);
    });

    [Fact(DisplayName = "A waiter that was granted the lock during an outage and lost it unknowingly should keep waiting and get it")]
    public void Who_was_granted_the_lock_during_an_outage_should_go_on_waiting() => ConsensusSimulation.Run(async sim =>
    {
        var (holder, standby) = (sim.Process("holder").Locks, sim.Process("standby"));
        var held = await holder.Get("x").AcquireAsync();
        var waiting = standby.Locks.Get("x").AcquireAsync();
        Assert.Single(await WaitingAsync(sim, holder));

        var outage = standby.ExpireSessionAsync();
        await held.ReleaseAsync();
        await outage;

        await using var got = await waiting;
        var events = (await holder.ListEventsAsync(name: "x")).Events;
        Assert.Contains(events, e => e.Kind == LockEventKind.Lost && e.Token > held.Token && e.Token < got.Token);
    });

    [Fact(DisplayName = "A waiter should rejoin the queue after an operator has ended its session, and get the lock")]
    public void Who_waits_should_go_on_waiting_when_an_operator_has_ended_the_session() => ConsensusSimulation.Run(async sim =>
    {
        var holder = sim.Process("holder").Locks;
        var held = await holder.Get("x").AcquireAsync();
        var endless = sim.Process("standby").Locks.Get("x").AcquireAsync();
        var first = Assert.Single(await WaitingAsync(sim, holder));

        Assert.True(await holder.EndSessionAsync(first.Session.Value, "ops"));

        Assert.NotEqual(first, Assert.Single(await WaitingAsync(sim, holder)));
        await held.ReleaseAsync();
        await using var got = await endless;
    });

    [Fact(DisplayName = "A non-waiting acquire whose session ends should have an unknown outcome that can be resolved")]
    public void An_unknown_outcome_should_be_resolved() => ConsensusSimulation.Run(
        new SimulationOptions { Hocon = "akka.consensus.client.request-timeout = 5m" }, async sim =>
        {
            var process = sim.Process("a");
            await process.Locks.Get("opens the session").AcquireAsync();
            var outage = process.ExpireSessionAsync();

            var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(() => process.Locks.Get("unknown").TryAcquireAsync());
            await outage;

            Assert.Equal(RequestState.Gone, (await process.Locks.ResolveAsync(unknown.Request!.Value)).State);
        });

    private static async Task<List<RequestId>> WaitingAsync(ConsensusSimulation sim, IReplicatedLocks locks)
    {
        await sim.AdvanceAsync(Moment);
        return [.. (await locks.DescribeAsync("x")).Waiters.Select(w => w.Request)];
    }
}
