using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using static Akka.Consensus.Transactions.ApplicationCode;

namespace Akka.Consensus.Transactions;

/// <summary>
/// The state that commands see, and may change in place. An event that a command has applied itself counts once, if it can be recognized.
/// Every other change stays, as in a plain persistent actor.
/// </summary>
/// <remarks>
/// The core prepares a state for each write when it begins, so those states lack any later change. After a change they are ignored, and
/// each write is applied to the visible state when it is durable, unless the command has done that already.
/// </remarks>
internal sealed class CommandState<TState>(EntityCore<TState> core, EntityCode<TState> code, StateGuard<TState> guard)
{
    private readonly Queue<PendingEvent> _pending = new();

    // The durable events that the running callback may repeat, and the state in which it has done so.
    private readonly List<object> _stored = [];
    private object? _doubled;

    // The state before a change that a later Persist may still explain.
    private object? _unexplained;
    private bool _hasDiverged;
    private bool _wasRead;

    /// <summary>Whether a handler or one of its callbacks is running. No transaction can have voted since its turn began.</summary>
    public bool IsInTurn { get; private set; }

    /// <summary>Whether the core's latest state may have a repeat, or lack a change.</summary>
    public bool IsUnsettled => IsInTurn || (_hasDiverged && core.IsWriting);

    /// <summary>Whether this instance's commands have been seen to change the state in place.</summary>
    public bool IsChangedInPlace => guard.HasWarned;

    // Events without an effect may make no copy, so a change in place then reaches the state of the next event too.
    private bool IsLatestVisible => ReferenceEquals(core.Latest, core.State);

    public TState Expose()
    {
        if (IsInTurn || _pending.Count > 0)
            guard.Watch();
        _wasRead = true;
        return core.State;
    }

    /// <summary>Runs a handler or a callback. A change of an earlier message is no repeat, however it looks.</summary>
    public void Run(Action action)
    {
        Conclude();
        if (!core.IsWriting)
            guard.Watch();
        (IsInTurn, _wasRead) = (true, false);
        try
        {
            action();
        }
        finally
        {
            Conclude();
            (IsInTurn, _wasRead, _doubled) = (false, false, null);
            if (_pending.Count == 0)
                _stored.Clear();
        }
    }

    /// <summary>Applies all events, or none.</summary>
    public void Add(List<object> events)
    {
        var added = events.ConvertAll(each => new PendingEvent(each));

        // A changed state may have the events already, and refuse them. So they are tried on the one before, if they fit that.
        var before = FindRepeat(added);
        var prepared = core.IsWriting && !IsLatestVisible ? null
            : before is TState start && Fits(start) ? code.Fold(start)
            : code.NextFold;
        core.AddEvents(events, ApplyNext);
        added.ForEach(_pending.Enqueue);
        if (_hasDiverged || IsLatestVisible)
            guard.Watch();

        bool Fits(TState state) => After(state, added) is not null;

        TState ApplyNext(TState state, object each)
        {
            (var fold, prepared) = (prepared, null);
            return code.ApplyEvent(state, each, fold);
        }
    }

    public void EventWritten()
    {
        var oldest = _pending.Peek();
        Written(id: null, state => oldest.IsApplied ? state : code.ApplyEvent(state, oldest.Event));
        _stored.Add(_pending.Dequeue().Event);
    }

    /// <param name="id">The transaction whose decision is durable; null for any other write.</param>
    /// <param name="apply">Gives a state the effect of the write; null if the core's state must be used.</param>
    public void Written(TransactionId? id, Func<TState, TState>? apply)
    {
        Conclude();
        var visible = core.State;
        core.Written(id);
        var next = _hasDiverged && apply is not null ? TryGet<object?>(() => apply(visible)) : null;
        if (next is not null)
            core.Correct((TState)next);
        else if (_hasDiverged)
            _pending.ToList().ForEach(later => later.IsApplied = false);
        (_hasDiverged, code.NextFold) = (next is not null && core.IsWriting, null);
    }

