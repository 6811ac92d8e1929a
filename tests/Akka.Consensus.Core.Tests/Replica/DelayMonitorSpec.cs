using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>When a lock delay ends.</summary>
public sealed class DelayMonitorSpec
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Tick = TimeSpan.FromTicks(1);
    private static readonly LockDelay Delay = Lost(7, at: 3);

    private readonly DelayMonitor _monitor = new();

    [Fact(DisplayName = "A leader should end a delay once per ballot, timed from when its node learned of it, across elections")]
    public void A_delay_should_end_when_its_time_has_passed()
    {
        Know(TimeSpan.Zero, 3, Delay);
        _monitor.Elected(Minute / 2);
        Assert.Empty(Ended(Minute - Tick));
        _monitor.Elected(Minute - Tick);
        Assert.Equal([Delay], Ended(Minute));
        Assert.Empty(Ended(2 * Minute));
        _monitor.Elected(3 * Minute);
        Assert.Equal([Delay], Ended(3 * Minute));
    }

    [Fact(DisplayName = "A delay whose end could not be proposed should be ended at the next opportunity")]
    public void A_delay_whose_end_was_not_taken_on_should_be_ended_later()
    {
        Know(TimeSpan.Zero, 3, Delay);

        _monitor.End(Minute, _ => false);

        Assert.Equal([Delay], Ended(Minute));
    }

    [Fact(DisplayName = "A restarted delay should be timed from its restart, and a finished one should not be ended")]
    public void A_delay_that_began_anew_should_be_counted_from_then()
    {
        var again = Delay with { At = new LogIndex(9) };
        Know(TimeSpan.Zero, 3, Delay, Lost(8, at: 3));
        Change(Minute / 2, 9, new DelayChange(again, IsOver: false), new DelayChange(Lost(8, at: 3), IsOver: true));

        Assert.Empty(Ended(Minute));
        Assert.Empty(Ended(3 * Minute / 2 - Tick));
        Assert.Equal([again], Ended(3 * Minute / 2));
    }

    [Fact(DisplayName = "A delay that the same entry extends should last for the longer duration")]
    public void A_delay_that_became_longer_by_the_same_entry_should_last_longer()
    {
        var longer = Delay with { Duration = 2 * Minute };
        Know(TimeSpan.Zero, 2);
        Change(TimeSpan.Zero, 3, new DelayChange(Delay, IsOver: false), new DelayChange(longer, IsOver: false));

        Assert.Empty(Ended(2 * Minute - Tick));
        Assert.Equal([longer], Ended(2 * Minute));
    }

    [Fact(DisplayName = "A learner that replays the log after a restart should not restart or revive any delay")]
    public void A_learner_that_has_restarted_should_begin_nothing_anew()
    {
        Know(TimeSpan.Zero, 2);
        Change(TimeSpan.Zero, 3, new DelayChange(Delay, IsOver: false), new DelayChange(Lost(8, at: 3), IsOver: false));
        Change(TimeSpan.Zero, 5, new DelayChange(Lost(8, at: 3), IsOver: true));

        Know(Minute / 2, 1);
        Change(Minute / 2, 3, new DelayChange(Delay, IsOver: false), new DelayChange(Lost(8, at: 3), IsOver: false));

        Assert.Equal([Delay], Ended(Minute));
    }

    [Fact(DisplayName = "A full report should drop the delays that it omits and keep the timers of the others")]
    public void The_whole_should_take_the_place_of_what_was_known()
    {
        Know(TimeSpan.Zero, 3, Delay, Lost(8, at: 3));
        Know(Minute / 2, 5, Delay, Lost(9, at: 4));

        Assert.Equal([Delay], Ended(Minute));
        Assert.Equal([Lost(9, at: 4)], Ended(3 * Minute / 2));
    }

    [Fact(DisplayName = "A tick should visit only the delays that are due, earliest first, however many there are")]
    public void A_tick_should_look_at_what_is_due()
    {
        const int many = 100_000;
        Know(TimeSpan.Zero, 3, [.. Enumerable.Range(1, many).Select(i => Lost(i, at: 3) with { Duration = Minute + i * Tick })]);

        // If a tick visited every delay, this loop would take ten billion steps.
        for (var i = 1; i <= many; i++)
            Assert.Equal(new FencingToken(i), Assert.Single(Ended(Minute + i * Tick)).Token);
    }

    private static LockDelay Lost(long token, long at) => new(new FencingToken(token), "x", Minute, new LogIndex(at));

    private void Know(TimeSpan now, long upTo, params LockDelay[] delays) =>
        _monitor.Observe(now, new Applied(new LogIndex(upTo), IsWhole: true,
            [.. delays.Select(d => new DelayChange(d, IsOver: false))]));

    private void Change(TimeSpan now, long upTo, params DelayChange[] changes) =>
        _monitor.Observe(now, new Applied(new LogIndex(upTo), IsWhole: false, [.. changes]));

    private List<LockDelay> Ended(TimeSpan now)
    {
        var ended = new List<LockDelay>();
        _monitor.End(now, delay =>
        {
            ended.Add(delay);
            return true;
        });
        return ended;
    }
}
