using System.Runtime.CompilerServices;
using Akka.Consensus.Core.AtomicCommit.Entities;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Applies and stores the events of the command that has the turn. If the command applies one itself, that counts once. Every other change
/// that it makes in place stays, as in a plain persistent actor.
/// </summary>
internal sealed class CommandEvents<TState>(EntityCore<TState> core, EntityCode<TState> code, StateGuard<TState> guard,
    ParticipantJournal journal, OwnEventChecks<TState> checks, Action afterCallback) : ICommandTurn
{
    // The event of the running callback, and the state in which that callback has repeated it.
    private object? _stored;
    private object? _doubled;
    private bool _wasRead;

    // The states of the pending events lack a later change. So each event is applied to the changed state, just before its callback.
    private bool _hasDiverged;

    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Whether the core's latest state may have a repeat, or lack a change.</summary>
    public bool IsUnsettled => IsOpen || _hasDiverged;

    /// <summary>An async lambda converts to an action. It would continue outside the actor, where an exception ends the process.</summary>
    public static void RequireSynchronous(Delegate action, [CallerArgumentExpression(nameof(action))] string? name = null)
    {
        ArgumentNullException.ThrowIfNull(action, name);
        if (action.Method.IsDefined(typeof(AsyncStateMachineAttribute), inherit: false))
            throw new ArgumentException("A command cannot await. Await before RunCommand, or use PipeTo for later work.", name);
    }

    public TState Expose()
    {
        if (IsOpen)
            guard.Watch();
        _wasRead = true;
        return core.State;
    }

    public void Run(Action<ICommandTurn> handler) => RunOpen(handler, this, stored: null);

    public void Persist<TEvent>(TEvent newEvent, Action<TEvent> stored)
        where TEvent : notnull => PersistAll([newEvent], stored);

    public void PersistAll<TEvent>(IEnumerable<TEvent> events, Action<TEvent> stored)
        where TEvent : notnull
    {
        ArgumentNullException.ThrowIfNull(events);
        RequireSynchronous(stored);
        if (!IsOpen)
            throw new InvalidOperationException("The turn of this command has ended. Call RunCommand again to store further events.");
        List<object> rows = [.. events.Cast<object>()];
        rows.ForEach(checks.CheckCommandEvent);
        Settle(rows);
        core.AddEvents(rows, (state, row) => code.ApplyEvent(state, row, core.IsWriting ? null : code.NextFold));
        journal.StoreCommandEvents(rows, row =>
        {
            Written(row);
            checks.CommandEventWritten();
            RunOpen(stored, (TEvent)row, stored: row);
            afterCallback();
        });
        checks.FindOverlookedPersist(core.State);
    }

    /// <param name="row">The event that is durable now; null for a TryChange, whose result replaces the visible state.</param>
    public void Written(object? row)
    {
        var visible = core.State;
        core.Written(id: null);
        if (_hasDiverged && row is not null && guard.Replay(visible, [row]) is TState next)
            core.Correct(next);
        (_hasDiverged, code.NextFold) = (_hasDiverged && core.IsWriting, null);
    }

    /// <summary>Replaces a snapshot of the state in which the running callback has repeated its event. Any other may have it too.</summary>
    public (object Content, string? Problem) Correct(object snapshot)
    {
        if (_stored is not null)
            Settle();
        return _doubled is null ? (snapshot, null)
            : StateGuard<TState>.AreEqual(_doubled, snapshot) ? (ObjectCopy.Of(core.State)!, null)
            : (snapshot, "The snapshot may have an event twice, because its callback has applied that event. Remove that line.");
    }

    /// <summary>Deals with a change in place, before other code continues with the state.</summary>
    /// <param name="added">The events that the command is about to store.</param>
    public void Settle(List<object>? added = null)
    {
        if ((added is null && !_wasRead) || guard.Examine(_doubled is null ? _stored : null, added) is not var (change, before))
            return;
        if (change == StateChange.LateRepeat)
        {
            _doubled = core.State;
            core.Correct(before);
        }

        // The handler may need the effect of its early repeat, so it keeps that state. The events go to the one without.
        if (change == StateChange.EarlyRepeat && !core.IsWriting)
            code.NextFold = code.Fold(before);
        _hasDiverged = change != StateChange.EarlyRepeat && core.IsWriting;
    }

    /// <summary>A change of an earlier message is no repeat, however it looks.</summary>
    private void RunOpen<T>(Action<T> action, T argument, object? stored)
    {
        Settle();
        if (!core.IsWriting)
            guard.Watch();
        (IsOpen, _stored, _wasRead) = (true, stored, false);
        try
        {
            action(argument);
        }
        finally
        {
            Settle();
            (IsOpen, _stored, _doubled, _wasRead) = (false, null, null, false);
        }
    }
}