    /// <summary>Call it before other code continues with the state.</summary>
    public void UndoRepeat() => FindRepeat(added: []);

    /// <summary>Replaces a snapshot of the state in which the running callback has repeated its event. Any other may have it too.</summary>
    public (object Content, string? Problem) Correct(object snapshot)
    {
        UndoRepeat();
        if (WouldReplayRepeat())
            return (snapshot, "The state has an event that is not stored yet, because a command has applied it. Remove that line.");
        return _doubled is null ? (snapshot, null)
            : StateGuard<TState>.AreEqual(_doubled, snapshot) ? (ObjectCopy.Of(core.State)!, null)
            : (snapshot, "The snapshot may have an event twice, because its callback has applied that event. Remove that line.");
    }

    // A recovery applies all pending events to a snapshot of this state, also those that a command has applied already.
    private bool WouldReplayRepeat()
    {
        List<PendingEvent> open = [.. _pending.Where(pending => !pending.IsApplied)];
        return open.Count < _pending.Count
            && !StateGuard<TState>.AreEqual(After(core.State, open), After(core.State, [.. _pending]), isLenient: false);
    }

    private void Conclude()
    {
        UndoRepeat();
        if (_unexplained is TState before)
            guard.WarnOfChange(before);
        _unexplained = null;
    }

    /// <returns>The state before the first change that was unexplained; null if there is none.</returns>
    private object? FindRepeat(List<PendingEvent> added)
    {
        var recent = _wasRead || added.Count > 0 ? guard.FindChange() : null;
        var first = _unexplained ??= recent;
        _hasDiverged |= first is not null && (core.IsWriting || added.Count > 0);
        if (recent is not null && recent != first && TryExplain((TState)recent, added))
            return first;
        if (first is not null && TryExplain((TState)first, added))
            _unexplained = null;
        return first;
    }

    private bool TryExplain(TState before, List<PendingEvent> added)
    {
        // A callback may repeat its own event, and the last one those of its whole batch.
        bool IsLate(List<object> events) => guard.IsRepeat(before, events, mayLackResult: true);
        if (IsInTurn && _stored is [.., var own] && (IsLate([own]) || (_pending.Count == 0 && _stored.Count > 1 && IsLate(_stored))))
        {
            _doubled = core.State;
            _stored.Clear();
            core.Correct(before);
            code.NextFold = null;
            return true;
        }

        // The rest of the command may need the effect of an early repeat, so that stays, and takes the place of ours.
        List<PendingEvent> open = [.. _pending.Where(pending => !pending.IsApplied)];
        List<PendingEvent> all = [.. open, .. added];

        // If an event of this callback was taken for its own and undone, the state lacks it before the last one.
        var last = _doubled is not null && open.Count > 1 ? open[^1..] : [];
        List<PendingEvent>[] candidates = open is [] || added is [] ? [all, last] : [all, open, last, added];
        var early = Array.Find(candidates,
            events => events is [_, ..] && guard.IsRepeat(before, events.Select(pending => pending.Event), mayLackResult: false));

        // A replay follows the journal's order. If that matters, the earlier events are applied now, although they are not yet durable.
        var complete = early == added ? all : early == last ? open : null;
        if (complete is not null && After(before, complete) is TState ordered
            && (early == last || !StateGuard<TState>.AreEqual(ordered, After(core.State, open), isLenient: false)))
        {
            core.Correct(ordered);
            (early, code.NextFold) = (complete, null);
        }

        early?.ForEach(pending => pending.IsApplied = true);
        return early is not null;
    }

    /// <returns>A copy of the state with the events; null if it refuses one.</returns>
    private object? After(TState state, List<PendingEvent> events) =>
        TryGet<object?>(() => events.Select(pending => pending.Event).Aggregate(ObjectCopy.Of(state), code.ApplyInPlace));

    private sealed class PendingEvent(object stored)
    {
        public object Event => stored;

        /// <summary>Whether the command has already given the visible state its effect.</summary>
        public bool IsApplied { get; set; }
    }
}
