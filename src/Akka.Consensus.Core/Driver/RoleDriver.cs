using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Driver;

/// <summary>
/// Drives one incarnation of a role, in an actor and in the simulator: replays its journal, and carries out its effects in order. So no
/// promise or vote leaves before it is stored. Not thread-safe.
/// </summary>
/// <remarks>
/// A step has two parts. <see cref="Start"/>, <see cref="Receive"/>, <see cref="Tick"/> and <see cref="Saved"/> call the core, and the host
/// then calls <see cref="Execute()"/>. After a failed write or an exception, the host must discard the driver with its core, whose state is
/// ahead of the journal.
/// </remarks>
internal class RoleDriver(RoleAddress self, IRole core, IRoleHost host, Backlog backlog, JournalSweeper sweeper)
{
    private readonly List<IEvent> _postponed = [];
    private readonly Queue<IEvent> _unwritten = new();

    // The store would write concurrent snapshots in any order, and an older one could replace a newer one.
    private readonly Queue<Snapshot> _unsaved = new();

    /// <summary>What the core has requested in the present step.</summary>
    public Effects Effects { get; } = new();

    /// <summary>How soon the host must call <see cref="Tick"/>.</summary>
    public Pace Pace => _postponed.Count > 0 ? Pace.Busy : core.Pace;

    /// <summary>The outcomes that wait for the journal.</summary>
    public IEnumerable<IOutcome> Untold => Writes.Waiting.Select(effect => effect.Outcome).OfType<IOutcome>();

    /// <summary>The events that the journal has not confirmed yet.</summary>
    public IEnumerable<IEvent> Unwritten => _unwritten;

    private WriteOrder<Effect> Writes => field ??= new WriteOrder<Effect>(Release);

    /// <summary>Whether a core has found that its node must not vote. A restart would find the same.</summary>
    public static bool IsFatal(Exception failure) => failure is InvariantException or ForeignJournalException or AmnesiaException;

    /// <summary>Restores the snapshot, before all rows.</summary>
    public void Recover(Snapshot snapshot) => core.Recover(snapshot);

    /// <summary>Restores the next row.</summary>
    /// <param name="number">Its number.</param>
    /// <param name="stored">Its event; null if <see cref="JournalReplay"/> skips it.</param>
    public void Recover(long number, IEvent? stored)
    {
        sweeper.Recovered(number, stored is ICheckpoint);
        if (stored is not null)
            core.Recover(stored);
    }

    public void Start(TimeSpan now)
    {
        sweeper.Start();
        core.Start(now, Effects);
    }

    /// <summary>Passes on a message that the <see cref="Backlog"/> has not dropped, a job's result, or a reminder.</summary>
    public void Receive(TimeSpan now, RoleAddress from, IMessage message) => core.Receive(now, from, message, Effects);

    public void Tick(TimeSpan now)
    {
        AppendPostponed();
        if (!backlog.IsJournalBehind)
            core.Tick(now, Effects);
    }

    /// <summary>The store has finished the oldest pending snapshot.</summary>
    public void Saved(TimeSpan now, bool isDurable)
    {
        var finished = _unsaved.Dequeue();
        if (_unsaved.TryPeek(out var next))
            host.Save(next);
        Receive(now, self, new SnapshotSaved(finished.Index, isDurable));
    }

    /// <summary>Ends a step.</summary>
    public void Execute()
    {
        try
        {
            for (var i = 0; i < Effects.Items.Count; i++)
                Execute(Effects.Items[i]);
        }
        finally
        {
            Effects.Clear(); // the supervisor of a participant may resume it
        }
    }

    /// <summary>The oldest pending event is durable, as the row with this number. What has waited for it leaves now.</summary>
    public void Written(long number, IEvent change)
    {
        backlog.Done();
        _unwritten.Dequeue();
        if (change is ICheckpoint)
            DeleteBefore(number);
        Writes.Written();
    }

    protected virtual void Execute(Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist when effect.Event is ICleanup:
                _postponed.Add(effect.Event);
                break;
            case EffectKind.Persist:
                AppendPostponed();
                Append(effect.Event!);
                break;
            case EffectKind.SendWhenDurable or EffectKind.TellWhenDurable:
                AppendPostponed();
                if (backlog.TryDefer(effect.Message))
                    Writes.Run(effect);
                break;
            case EffectKind.Send or EffectKind.Tell:
                Deliver(effect);
                break;
            case EffectKind.Save:
                _unsaved.Enqueue(effect.Snapshot!);
                if (_unsaved.Count == 1)
                    host.Save(effect.Snapshot!);
                break;
            case EffectKind.Offload:
                host.Run((Job)effect.Message!);
                break;
            case EffectKind.Remind:
                host.Remind((Reminder)effect.Message!);
                break;
        }
    }

    private void AppendPostponed()
    {
        foreach (var cleanup in _postponed)
            Append(cleanup);
        _postponed.Clear();
    }

    private void Append(IEvent change)
    {
        backlog.Defer();
        Writes.Begin();
        _unwritten.Enqueue(change);
        host.Append(change);
    }

    private void DeleteBefore(long checkpoint) => host.ScheduleDeletion(() => sweeper.SweepUpTo(checkpoint - 1));

    private void Release(Effect effect)
    {
        backlog.Done(effect.Message);
        Deliver(effect);
    }

    private void Deliver(Effect effect)
    {
        if (effect.Message is { } message)
            host.Send(effect.To, message);
        else
            host.Tell(effect.Outcome!);
    }
}
