using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>When the hold on a process's own seat ends, and what depends on it (rules 1 and 4).</summary>
[Trait("Tier", "gate")]
public sealed class SeatHoldSpec : SeatBed
{
    [Fact]
    public async Task An_update_should_confirm_the_hold_for_the_takeover_wait_less_twice_the_clock_drift()
    {
        var replica = await StartAsync("seats.takeover-wait = 1h, client.clock-drift = 0.125");
        await replica.Keeper.Opened.WaitAsync(Patience);

        Assert.Equal(TimeSpan.FromMinutes(45), replica.Keeper.Read(holder => holder.HeldUntil - holder.View.CurrentAt));
    }

    [Fact]
    public async Task A_client_should_get_no_response_from_the_moment_at_which_the_hold_lapses()
    {
        var replica = await StartAsync("seats.takeover-wait = 5s");
        await replica.UntilVotersAsync(1);
        var (name, client) = (new ClientId("client"), new Receiver(replica.System));
        var inlet = replica.Consensus.Peers.Routes.At(((ExtendedActorSystem)replica.System).Provider.DefaultAddress, Role.Proposer);
        await UntilAsync(() => RespondsAsync(inlet, id: 1));
        var proposer = client.LastSender!;

        Faults.IsAway = true;

        // After a failure, a statement that was still under way cannot confirm the hold by itself.
        await UntilAsync(() => replica.Keeper.Read(holder => holder.Failure is not null && JournalHold.Now >= holder.HeldUntil));
        Assert.False(replica.Keeper.Hold.IsConfirmed);
        Assert.False(await RespondsAsync(proposer, id: 2));
        Faults.IsAway = false;
        await UntilAsync(() => RespondsAsync(proposer, id: 3));

        // The status needs no write, so only the hold can keep it back.
        async Task<bool> RespondsAsync(IActorRef role, long id)
        {
            await client.SendAsync(role, new Packet(RoleAddress.Client(name), new StatusQuery(name, id)));
            return client.Messages.OfType<StatusAnswer>().Any(status => status.Id == id);
        }
    }

    [Fact]
    public async Task A_lost_hold_should_stop_the_node_immediately_if_its_keeper_has_crashed()
    {
        var replica = await StartAsync();
        await UntilIdleAsync(replica);

        Faults.Observer = statement =>
        {
            if (statement is CheckSeats)
                throw new InvalidOperationException("The driver has a defect.");
        };

        Assert.Contains("The seat cannot be kept", await replica.Consensus.Failed.WaitAsync(Patience), StringComparison.Ordinal);
        Assert.False(replica.Keeper.Hold.IsConfirmed);
    }

    [Fact]
    public async Task A_running_holder_should_not_count_as_exited_on_its_own_host()
    {
        var replica = await StartAsync();
        var seat = await replica.Keeper.Opened.WaitAsync(Patience);

        using var neighbor = new ProcessFiles(Path.GetDirectoryName(replica.Keeper.Folder)!, "default", process: 2);

        Assert.Equal(replica.Keeper.Folder, neighbor.Folder);
        Assert.Empty(neighbor.FindExited([seat.Holder]));
    }
}
