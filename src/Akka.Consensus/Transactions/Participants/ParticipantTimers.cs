using Akka.Actor;
using Akka.Consensus.Core;

namespace Akka.Consensus.Transactions;

/// <summary>The timers of one incarnation's role. The actor's own belong to the application, which may cancel or replace them.</summary>
internal sealed class ParticipantTimers(IScheduler scheduler, IActorRef self)
{
    private static readonly object TickKey = new();
    private static readonly object SlowTickKey = new();

    private readonly Dictionary<object, (Due Due, ICancelable Timer)> _running = [];
    private TimeSpan _tickInterval;

    public void TickWithin(TimeSpan interval)
    {
        if (!_running.ContainsKey(TickKey) || interval < _tickInterval)
            Start(new Due(message: null), _tickInterval = interval);
    }

    /// <summary>Most transactions end before their first tick. The slow tick is never put off, or a busy entity would get none.</summary>
    /// <param name="interval">When to tick again; null for not at all.</param>
    public void SlowDown(TimeSpan? interval)
    {
        if (_running.Remove(TickKey, out var fast))
            fast.Timer.Cancel();
        if (interval is { } delay && !_running.ContainsKey(SlowTickKey))
            Start(new SlowTick(), delay);
    }

    public void Remind(Reminder reminder) => Start(new QuietDue(reminder.Message), reminder.Delay);

    /// <returns>False if the timer was replaced, or is that of another incarnation.</returns>
    public bool TryEnd(Due due) => _running.GetValueOrDefault(due.Key).Due == due && _running.Remove(due.Key);

    public void CancelAll()
    {
        foreach (var (_, timer) in _running.Values)
            timer.Cancel();
        _running.Clear();
    }

    private void Start(Due due, TimeSpan delay)
    {
        _running.GetValueOrDefault(due.Key).Timer?.Cancel();
        _running[due.Key] = (due, scheduler.ScheduleTellOnceCancelable(delay, self, due, ActorRefs.NoSender));
    }

    /// <summary>A reminder, or without a message a tick. Ticks postpone a receive timeout while transactions are open.</summary>
    internal class Due(IMessage? message) : INoSerializationVerificationNeeded, Event.IDeadLetterSuppression
    {
        public IMessage? Message => message;

        public virtual object Key => message ?? TickKey;
    }

    private sealed class QuietDue(IMessage message) : Due(message), INotInfluenceReceiveTimeout;

    private sealed class SlowTick() : Due(message: null), INotInfluenceReceiveTimeout
    {
        public override object Key => SlowTickKey;
    }
}
