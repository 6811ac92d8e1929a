using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Fences an instance of a participant whose events are pruned. A successor's first event has this instance's next sequence number, and
/// stops it until that event is deleted. So the instance fails long before that, unless it has learned since that it has no successor:
/// from a write of its own, or while it is idle, from a read.
/// </summary>
internal sealed class JournalLease
{
    // An idle instance can miss two reads.
    private const int ReadsPerLease = 4;

    private readonly IActorRef _self;
    private readonly Eventsourced _actor;
    private readonly TimeProvider _time;
    private ITimer? _timer;

    // No successor had written at this moment. The first one precedes the recovery.
    private Moment _confirmed;

    public JournalLease(IActorContext context, Eventsourced actor, TimeSpan retention)
    {
        (_self, _actor) = (context.Self, actor);
        _time = context.System.Settings.Setup.Get<PruningClockSetup>().Value?.Time ?? TimeProvider.System;
        Pruning = new JournalPruning(retention);
        _confirmed = Now;
    }

    public JournalPruning Pruning { get; }

    /// <summary>The last durable event, and the present time.</summary>
    public PruningMark Mark => new(_actor.LastSequenceNr, _time.GetUtcNow() - DateTimeOffset.UnixEpoch);

    private Moment Now => new(_time.GetTimestamp(), _time.GetUtcNow());

    private TimeSpan ReadInterval => Pruning.Lease / ReadsPerLease;

    // The monotonic clock may stand still while a host is suspended, and the wall clock may be set back.
    private TimeSpan Age => TimeSpan.FromTicks(
        Math.Max(_time.GetElapsedTime(_confirmed.Timestamp).Ticks, (_time.GetUtcNow() - _confirmed.WallClock).Ticks));

    /// <summary>Call it when the recovery has ended.</summary>
    public void Start()
    {
        Require();
        ScheduleRead();
    }

    /// <summary>Call it before a write, with the action that follows the write.</summary>
    /// <returns>The action to run in its place. It fails if the write has taken so long that it may have replaced a deleted row.</returns>
    public Action Guard(Action written)
    {
        Require();
        var begun = Now;
        return () =>
        {
            Require();
            Confirm(begun);
            written();
        };
    }

    /// <summary>Call it before each message.</summary>
    /// <returns>Whether the message was for a lease.</returns>
    public bool Handle(object message)
    {
        Require();
        if (message is not Signal signal)
            return false;
        if (signal.Confirmed is { } moment)
            Confirm(moment);
        else if (signal.Owner == this)
            ReadIfIdle();
        return true;
    }

    public void Stop() => _timer?.Dispose();

    private void Require()
    {
        if (Age >= Pruning.Lease)
        {
            throw new InvalidOperationException($"The participant {_actor.PersistenceId} must restart, because it has not confirmed for "
                + $"{Age:c} that it is the only instance. The process was paused, the clock was set forward, the journal was unavailable, "
                + "or another instance has replaced this one. See akka.consensus.transactions.prune-events-after.");
        }
    }

    private void Confirm(Moment moment)
    {
        if (moment.Timestamp >= _confirmed.Timestamp)
            _confirmed = moment;
    }

    private void ScheduleRead()
    {
        _timer?.Dispose();
        _timer = _time.CreateTimer(_ => _self.Tell(new Signal(this, Confirmed: null)), state: null, ReadInterval, Timeout.InfiniteTimeSpan);
    }

    private void ReadIfIdle()
    {
        ScheduleRead();
        if (Age >= ReadInterval)
            _ = ReadAsync(_actor.Journal, _actor.PersistenceId, _actor.LastSequenceNr + 1, Now);
    }

    /// <summary>Reads only the highest number. An event adapter may drop a successor's events, and pruning deletes them.</summary>
    private async Task ReadAsync(IActorRef journal, string persistenceId, long next, Moment begun)
    {
        var reading = journal.Ask<object>(reader => new ReplayMessages(next, toSequenceNr: 0, max: 0, persistenceId, reader),
            JournalRangeActor.Timeout, CancellationToken.None);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // the next read is the retry
        if (reading.IsCompletedSuccessfully && await reading.ConfigureAwait(false) is RecoverySuccess end && end.HighestSequenceNr < next)
            _self.Tell(new Signal(this, begun), ActorRefs.NoSender);
    }

    private readonly record struct Moment(long Timestamp, DateTimeOffset WallClock);

    /// <summary>The result of a read that has found no successor; without a moment, the time for the next read.</summary>
    private sealed record Signal(JournalLease Owner, Moment? Confirmed)
        : INoSerializationVerificationNeeded, INotInfluenceReceiveTimeout, IDeadLetterSuppression;
}
