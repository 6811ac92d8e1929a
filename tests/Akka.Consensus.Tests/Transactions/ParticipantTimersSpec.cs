using Akka.Actor;
using Akka.Consensus.Transactions;
using Akka.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The ticks of a participant, on a virtual clock.</summary>
public sealed class ParticipantTimersSpec()
    : Akka.TestKit.Xunit2.TestKit("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")
{
    [Fact(DisplayName = "An entity whose transactions end quickly should get only its slow tick, however many there are")]
    public void A_busy_entity_should_get_its_slow_tick()
    {
        var (scheduler, second) = ((TestScheduler)Sys.Scheduler, TimeSpan.FromSeconds(1));
        var timers = new ParticipantTimers(scheduler, TestActor);

        for (var transaction = 0; transaction < 25; transaction++)
        {
            timers.TickWithin(second);
            timers.SlowDown(9 * second);
            scheduler.Advance(second / 2);
        }

        TestActor.Tell("end");
        Assert.True(timers.TryEnd(ExpectMsg<ParticipantTimers.Due>(Patience)));
        ExpectMsg("end", Patience);
    }
}
