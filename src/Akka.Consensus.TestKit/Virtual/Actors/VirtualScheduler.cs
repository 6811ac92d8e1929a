using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Akka's scheduler on the clock of a simulated process. Akka creates it by its name, and disposes of it at the end.</summary>
internal sealed class VirtualScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log), IDisposable
{
    private bool _isDisposed;

    public Life Life { get; } = Life.Flowing!;

    public override TimeSpan MonotonicClock => Life.Elapsed;

    public override TimeSpan HighResMonotonicClock => Life.Elapsed;

    protected override DateTimeOffset TimeNow => Life.Time.GetUtcNow();

    public void Dispose() => _isDisposed = true;

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) => InternalScheduleOnce(delay, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message,
        IActorRef sender, ICancelable cancelable) =>
        InternalScheduleRepeatedly(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        InternalScheduleOnce(delay, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action,
        ICancelable cancelable) => InternalScheduleRepeatedly(initialDelay, interval, action.Run, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Life.SetTimer(delay, () =>
        {
            try
            {
                action();
            }
            catch (Exception thrown)
            {
                Life.Run.Timeline.Logged(Life.Process.Name, "A scheduled action failed.", thrown);
            }
        }, isCancelled: () => _isDisposed || cancelable?.IsCancellationRequested == true);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        InternalScheduleOnce(initialDelay, () =>
        {
            InternalScheduleRepeatedly(interval, interval, action, cancelable);
            action();
        }, cancelable);
}
