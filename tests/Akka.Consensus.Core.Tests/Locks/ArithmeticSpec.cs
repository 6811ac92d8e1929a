using Akka.Consensus.Core.Locks;
using Xunit;
using static Akka.Consensus.Core.Tests.Locks.TableOfLocks;

namespace Akka.Consensus.Core.Tests.Locks;

/// <summary>Extreme values of permits and durations.</summary>
public sealed class ArithmeticSpec
{
    private readonly TableOfLocks _locks = new();

    [Theory(DisplayName = "A semaphore should never grant more permits than it has, even if the requested sum overflows")]
    [InlineData(2_000_000_000, 1_500_000_000, 1_500_000_000)]
    [InlineData(int.MaxValue, int.MaxValue, int.MaxValue)]
    [InlineData(int.MaxValue, int.MaxValue, 1)]
    public void A_semaphore_should_grant_no_more_than_it_has(int permits, int first, int second)
    {
        var holder = _locks.Hold(1, Permits(first, permits));

        var waiting = _locks.Wait(2, Permits(second, permits));

        Assert.IsType<Denied>(_locks.Ask(3, Permits(second, permits) with { Waits = false }).Answer);
        _locks.Release(holder, "pool");
        Assert.Equal([waiting], _locks.Served);
    }

    [Fact(DisplayName = "A deadlock over permits should be detected, however large the counts are")]
    public void A_deadlock_over_many_permits_should_be_found()
    {
        _locks.Hold(1, Permits(1_500_000_000, 2_000_000_000, party: 1));
        _locks.Hold(2, Whole("x", party: 1));
        _locks.Wait(1, Whole("x", party: 1));

        Assert.IsType<Deadlock>(_locks.Ask(2, Permits(1_500_000_000, 2_000_000_000, party: 1)).Answer);
    }

    [Fact(DisplayName = "A delay that is negative or longer than a day should be refused without granting the lock")]
    public void A_delay_of_more_than_a_day_should_be_refused()
    {
        Assert.IsType<BadName>(_locks.Ask(1, Whole() with { Delay = TimeSpan.FromDays(1) + TimeSpan.FromTicks(1) }).Answer);
        Assert.IsType<BadName>(_locks.Ask(1, Whole() with { Delay = TimeSpan.MaxValue }).Answer);
        Assert.IsType<BadName>(_locks.Ask(1, Whole() with { Delay = TimeSpan.MinValue }).Answer);

        Assert.Equal(0, _locks.Table.Count);
        _locks.Hold(1, Whole() with { Delay = TimeSpan.FromDays(1) });
    }

    [Fact(DisplayName = "A leader should tolerate any delay in the log, and never end an infinite one")]
    public void A_leader_should_live_with_any_delay()
    {
        var monitor = new DelayMonitor();
        var endless = new LockDelay(new FencingToken(1), "x", TimeSpan.MaxValue, new LogIndex(1));
        var over = new LockDelay(new FencingToken(2), "y", TimeSpan.MinValue, new LogIndex(1));

        monitor.Observe(TimeSpan.FromDays(100), new Applied(new LogIndex(1), IsWhole: true,
            [new DelayChange(endless, IsOver: false), new DelayChange(over, IsOver: false)]));
        monitor.Elected(TimeSpan.FromDays(101));

        var ended = new List<LockDelay>();
        monitor.End(TimeSpan.FromDays(102), delay =>
        {
            ended.Add(delay);
            return true;
        });
        Assert.Equal([over], ended);
    }
}
