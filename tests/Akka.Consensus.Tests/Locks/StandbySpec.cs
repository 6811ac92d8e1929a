using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Tests.Owners;
using Xunit;

namespace Akka.Consensus.Tests.Locks;

/// <summary>Clients that wait for a lock during an outage that outlasts their session.</summary>
public sealed class StandbySpec(OwnersCluster owners) : IClassFixture<OwnersCluster>
{
    private readonly TestCluster _cluster = owners.Cluster;

    [Fact(DisplayName = "A waiter should rejoin the queue after an outage that outlasted its session, and get the lock")]
    public async Task Who_waits_should_go_on_waiting_after_an_outage()
    {
        var holder = _cluster.Client("session-ttl = 60s");
        var held = await holder.Get("standby").AcquireAsync(Patience);
        var leads = await holder.GetElection("standby").CampaignAsync("holder", Patience);
        var process = _cluster.Outsider("akka.consensus.client.session-ttl = 1s");
        var standby = ReplicatedLocks.Get(process);
        var endless = standby.Get("standby").AcquireAsync();
        var limited = standby.Get("standby").TryAcquireAsync(TimeSpan.FromHours(1));
        var campaign = standby.GetElection("standby").CampaignAsync("standby");
        await UntilAsync(async () => (await holder.DescribeAsync("standby")).Waiting == 2);
        var first = await WaitingAsync(holder);

        await OutageAsync(process, standby, held: null);

        // They are queued again, in a new session.
        await UntilAsync(async () => await WaitingAsync(holder) is { Count: 2 } waiting && waiting.All(w => !first.Contains(w)));
        Assert.False(endless.IsCompleted || limited.IsCompleted || campaign.IsCompleted);
        await held.ReleaseAsync();
        await leads.ResignAsync();
        var one = await Task.WhenAny(endless, limited!).WaitAsync(Patience);
        await (await one)!.ReleaseAsync();
        await Task.WhenAll(endless, limited, campaign).WaitAsync(Patience);
        await standby.CloseAsync(); // another test uses the same lock
    }

    [Fact(DisplayName = "A waiter that was granted the lock during an outage and lost it unknowingly should keep waiting and get it")]
    [Trait("Tier", "gate")]
    public async Task Who_was_granted_the_lock_during_an_outage_should_go_on_waiting()
    {
        var holder = _cluster.Client("session-ttl = 60s");
        var held = await holder.Get("granted").AcquireAsync(Patience);
        var process = _cluster.Outsider("akka.consensus.client.session-ttl = 10s");
        var standby = ReplicatedLocks.Get(process);
        var waiting = standby.Get("granted").AcquireAsync();
        await UntilAsync(async () => (await holder.DescribeAsync("granted")).Waiting == 1);

        await OutageAsync(process, standby, held);

        await using var got = await waiting.WaitAsync(Patience);
        var events = (await holder.ListEventsAsync(name: "granted")).Events;
        Assert.Contains(events, e => e.Kind == LockEventKind.Lost && e.Token > held.Token && e.Token < got.Token);
    }

    [Fact(DisplayName = "A waiter should rejoin the queue after an operator has ended its session, and get the lock")]
    public async Task Who_waits_should_go_on_waiting_when_an_operator_has_ended_the_session()
    {
        var holder = _cluster.Client();
        var held = await holder.Get("standby").AcquireAsync(Patience);
        var endless = _cluster.Client().Get("standby").AcquireAsync();
        await UntilAsync(async () => await WaitingAsync(holder) is { Count: 1 });
        var first = Assert.Single(await WaitingAsync(holder));

        Assert.True(await holder.EndSessionAsync(first.Session.Value, "ops", Patience));

        await UntilAsync(async () => await WaitingAsync(holder) is [var again] && again != first);
        await held.ReleaseAsync();
        await using var got = await endless.WaitAsync(Patience);
    }

    [Fact(DisplayName = "A non-waiting acquire whose session ends should have an unknown outcome that can be resolved")]
    public async Task An_unknown_outcome_should_be_resolved()
    {
        var process = _cluster.Outsider("akka.consensus.client { session-ttl = 5s, request-timeout = 5m }");
        var locks = ReplicatedLocks.Get(process);
        await locks.Get("opens the session").AcquireAsync(Patience);
        await owners.CutAsync(process);

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(() => locks.Get("unknown").TryAcquireAsync());
        await owners.HealAsync(process);

        Assert.Equal(RequestState.Gone, (await locks.ResolveAsync(unknown.Request!.Value, Patience)).State);
    }

    /// <summary>
    /// Cuts the process off until both it and the cluster consider its session ended. If a handle is passed, it is released at the start of
    /// the outage.
    /// </summary>
    private async Task OutageAsync(ActorSystem process, IReplicatedLocks standby, LockHandle? held)
    {
        var holder = ReplicatedLocks.Get(_cluster.Node(0));
        await owners.CutAsync(process);
        if (held is not null)
            await held.ReleaseAsync();
        await UntilAsync(() => Task.FromResult(standby.Session == SessionState.None));
        await UntilAsync(async () => (await holder.DescribeAsync(held?.Name ?? "standby")).Waiting == 0);
        await owners.HealAsync(process);
    }

    private static async Task<List<RequestId>> WaitingAsync(IReplicatedLocks locks) =>
        [.. (await locks.DescribeAsync("standby")).Waiters.Select(w => w.Request)];

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            try
            {
                if (await condition())
                    return;
            }
            catch (ConsensusUnavailableException)
            {
                // a busy machine
            }

            await Task.Delay(20, patience.Token);
        }
    }
}
