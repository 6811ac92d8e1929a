using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Akka.Consensus.Threads;

/// <summary>
/// An ActorSystem scheduler that runs on its own thread. To use it, set
/// <c>akka.scheduler.implementation = "Akka.Consensus.Threads.ThreadScheduler, Akka.Consensus"</c>. Akka's default scheduler runs on the
/// .NET thread pool, so it stalls when the application exhausts the pool, and it wakes up a hundred times a second. Thread-safe.
/// </summary>
/// <remarks>
/// The application's timers never fire early. Those of this library and of Akka's cluster and remoting run together if their interval is a
/// multiple of 250 ms, so that an idle process wakes up less often.
/// </remarks>
/// <param name="config">The configuration of the ActorSystem.</param>
/// <param name="log">Logs the exceptions that scheduled actions throw.</param>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ThreadScheduler(Config config, ILoggingAdapter log)
    : SchedulerBase(config, log), IDateTimeOffsetNowTimeProvider, IDisposable
{
    private readonly TimerThread _alarm = new("akka.scheduler",
        failure => log.Error(failure, "A scheduled action threw an exception and will not be repeated."));

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => TimerThread.Now;

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => TimerThread.Now;

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    /// <summary>
    /// Stops the scheduler and runs all pending actions immediately, as Akka's default scheduler does, because something may wait for them.
    /// </summary>
    public void Dispose()
    {
        foreach (var action in _alarm.Stop())
        {
            try
            {
                action();
            }
            catch (Exception failure)
            {
                Log.Error(failure, "A pending action threw an exception while the scheduler was stopping.");
            }
        }
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, () => Tell(receiver, message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(initialDelay, interval, () => Tell(receiver, message, sender), cancelable,
            isOnBeat: receiver is IActorRef actor && Beat.Suits(actor.Path));

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Schedule(delay, TimeSpan.Zero, action.Run, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action,
        ICancelable cancelable) =>
        Schedule(initialDelay, interval, action.Run, cancelable);

    private static void Tell(ICanTell receiver, object message, IActorRef sender)
    {
        using var scope = new InlineScope();
        receiver.Tell(message, sender);
    }

    private void Schedule(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable, bool isOnBeat = false)
    {
        if (!_alarm.Set(delay, action, interval, cancelable is null ? null : () => cancelable.IsCancellationRequested, isOnBeat))
            throw new SchedulerException("The scheduler has shut down, and accepts no more work.");
    }
}
