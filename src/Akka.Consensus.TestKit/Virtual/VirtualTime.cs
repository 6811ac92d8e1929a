namespace Akka.Consensus.TestKit.Virtual;

/// <summary>The clock and the timers of one life of a process. Timers do not fire during a pause, or after a crash.</summary>
internal sealed class VirtualTime(SimulationRun run, Life life) : TimeProvider
{
    /// <summary>No run gets this far: its schedule would be full.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromDays(2);

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public static long Microseconds(TimeSpan time) => (time < Never ? time : Never).Ticks / TimeSpan.TicksPerMicrosecond;

    public override DateTimeOffset GetUtcNow() =>
        run.Settings.StartTime.AddTicks(run.Idle.Now * TimeSpan.TicksPerMicrosecond) + life.Process.ClockOffset;

    public override long GetTimestamp() => life.Elapsed.Ticks;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ArgumentNullException.ThrowIfNull(callback);
        run.PeriodicTimers.Add(state);
        var timer = new Timer(life, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class Timer(Life life, Action fire) : ITimer
    {
        private long _setting;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var setting = ++_setting;
            if (_isDisposed || dueTime == Timeout.InfiniteTimeSpan)
                return !_isDisposed;
            life.SetTimer(dueTime, () =>
            {
                if (period > TimeSpan.Zero)
                    Change(period, period);
                fire();
            }, isCancelled: () => _isDisposed || setting != _setting);
            return true;
        }

        public void Dispose() => _isDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
