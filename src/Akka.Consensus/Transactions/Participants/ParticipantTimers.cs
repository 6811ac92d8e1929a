using Akka.Actor;
using Akka.Consensus.Core;

namespace Akka.Consensus.Transactions;

/// <summary>The timers of one incarnation's role. The actor's own belong to the application, which may cancel or replace them.</summary>
internal sealed class ParticipantTimers(IScheduler scheduler, IActorRef self)
{
    private static readonly object TickKey = new();

    private readonly Dictionary<object, (Due Due, ICancelable Timer)> _running = [];
    private TimeSpan _tickInterval;

    public void TickWithin(TimeSpan interval)
    {
        if (!_running.ContainsKey(TickKey) || interval < _tickInterval)
            Start(new Due(message: null), _tickInterval = interval);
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

        public object Key => message ?? TickKey;
    }

    private sealed class QuietDue(IMessage message) : Due(message), INotInfluenceReceiveTimeout;
}
